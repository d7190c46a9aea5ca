package io.ternmq.mqtt.session;

/**
 * The limits of MQTT sessions.
 *
 * @param expirySMax the maximum Session Expiry Interval in seconds, also used for MQTT 3.1.1 clients
 * @param messagesMax the maximum messages queued for an offline client; the oldest are dropped beyond it
 * @param subscriptionsMax the maximum filters per session
 * @param rowsMax the maximum number of persistent sessions and retained messages together
 * @param memoryBytesMax the capacity of the delivery cache; the memory budget may lower it
 */
public record SessionLimits(long expirySMax, long messagesMax, int subscriptionsMax, int rowsMax, long memoryBytesMax) {
    private static final long MIB = 1024 * 1024;

    public static final SessionLimits DEFAULT = new SessionLimits(7 * 86_400L, 100_000, 1_000, 50_000, 8 * MIB);
}

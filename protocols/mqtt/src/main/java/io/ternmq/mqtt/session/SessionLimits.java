package io.ternmq.mqtt.session;

/**
 * The limits of MQTT sessions and retained messages.
 *
 * @param expirySMax the maximum Session Expiry Interval in seconds, also used for MQTT 3.1.1 clients
 * @param messagesMax the maximum messages queued for an offline client; the oldest are dropped beyond it
 * @param subscriptionsMax the maximum filters per session
 * @param filterCharsMax the characters in all filters of a session, which must fit into one shard command
 * @param memoryBytesMax the capacity of the delivery cache; the memory budget may lower it
 * @param residentBytesMax the heap that offline sessions may use before they move to disk, and the same amount for
 *     retained messages; {@link #BY_BUDGET} to follow the memory budget
 */
public record SessionLimits(
        long expirySMax,
        long messagesMax,
        int subscriptionsMax,
        int filterCharsMax,
        int sessionsMax,
        int retainedMax,
        long memoryBytesMax,
        long residentBytesMax) {
    public static final long BY_BUDGET = -1;

    private static final long MIB = 1024 * 1024;

    public static final SessionLimits DEFAULT =
            new SessionLimits(7 * 86_400L, 100_000, 10_000, 1 << 20, 1_000_000, 5_000_000, 8 * MIB, BY_BUDGET);
}

package io.ternmq.mqtt.session;

/**
 * What sessions may make the server keep.
 *
 * @param expirySMax for so many seconds after its connection a session is kept at most; also where a client says nothing (MQTT 3.1.1)
 * @param messagesMax so many messages wait for a client that is away; then the oldest are dropped
 * @param subscriptionsMax filters of one session
 * @param rowsMax sessions that are kept and topics with a retained message, together
 * @param memoryBytesMax of the cache of messages being delivered; the memory budget may lower it
 */
public record SessionLimits(long expirySMax, long messagesMax, int subscriptionsMax, int rowsMax, long memoryBytesMax) {
    private static final long MIB = 1024 * 1024;

    /** What a server has that nobody configured. */
    public static final SessionLimits DEFAULT = new SessionLimits(7 * 86_400L, 100_000, 1_000, 50_000, 8 * MIB);
}

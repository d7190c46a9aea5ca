package io.ternmq.mqtt.session;

/**
 * The limits of MQTT sessions and retained messages.
 *
 * @param expirySMax the maximum Session Expiry Interval in seconds, also used for MQTT 3.1.1 clients; {@link #NEVER} for no limit
 * @param messagesMax the maximum messages queued for an offline client; the oldest are dropped beyond it. {@link #UNLIMITED} for no limit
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

    /** The Session Expiry Interval of a session that does not expire, as MQTT 5 defines it. */
    public static final long NEVER = 0xFFFF_FFFFL;

    public static final long UNLIMITED = Long.MAX_VALUE;

    private static final int WAITING_MAX = 100_000;

    private static final long MIB = 1024 * 1024;

    public static final SessionLimits DEFAULT =
            new SessionLimits(NEVER, UNLIMITED, 10_000, 1 << 20, 1_000_000, 5_000_000, 8 * MIB, BY_BUDGET);

    /** Returns how many messages may wait on the heap for one client. A session's queue is on disk. */
    long waitingMax() {
        return messagesMax == UNLIMITED ? WAITING_MAX : Math.max(WAITING_MAX, messagesMax);
    }
}

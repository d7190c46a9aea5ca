package io.ternmq.protocol.receive;

/** Decides which unacknowledged messages the retention time spares, together with the rest of their partition. */
public final class RetryHold {
    /** How long a due retry waits for a consumer. An abandoned group must not suspend retention for ever. */
    private static final long OVERDUE_MS_MAX = 24 * 60 * 60 * 1_000L;

    private RetryHold() {}

    /**
     * @param attempts the delivery count
     * @param isLeased whether a consumer has the message, so that its last attempt has not failed
     * @param untilMs the end of that lease, or else the time of the retry
     */
    public static boolean applies(int attempts, boolean isLeased, long untilMs, long nowMs) {
        return attempts > (isLeased ? 1 : 0) && nowMs - OVERDUE_MS_MAX < untilMs;
    }
}

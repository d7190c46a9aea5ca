package io.ternmq.jdbc.consume;

/**
 * Measures how fast a {@link PartitionCursor} advances, and so decides how many deliveries a checkpoint allows.
 *
 * <p>After a crash, any message below the delivery limit may have been delivered, so its redelivery must wait for a
 * lease to expire. The limit therefore normally covers only messages that are already prefetched. In a busy partition,
 * storing a new limit before every delivery would cost too much, so the limit also covers messages that are expected
 * soon.
 */
final class DeliveryPace {

    /** The maximum number of messages that one checkpoint allows to be delivered, unless the partition is busy. */
    private static final int FETCHED_MAX = 256;

    private static final int BUSY_PER_SECOND = 20;
    private static final long SECOND_MS = 1_000;
    private static final int AHEAD_MAX = 16_384;

    private long sinceMs;
    private long count;
    private long lastPerSecond;
    private int expectedMin;

    void onAdvanced(long offsetCount) {
        count += offsetCount;
    }

    /** Lets the following checkpoints allow this many messages, so that the delivery limit cuts no large batch. */
    void expect(int messageCount) {
        expectedMin = messageCount;
    }

    boolean isBusy() {
        return perSecond() >= BUSY_PER_SECOND;
    }

    /** @param aheadMs in a busy partition, the result covers the messages expected within this time */
    long allowedCount(int prefetchedCount, long nowMs, long aheadMs) {
        long elapsedMs = nowMs - sinceMs;
        if (elapsedMs >= SECOND_MS || elapsedMs < 0) {
            lastPerSecond = count * SECOND_MS / Math.max(SECOND_MS, elapsedMs);
            sinceMs = nowMs;
            count = 0;
        }
        long byRate = isBusy() ? Math.min(AHEAD_MAX, perSecond() * aheadMs / SECOND_MS) : 0;
        long expected = aheadMs == 0 ? 0 : Math.max(byRate, expectedMin);
        return Math.max(expected, Math.min(Math.max(FETCHED_MAX, expectedMin), prefetchedCount));
    }

    private long perSecond() {
        return Math.max(lastPerSecond, count);
    }
}

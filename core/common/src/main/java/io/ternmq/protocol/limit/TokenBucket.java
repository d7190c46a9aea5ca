package io.ternmq.protocol.limit;

/**
 * A token bucket that holds one second's worth of tokens. A caller may take more tokens than the bucket holds; no
 * tokens are then available until refills have covered the deficit. Not thread-safe.
 */
final class TokenBucket {
    private static final double SECOND_MS = 1_000.0;

    private final long perSecond;
    private double level;
    private long filledMs;

    /** @param perSecond at least 1 */
    TokenBucket(long perSecond, long nowMs) {
        this.perSecond = perSecond;
        this.level = perSecond;
        this.filledMs = nowMs;
    }

    long available(long nowMs) {
        refill(nowMs);
        return level < 1 ? 0 : (long) level;
    }

    /** Returns the time until a token is available. */
    long waitMs(long nowMs) {
        return available(nowMs) > 0 ? 0 : (long) Math.ceil((1 - level) * SECOND_MS / perSecond);
    }

    /** Returns the refill time of one token, at least 1 ms. */
    long tokenIntervalMs() {
        return Math.max(1, (long) (SECOND_MS / perSecond));
    }

    void consume(long amount, long nowMs) {
        refill(nowMs);
        level -= amount;
    }

    /**
     * Adds tokens for the elapsed time. If the clock went back, adds none until the clock passes the time of the last
     * refill.
     */
    private void refill(long nowMs) {
        if (nowMs > filledMs) {
            double gathered = (double) (nowMs - filledMs) * perSecond / SECOND_MS;
            level = Math.min((double) perSecond, level + gathered);
            filledMs = nowMs;
        }
    }
}

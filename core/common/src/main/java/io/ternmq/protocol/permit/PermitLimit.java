package io.ternmq.protocol.permit;

/**
 * The limits of one key for its whole group.
 *
 * @param permits the concurrency limit; 0 for none
 * @param tokenNs the time in which the key earns a token; 0 if it has no rate
 * @param burst the most tokens that the key can save up; 0 if it has no rate
 */
public record PermitLimit(int permits, long tokenNs, int burst) {
    public static final PermitLimit NONE = new PermitLimit(0, 0, 0);

    /** Returns limits with a burst of one second. An argument of 0 means no limit. */
    public static PermitLimit of(int concurrency, double ratePerSecond) {
        return ratePerSecond == 0
                ? new PermitLimit(concurrency, 0, 0)
                : new PermitLimit(concurrency, (long) Math.ceil(1e9 / ratePerSecond), (int) Math.max(1, ratePerSecond));
    }

    /** Returns whether so many unused permits and tokens are enough for a delivery. */
    boolean isCoveredBy(int freePermits, int tokens) {
        return (permits == 0 || freePermits > 0) && (burst == 0 || tokens > 0);
    }
}

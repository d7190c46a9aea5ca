package io.ternmq.shard.transaction;

/**
 * Transaction settings; all numbers are 1 or more.
 *
 * @param timeoutMs a half message's age at its first check, unless the message requests a later first check
 * @param undecidedMax the maximum number of pending half messages
 * @param keepsOverdue whether a half message stays pending after {@code checksMax} checks
 */
public record TransactionSettings(
        long timeoutMs, long checkIntervalMs, int checksMax, int undecidedMax, boolean keepsOverdue) {
    /** RocketMQ's timing, plus a pending limit that corresponds to about 25 MB of heap. */
    public static final TransactionSettings DEFAULT = new TransactionSettings(6_000, 30_000, 15, 200_000, true);

    public TransactionSettings {
        check("timeoutMs", timeoutMs);
        check("checkIntervalMs", checkIntervalMs);
        check("checksMax", checksMax);
        check("undecidedMax", undecidedMax);
    }

    public TransactionSettings withTimeout(long newTimeoutMs) {
        return new TransactionSettings(newTimeoutMs, checkIntervalMs, checksMax, undecidedMax, keepsOverdue);
    }

    private static void check(String name, long value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: 1 or more)");
        }
    }
}

package io.ternmq.protocol.limit;

/**
 * Lets the small owners of one table go on when its category of the budget is full. The table's largest owner leaves
 * them a {@linkplain FairShare share}, but that lies in the common pool, where another category can take it. The table
 * may then grow a little beyond the size that it had. All sizes are in bytes. Shard thread only.
 */
public final class Overdraft {
    private long limitBytes = Long.MAX_VALUE;

    /**
     * Returns how much the table may still grow, including the overdraft.
     *
     * @param freeBytes how much it may grow without the overdraft; may be negative
     */
    public long availableBytes(MemoryBudget budget, long tableBytes, long freeBytes) {
        limitBytes = freeBytes > 0 ? tableBytes + freeBytes : Math.min(limitBytes, tableBytes);
        return Math.max(0, limitBytes + budget.overdraftBytes() - tableBytes);
    }

    /** Returns whether an owner of {@code ownedBytes} of the table may take {@code bytes} more. */
    public boolean admits(MemoryBudget budget, long tableBytes, long freeBytes, long ownedBytes, long bytes) {
        long availableBytes = availableBytes(budget, tableBytes, freeBytes);
        return (bytes <= freeBytes && !FairShare.isExceeded(ownedBytes, freeBytes))
                || (bytes <= availableBytes && ownedBytes + bytes <= budget.verySmallBytes());
    }
}

package io.ternmq.shard;

import io.ternmq.log.LogSettings;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.claim.QueueClaims;
import io.ternmq.shard.transaction.TransactionSettings;

/**
 * A shard's configuration.
 *
 * @param flushIntervalMs with {@link Flush#ASYNC}, the maximum delay before appended messages are fsynced; 1 to 60,000
 * @param mailboxCountMax maximum number of queued requests; a power of two
 * @param mailboxBytesMax maximum off-heap bytes held by queued requests
 * @param queueLockMs how long a queue's consumers may be inactive before group members using the other mode (offset or
 *     lease) can take it over; 1 to 600,000
 * @param openMessagesMax maximum number of leased, unacknowledged messages across all groups; 1,024 or more
 * @param memory the budget that the shard and its clients are charged to, shared by all shards of a process
 * @param initialLevel the feature level of a new log
 */
public record ShardSettings(
        LogSettings log,
        Flush flush,
        int flushIntervalMs,
        int mailboxCountMax,
        long mailboxBytesMax,
        TransactionSettings transactions,
        long queueLockMs,
        int openMessagesMax,
        MemoryBudget memory,
        FeatureLevel initialLevel) {
    /** When a message counts as stored. */
    public enum Flush {
        /** After fsync: survives a power failure. */
        SYNC,
        /** After the write to the page cache: survives a process crash, but not a power failure. */
        ASYNC
    }

    private static final int MAILBOX_COUNT_MAX = 16_384;
    private static final long MAILBOX_BYTES_MAX = 32L * 1024 * 1024;
    private static final int FLUSH_INTERVAL_MS = 500;
    private static final long QUEUE_LOCK_MS_MAX = 600_000;
    private static final int IN_FLIGHT_MIN = 1_024;
    /**
     * The heap size required for each allowed in-flight message. The message uses only a quarter of this; the rest is
     * left for other uses of the heap.
     */
    private static final int HEAP_BYTES_PER_IN_FLIGHT_MESSAGE = 1_024;

    public ShardSettings {
        if (flushIntervalMs < 1 || flushIntervalMs > 60_000) {
            throw new IllegalArgumentException("flushIntervalMs: " + flushIntervalMs + " (expected: 1..60000)");
        }
        if (queueLockMs < 1 || queueLockMs > QUEUE_LOCK_MS_MAX) {
            throw new IllegalArgumentException(
                    "queueLockMs: " + queueLockMs + " (expected: 1.." + QUEUE_LOCK_MS_MAX + ")");
        }
        if (openMessagesMax < IN_FLIGHT_MIN) {
            throw new IllegalArgumentException(
                    "openMessagesMax: " + openMessagesMax + " (expected: " + IN_FLIGHT_MIN + " or more)");
        }
        if (Integer.bitCount(mailboxCountMax) != 1) {
            throw new IllegalArgumentException("mailboxCountMax: " + mailboxCountMax + " (expected: a power of two)");
        }
        if (mailboxBytesMax < log.commandBytesMax()) {
            throw new IllegalArgumentException(
                    "mailboxBytesMax: " + mailboxBytesMax + " (expected: at least " + log.commandBytesMax() + ")");
        }
    }

    /** Derives the in-flight message limit and the memory budget from the heap size. */
    public ShardSettings(
            LogSettings log,
            Flush flush,
            int flushIntervalMs,
            int mailboxCountMax,
            long mailboxBytesMax,
            TransactionSettings transactions,
            long queueLockMs) {
        this(
                log,
                flush,
                flushIntervalMs,
                mailboxCountMax,
                mailboxBytesMax,
                transactions,
                queueLockMs,
                openMessagesMax(Runtime.getRuntime().maxMemory()),
                MemoryBudget.ofHeap(),
                FeatureLevel.NEWEST);
    }

    public static ShardSettings of(LogSettings log, Flush flush) {
        return new ShardSettings(
                log,
                flush,
                FLUSH_INTERVAL_MS,
                MAILBOX_COUNT_MAX,
                MAILBOX_BYTES_MAX,
                TransactionSettings.DEFAULT,
                QueueClaims.LOCK_MS_DEFAULT);
    }

    /** Returns the in-flight message limit for a heap of the given size. */
    public static int openMessagesMax(long heapBytes) {
        return (int) Math.max(IN_FLIGHT_MIN, Math.min(Integer.MAX_VALUE, heapBytes / HEAP_BYTES_PER_IN_FLIGHT_MESSAGE));
    }

    public ShardSettings withLog(LogSettings newLog) {
        return new ShardSettings(
                newLog,
                flush,
                flushIntervalMs,
                mailboxCountMax,
                mailboxBytesMax,
                transactions,
                queueLockMs,
                openMessagesMax,
                memory,
                initialLevel);
    }

    public ShardSettings withOpenMessagesMax(int countMax) {
        return new ShardSettings(
                log,
                flush,
                flushIntervalMs,
                mailboxCountMax,
                mailboxBytesMax,
                transactions,
                queueLockMs,
                countMax,
                memory,
                initialLevel);
    }

    public ShardSettings withMemory(MemoryBudget newMemory) {
        return new ShardSettings(
                log,
                flush,
                flushIntervalMs,
                mailboxCountMax,
                mailboxBytesMax,
                transactions,
                queueLockMs,
                openMessagesMax,
                newMemory,
                initialLevel);
    }

    public ShardSettings withTransactions(TransactionSettings newTransactions) {
        return new ShardSettings(
                log,
                flush,
                flushIntervalMs,
                mailboxCountMax,
                mailboxBytesMax,
                newTransactions,
                queueLockMs,
                openMessagesMax,
                memory,
                initialLevel);
    }

    public ShardSettings withInitialLevel(FeatureLevel level) {
        return new ShardSettings(
                log,
                flush,
                flushIntervalMs,
                mailboxCountMax,
                mailboxBytesMax,
                transactions,
                queueLockMs,
                openMessagesMax,
                memory,
                level);
    }
}

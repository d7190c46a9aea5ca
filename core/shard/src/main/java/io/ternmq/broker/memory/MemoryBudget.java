package io.ternmq.broker.memory;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.concurrent.EpochClock;

/**
 * The memory that clients may occupy in one process, over all of its shards and protocols.
 *
 * <pre>
 *   | reserved, a part for each {@link MemoryUse}: 60 % | shared, first come first served: 35 % | headroom: 5 % |
 * </pre>
 *
 * Only work that keeps existing clients going may use the headroom, such as the first offset of an existing group.
 * Charges are estimates made by the owners of the memory; nothing is allocated here. Thread-safe and lock-free.
 */
public final class MemoryBudget {
    /** The server setting that overrides the size. */
    public static final String SETTING = "memory.budget-size";

    private static final int PERCENT = 100;
    private static final int SHARED_PERCENT = 35;
    private static final int HEADROOM_PERCENT = 5;

    /** The rest of the heap holds the server itself, caches of fixed size and garbage. */
    private static final int HEAP_PERCENT = 60;

    private static final MemoryUse[] USES = MemoryUse.values();

    /** The index keeps a row off the heap for every partition that was ever created; partition numbers are not reused. */
    private static final int INDEX_ROW_BYTES = 40;

    private final long sizeBytes;
    private final long directBytes;
    private final List<MemoryAccount> accounts = new CopyOnWriteArrayList<>();

    /** @param sizeBytes at least 100 */
    public MemoryBudget(long sizeBytes) {
        this(sizeBytes, Runtime.getRuntime().maxMemory());
    }

    private MemoryBudget(long sizeBytes, long directBytes) {
        this.directBytes = directBytes;
        if (sizeBytes < PERCENT) {
            throw new IllegalArgumentException("sizeBytes: " + sizeBytes + " (expected: at least " + PERCENT + ")");
        }
        this.sizeBytes = sizeBytes;
    }

    /** @return a new budget of the default size for this JVM's maximum heap */
    public static MemoryBudget ofHeap() {
        return new MemoryBudget(Runtime.getRuntime().maxMemory() / PERCENT * HEAP_PERCENT);
    }

    /** @return a new budget of the same size for a JVM whose limit of direct memory is not its maximum heap */
    public MemoryBudget withDirectMemory(long bytes) {
        return new MemoryBudget(sizeBytes, bytes);
    }

    /** @return how many partitions a shard may create in its lifetime: their index rows get half of the direct memory */
    long createdPartitionsMax() {
        return directBytes / 2 / INDEX_ROW_BYTES / Math.max(1, accounts.size());
    }

    /**
     * Opens the account of one shard.
     *
     * @param clock limits how often rejections are logged
     */
    public MemoryAccount open(EpochClock clock) {
        MemoryAccount account = new MemoryAccount(this, clock);
        accounts.add(account);
        return account;
    }

    void close(MemoryAccount account) {
        accounts.remove(account);
    }

    /** @return the size of the whole budget in bytes */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** @return the bytes charged for that use by all open accounts */
    public long usedBytes(MemoryUse use) {
        long bytes = 0;
        for (MemoryAccount account : accounts) {
            bytes += account.ownBytes(use);
        }
        return bytes;
    }

    /** @return the bytes that no other use can take from this one */
    public long reservedBytes(MemoryUse use) {
        return sizeBytes / PERCENT * use.reservedPercent();
    }

    boolean fits(MemoryUse use, long bytes, boolean withHeadroom) {
        return usedBytes(use) + bytes <= reservedBytes(use) || bytes <= balance(use, withHeadroom);
    }

    /** @return the bytes that the use may still be charged; negative when it is overdrawn */
    long balance(MemoryUse use, boolean withHeadroom) {
        long sharedBytes = sizeBytes / PERCENT * (SHARED_PERCENT + (withHeadroom ? HEADROOM_PERCENT : 0));
        for (MemoryUse other : USES) {
            if (other != use) {
                sharedBytes -= Math.max(0, usedBytes(other) - reservedBytes(other));
            }
        }
        return reservedBytes(use) + Math.max(0, sharedBytes) - usedBytes(use);
    }
}

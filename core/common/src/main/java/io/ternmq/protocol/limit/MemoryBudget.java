package io.ternmq.protocol.limit;

import io.ternmq.admin.problem.Limit;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The memory that clients may occupy in one process, over all of its shards and protocols.
 *
 * <pre>
 *   | reserved, a part for each {@link MemoryUse}: 60 % | shared, first come first served: 35 % | headroom: 5 % |
 * </pre>
 *
 * The headroom serves existing clients, for example with the first offset of an existing group. Part of it is also the
 * reserve for the {@linkplain Owners small owners} of a full category.
 *
 * <p>A fleet of devices needs most of the budget for connections, so {@link MemoryUse#BORROWED} may take up to 40 % of
 * the budget from what the other uses leave unused. While memory is borrowed, all uses together are limited to the
 * budget, except that each is still guaranteed half of its reserve.
 * At worst that overdraws the budget by a fifth, to 72 % of the heap.
 *
 * <p>Charges are estimates made by the owners of the memory; nothing is allocated here. Thread-safe and lock-free.
 */
public final class MemoryBudget {
    /** The server setting that overrides the size. */
    public static final String SETTING = "memory.budget-size";

    private static final int PERCENT = 100;
    private static final int SHARED_PERCENT = 35;
    private static final int HEADROOM_PERCENT = 5;

    /** The part of the headroom that {@linkplain Owners small owners} may use for new things too. */
    private static final int OWNERS_RESERVE_PERCENT = 3;

    /**
     * Another category may have taken the headroom, and a large request or response may overdraw the budget for some
     * seconds. An owner with at most this part of that reserve is admitted even then.
     */
    private static final int VERY_SMALL_PART = 8;

    private static final int BORROWED_PERCENT = 40;

    /**
     * The default budget, as a percentage of the heap. The rest of the heap holds the server's own objects, caches of
     * fixed size and garbage.
     */
    private static final int HEAP_PERCENT = 60;

    /** The most that the caches of all shards' logs take together, as a part of the budget and in bytes. */
    private static final int CACHE_PERCENT = 5;

    private static final long CACHE_BYTES_MAX = 32 << 20;

    private static final MemoryUse[] USES = MemoryUse.values();

    /**
     * The off-heap size of one row of the queue index. The index keeps a row for every partition that was ever
     * created, because partition numbers are not reused.
     */
    private static final int INDEX_ROW_BYTES = 40;

    /** The part of the direct memory for unread responses. Requests, indexes and the allocators' slack take the rest. */
    private static final int OUTBOUND_PERCENT = 25;

    private final long sizeBytes;
    private final OutboundMemory outbound;
    private final long directBytes;
    private final Map<MemoryUse, Owners> owners = new EnumMap<>(MemoryUse.class);
    private final List<MemoryAccount> accounts = new CopyOnWriteArrayList<>();
    private volatile @Nullable MemoryAccount nodeAccount;

    /** @param sizeBytes at least 100 */
    public MemoryBudget(long sizeBytes) {
        this(sizeBytes, Runtime.getRuntime().maxMemory());
    }

    private MemoryBudget(long sizeBytes, long directBytes) {
        this.directBytes = directBytes;
        this.outbound = new OutboundMemory(directBytes / PERCENT * OUTBOUND_PERCENT);
        if (sizeBytes < PERCENT) {
            throw new IllegalArgumentException("sizeBytes: " + sizeBytes + " (expected: at least " + PERCENT + ")");
        }
        this.sizeBytes = sizeBytes;
        for (MemoryUse use : USES) {
            owners.put(use, new Owners());
        }
    }

    /** Returns a budget of the default size for this JVM's maximum heap. */
    public static MemoryBudget ofHeap() {
        return new MemoryBudget(Runtime.getRuntime().maxMemory() / PERCENT * HEAP_PERCENT);
    }

    /**
     * Returns a budget of the same size with the given direct memory limit. Use it if that limit differs from the
     * maximum heap size.
     */
    public MemoryBudget withDirectMemory(long bytes) {
        return new MemoryBudget(sizeBytes, bytes);
    }

    /**
     * Returns how many rows of the queue index (one per partition) a shard may occupy. All shards together get half of
     * the direct memory.
     */
    long indexRowsMax() {
        return directBytes / 2 / INDEX_ROW_BYTES / Math.max(1, accounts.size() - (nodeAccount == null ? 0 : 1));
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

    /** Opens the node's own account. It belongs to no shard, and so gets no share of the direct memory. */
    public MemoryAccount openForNode(EpochClock clock) {
        MemoryAccount account = open(clock);
        nodeAccount = account;
        return account;
    }

    void close(MemoryAccount account) {
        accounts.remove(account);
    }

    /** Returns the size divided evenly among the open shards. */
    public long shareBytes() {
        return sizeBytes / shardCount();
    }

    /** Returns the number of open shards, at least 1. */
    public int shardCount() {
        return Math.max(1, accounts.size() - (nodeAccount == null ? 0 : 1));
    }

    /**
     * Returns how much the cache of one shard's log may take now. The caches live on what the categories leave unused,
     * so they never cause a rejection.
     */
    public long cacheBytes() {
        long bytesMax = Math.min(CACHE_BYTES_MAX, sizeBytes / PERCENT * CACHE_PERCENT);
        return Math.max(0, Math.min(bytesMax, unusedBytes(false))) / shardCount();
    }

    public OutboundMemory outbound() {
        return outbound;
    }

    public long sizeBytes() {
        return sizeBytes;
    }

    /** Returns the bytes charged to this memory category by all open accounts. */
    public long usedBytes(MemoryUse use) {
        long bytes = 0;
        for (MemoryAccount account : accounts) {
            bytes += account.ownBytes(use);
        }
        return bytes;
    }

    /** Returns a category's use, and how far it can grow while the other categories stay as they are. */
    Limit.Use use(MemoryUse use) {
        long usedBytes = usedBytes(use);
        long freeBytes = Math.max(0, Math.max(guaranteedBytes(use) - usedBytes, balance(use, false)));
        if (use == MemoryUse.CONNECTIONS) {
            usedBytes += usedBytes(MemoryUse.BORROWED);
            if (usedBytes(MemoryUse.BORROWED) > 0) { // only MQTT's connections can borrow
                freeBytes = Math.max(freeBytes, balance(MemoryUse.BORROWED, false));
            }
        }
        return new Limit.Use(usedBytes, usedBytes + freeBytes, owners(use).largest());
    }

    /** Returns the most that an owner may have to use an {@link Overdraft}. */
    long verySmallBytes() {
        return sizeBytes / PERCENT * OWNERS_RESERVE_PERCENT / VERY_SMALL_PART;
    }

    /** Returns the size of an {@link Overdraft} in one shard. */
    long overdraftBytes() {
        return sizeBytes / PERCENT * OWNERS_RESERVE_PERCENT / 2 / shardCount();
    }

    Owners owners(MemoryUse use) {
        return Objects.requireNonNull(owners.get(use));
    }

    boolean admits(MemoryUse use, Owner owner, long bytes, boolean withHeadroom) {
        long usedBytes = usedBytes(use);
        long guaranteedBytes = guaranteedBytes(use);
        if (usedBytes + bytes <= guaranteedBytes / 2) { // the usual case, which needs no look at the other categories
            owners(use).stopCounting();
            return true;
        }
        long freeBytes = Math.max(guaranteedBytes - usedBytes, balance(use, false));
        long reserveBytes = sizeBytes / PERCENT * (withHeadroom ? HEADROOM_PERCENT : OWNERS_RESERVE_PERCENT);
        long spareBytes = balance(use, true) - sizeBytes / PERCENT * HEADROOM_PERCENT + reserveBytes;
        if (owner.equals(Owner.SERVER)) {
            return bytes <= (withHeadroom ? Math.max(freeBytes, spareBytes) : freeBytes);
        }
        Owners counted = owners(use);
        long verySmallBytes = reserveBytes / VERY_SMALL_PART;
        if (bytes > freeBytes
                && counted.takenBy(owner) + bytes <= verySmallBytes
                && counted.takenByAllUpTo(verySmallBytes) <= reserveBytes / 2) {
            // What is stored stays after the overdraft, so it must fit once the other categories have shrunk again.
            long aloneBytes = reservedBytes(use) + sizeBytes / PERCENT * SHARED_PERCENT + reserveBytes - usedBytes;
            spareBytes = use == MemoryUse.METADATA ? Math.min(reserveBytes, aloneBytes) : reserveBytes;
        }
        return counted.admits(owner, bytes, usedBytes, freeBytes, spareBytes, reserveBytes);
    }

    /** Returns the bytes reserved exclusively for this memory category. */
    public long reservedBytes(MemoryUse use) {
        return sizeBytes / PERCENT * use.reservedPercent();
    }

    boolean fits(MemoryUse use, long bytes, boolean withHeadroom) {
        return usedBytes(use) + bytes <= guaranteedBytes(use) || bytes <= balance(use, withHeadroom);
    }

    /**
     * Returns the bytes currently guaranteed to this memory category: its whole reserve, or half of it while
     * connections are borrowing memory.
     */
    public long guaranteedBytes(MemoryUse use) {
        return usedBytes(MemoryUse.BORROWED) > 0 ? reservedBytes(use) / 2 : reservedBytes(use);
    }

    /** Returns the bytes still available to this memory category; negative if it has exceeded its limit. */
    long balance(MemoryUse use, boolean withHeadroom) {
        if (use == MemoryUse.BORROWED) {
            return Math.min(sizeBytes / PERCENT * BORROWED_PERCENT - usedBytes(use), unusedBytes(false));
        }
        long ownBytes = ownBalance(use, withHeadroom);
        return usedBytes(MemoryUse.BORROWED) == 0
                ? ownBytes
                : Math.min(ownBytes, Math.max(unusedBytes(withHeadroom), guaranteedBytes(use) - usedBytes(use)));
    }

    private long unusedBytes(boolean withHeadroom) {
        long bytes = sizeBytes / PERCENT * (PERCENT - (withHeadroom ? 0 : HEADROOM_PERCENT));
        for (MemoryUse use : USES) {
            bytes -= usedBytes(use);
        }
        return bytes;
    }

    private long ownBalance(MemoryUse use, boolean withHeadroom) {
        long sharedBytes = sizeBytes / PERCENT * (SHARED_PERCENT + (withHeadroom ? HEADROOM_PERCENT : 0));
        for (MemoryUse other : USES) {
            if (other != use && other != MemoryUse.BORROWED) {
                sharedBytes -= Math.max(0, usedBytes(other) - reservedBytes(other));
            }
        }
        return reservedBytes(use) + Math.max(0, sharedBytes) - usedBytes(use);
    }
}

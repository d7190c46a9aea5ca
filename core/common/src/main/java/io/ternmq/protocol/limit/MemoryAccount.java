package io.ternmq.protocol.limit;

import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import java.net.SocketAddress;
import java.util.concurrent.atomic.AtomicLongArray;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What one shard and its clients have charged to the {@link MemoryBudget}. Closing it releases everything at once, so
 * a shard that stops leaks nothing. All sizes are in bytes. Thread-safe.
 */
@SuppressWarnings("EnumOrdinal") // the ordinals are array indexes, and are never persisted
public final class MemoryAccount implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryAccount.class);
    private static final long LOG_INTERVAL_MS = 10_000;
    private static final int KIB = 1024;

    /** Threads that are admitted at the same moment may overdraw the budget by this much each. */
    private static final int UNCONTENDED_BYTES_MAX = 64 * KIB;

    /**
     * The maximum number of partitions a shard may ever create on request. Queue numbers have 31 bits and are never
     * reused. The numbers above this limit are left for the topics that the server creates.
     */
    private static final int CREATED_PARTITIONS_MAX = LimitKind.CREATED_PARTITIONS.max();

    private final MemoryBudget budget;
    private volatile long indexRowCount;
    private volatile int createdPartitionCount;
    private final EpochClock clock;
    private final Limits limits;
    private final RateLimitedLog warnings;
    private final Overdraft overdraft = new Overdraft();
    private final AtomicLongArray charged = new AtomicLongArray(MemoryUse.values().length);
    private final AtomicLongArray nextLogMs = new AtomicLongArray(MemoryUse.values().length);

    MemoryAccount(MemoryBudget budget, EpochClock clock) {
        this.budget = budget;
        this.clock = clock;
        this.limits = new Limits(clock::time);
        this.warnings = new RateLimitedLog(LOG, clock);
        for (MemoryUse use : MemoryUse.values()) {
            if (use != MemoryUse.BORROWED) {
                limits.get(use.limit()).measure(() -> budget.use(use));
            }
        }
        limits.get(LimitKind.RESPONSE_MEMORY).measure(budget.outbound()::use);
        limits.get(LimitKind.INDEX_ROWS).measure(() -> new Limit.Use(indexRowCount, budget.indexRowsMax()));
        limits.get(LimitKind.CREATED_PARTITIONS)
                .measure(() -> new Limit.Use(createdPartitionCount, CREATED_PARTITIONS_MAX));
    }

    /** Returns the limits of the shard or node that has this account, including those that are not about memory. */
    public Limits limits() {
        return limits;
    }

    /** Returns the budget shared by all shards of the process. */
    public MemoryBudget budget() {
        return budget;
    }

    public Charge newCharge(MemoryUse use) {
        return new Charge(this, use);
    }

    /**
     * Returns whether a new connection of that size should be charged as {@link MemoryUse#BORROWED}. True if the memory
     * reserved for connections is exhausted and enough can be borrowed.
     */
    public boolean lendsToConnection(long bytes) {
        return budget.usedBytes(MemoryUse.CONNECTIONS) + bytes > budget.reservedBytes(MemoryUse.CONNECTIONS)
                && hasCapacity(MemoryUse.BORROWED, bytes);
    }

    /** Returns whether that many more bytes fit; always true for 0 or less. */
    public boolean hasCapacity(MemoryUse use, long bytes) {
        return bytes <= 0 || budget.fits(use, bytes, false);
    }

    /**
     * Returns whether that many more bytes fit if the headroom is used too. The headroom is the part of the budget that
     * is reserved for serving existing clients.
     */
    public boolean hasHeadroom(MemoryUse use, long bytes) {
        return bytes <= 0 || budget.fits(use, bytes, true);
    }

    /** Returns how many more bytes fit; 0 or more. */
    public long availableBytes(MemoryUse use) {
        return Math.max(0, budget.balance(use, false));
    }

    /** Returns how many more bytes fit including the headroom; 0 or more. */
    public long availableWithHeadroom(MemoryUse use) {
        return Math.max(0, budget.balance(use, true));
    }

    /**
     * Like {@link #hasCapacity}, but a full category still admits {@linkplain Owners small owners}. It counts the bytes
     * as the owner's, and leaves the charge to the caller.
     */
    public boolean admits(MemoryUse use, Owner owner, long bytes) {
        return bytes <= 0 || budget.admits(use, owner, bytes, false);
    }

    /** Like {@link #hasHeadroom}, but the largest owners of a full category are rejected. */
    public boolean admitsToHeadroom(MemoryUse use, Owner owner, long bytes) {
        return bytes <= 0 || budget.admits(use, owner, bytes, true);
    }

    /**
     * Returns whether a topic or group with {@code ownedBytes} of the shard's {@link MemoryUse#TRANSACTIONS} may take
     * {@code bytes} more. The largest is rejected before the category is full. Shard thread only.
     */
    public boolean hasShare(long ownedBytes, long bytes) {
        MemoryUse use = MemoryUse.TRANSACTIONS;
        return overdraft.admits(budget, ownBytes(use), freeBytes(use), ownedBytes, bytes);
    }

    /** Records that the owner no longer has bytes that were admitted. It does not change the charge. */
    public void disown(MemoryUse use, Owner owner, long bytes) {
        budget.owners(use).release(owner, bytes);
    }

    /** Charges the bytes if the budget {@link #admits} them, and returns whether it did. */
    public boolean tryCharge(MemoryUse use, Owner owner, long bytes) {
        if (!admits(use, owner, bytes)) {
            return false;
        }
        charge(use, bytes);
        if (bytes <= UNCONTENDED_BYTES_MAX || budget.fits(use, 0, true)) {
            return true;
        }
        release(use, owner, bytes); // another thread has taken the same bytes, and together they exceed the headroom
        return false;
    }

    public void release(MemoryUse use, Owner owner, long bytes) {
        release(use, bytes);
        disown(use, owner, bytes);
    }

    /** Unconditionally charges memory that is already in use. */
    public void charge(MemoryUse use, long bytes) {
        charged.addAndGet(use.ordinal(), bytes);
    }

    public void release(MemoryUse use, long bytes) {
        charged.addAndGet(use.ordinal(), -bytes);
    }

    long ownBytes(MemoryUse use) {
        return charged.get(use.ordinal());
    }

    /** Reports the rejection of a client whose name is not known. */
    public String reportRejection(MemoryUse use) {
        return reportRejection(use, "");
    }

    /**
     * Counts a rejection, and logs it at most every ten seconds per memory category. Returns the error message for the
     * client, which names the budget setting.
     */
    public String reportRejection(MemoryUse use, String client) {
        limits.get(use.limit()).hit(client);
        String reason = "memory budget exhausted: " + budget.use(use).used() / KIB + " KiB of "
                + use.limit().description() + "; raise "
                + MemoryBudget.SETTING + " (now " + budget.sizeBytes() / KIB
                + " KiB), which follows the heap, TERN_HEAP";
        long nowMs = clock.time();
        long dueMs = nextLogMs.get(use.ordinal());
        if (nowMs >= dueMs && nextLogMs.compareAndSet(use.ordinal(), dueMs, nowMs + LOG_INTERVAL_MS)) {
            LOG.warn("Rejecting requests: {}", reason);
        }
        return reason;
    }

    /** Returns how many more bytes fit, including what is left of the category's guarantee; 0 or more. */
    public long freeBytes(MemoryUse use) {
        return Math.max(availableBytes(use), budget.guaranteedBytes(use) - budget.usedBytes(use));
    }

    /** Releases everything; later charges have no effect. */
    @Override
    public void close() {
        budget.close(this);
    }

    /**
     * Records how many rows of the queue index the shard may occupy, and how many partitions the shard has ever
     * created. Shard thread only.
     */
    public void updatePartitions(long rowCount, int createdCount) {
        if (indexRowCount != rowCount || createdPartitionCount != createdCount) {
            indexRowCount = rowCount;
            createdPartitionCount = createdCount;
        }
    }

    /** Returns an error message if that many more partitions do not fit into the queue index, otherwise null. */
    public @Nullable String partitionsProblem(int addedCount) {
        if (addedCount <= 0) {
            return null;
        }
        long created = (long) createdPartitionCount + addedCount;
        if (created > CREATED_PARTITIONS_MAX) {
            limits.hit(LimitKind.CREATED_PARTITIONS, "");
            return "partitions ever created: " + created + " (expected: at most " + CREATED_PARTITIONS_MAX + ")";
        }
        long rowCount = indexRowCount + addedCount;
        long rowsMax = budget.indexRowsMax();
        if (rowCount <= rowsMax) {
            return null;
        }
        limits.hit(LimitKind.INDEX_ROWS, "");
        return "index rows of partitions: " + rowCount + " (expected: at most " + rowsMax
                + "; the limit follows the direct memory, TERN_DIRECT)";
    }

    /** Charges a connection's bytes. Returns null if they are admitted, or else the reason to reject it. */
    public @Nullable String chargeConnection(Owner owner, int bytes) {
        return tryCharge(MemoryUse.CONNECTIONS, owner.party(), bytes)
                ? null
                : reportRejection(MemoryUse.CONNECTIONS, owner.name());
    }

    public void releaseConnection(Owner owner, int bytes) {
        release(MemoryUse.CONNECTIONS, owner.party(), bytes);
    }

    /** Counts that a connection was closed because its client had stopped, and logs it at a limited rate. */
    public void reportStall(String client, @Nullable SocketAddress address, String reason) {
        limits.hit(LimitKind.CONNECTION_STALL, client);
        warnings.warn("stalled", "Closed connection from " + address + ": " + reason);
    }
}

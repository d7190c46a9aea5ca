package io.ternmq.shard;

import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.shard.claim.QueueClaims;
import io.ternmq.shard.delivery.Waiters;
import io.ternmq.shard.lease.Leases;
import io.ternmq.shard.state.PendingProgress;

/** Keeps the memory budget up to date with the leader's memory use. Shard thread only. */
final class ShardMemory {
    private static final long PURGE_INTERVAL_MS = 1_000;

    private final ShardLog opened;
    private final PendingProgress progress;
    private final QueueClaims claims;
    private final Waiters waiters;
    private final Leases leases;
    private final Charge pendingOffsets;
    private final Charge leased;
    private final Charge waiting;
    private long purgeDueMs;

    ShardMemory(ShardLog opened, PendingProgress progress, QueueClaims claims, Waiters waiters, Leases leases) {
        this.opened = opened;
        this.progress = progress;
        this.claims = claims;
        this.waiters = waiters;
        this.leases = leases;
        this.pendingOffsets = opened.memory().newCharge(MemoryUse.METADATA);
        this.leased = opened.memory().newCharge(MemoryUse.LEASES);
        this.waiting = opened.memory().newCharge(MemoryUse.WAITING);
    }

    MemoryAccount account() {
        return opened.memory();
    }

    /** Called after each command, so that the next one is admitted against current totals. */
    void update() {
        opened.chargeState();
        pendingOffsets.resize(progress.growthBytes());
        leased.resize(leases.heapBytes() + claims.heapBytes());
        waiting.resize(waiters.heapBytes() + leases.waitingBytes());
    }

    void releaseExpired(long nowMs) {
        opened.releaseExpired(nowMs);
    }

    /**
     * Ends the long polls of disconnected clients if long polls use much memory. Returns the number ended. Without
     * this, they would stay until their deadline.
     */
    int purgeAbandoned(long nowMs) {
        if (nowMs < purgeDueMs || waiting.bytes() < account().budget().reservedBytes(MemoryUse.WAITING) / 2) {
            return 0;
        }
        purgeDueMs = nowMs + PURGE_INTERVAL_MS;
        int count = waiters.wakeAbandoned() + leases.endAbandonedWaits();
        update();
        return count;
    }
}

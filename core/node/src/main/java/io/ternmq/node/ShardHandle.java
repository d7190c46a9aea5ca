package io.ternmq.node;

import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Catalog;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for requests to one shard. A handle lives as long as the node; on a leader change it starts routing
 * to the new leader. Thread-safe.
 */
public final class ShardHandle implements ShardRef {
    private final int number;
    private final String brokerName;
    private final @Nullable Supplier<Catalog> replicaCatalog;
    /** Limits how long a call waits for a leader. */
    private final NanoClock clock;

    private final AtomicReference<@Nullable LocalShard> local = new AtomicReference<>();
    private volatile @Nullable ShardLeader remote;
    /**
     * The catalog of an unreplicated shard, kept after the shard has closed so that a stopping server still knows its
     * users.
     */
    private volatile Catalog lastCatalog = new Catalog();

    /** Where a request would run now. */
    public enum State {
        LOCAL,
        REMOTE,
        /** No leader is known, or it cannot be reached. */
        LEADERLESS
    }

    private ShardHandle(int number, String brokerName, @Nullable Supplier<Catalog> replicaCatalog, NanoClock clock) {
        this.clock = clock;
        this.number = number;
        this.brokerName = brokerName;
        this.replicaCatalog = replicaCatalog;
    }

    /** Returns the handle of a shard that only this node can lead. */
    public static ShardHandle unreplicated(int number, String brokerName) {
        return new ShardHandle(number, brokerName, null, () -> 0); // the clock is unused: calls never wait for a leader
    }

    /** @param catalog supplies this node's view of the shard while it is not the leader */
    public static ShardHandle replicated(int number, String brokerName, Supplier<Catalog> catalog, NanoClock clock) {
        return new ShardHandle(number, brokerName, catalog, clock);
    }

    public int number() {
        return number;
    }

    public String brokerName() {
        return brokerName;
    }

    /** Returns the committed topics, groups and settings as this node knows them; a follower's view may lag. */
    public Catalog catalog() {
        LocalShard shard = local.get();
        if (shard != null) {
            return shard.broker().catalog();
        }
        return replicaCatalog == null ? lastCatalog : replicaCatalog.get();
    }

    public boolean isReplicated() {
        return replicaCatalog != null;
    }

    /** Returns whether {@link #catalog} is known to lag by at most about two seconds. */
    public boolean isCatalogCurrent() {
        ShardLeader leader = leader();
        return leader != null && leader.isReplicaCurrent();
    }

    /** Returns whether this node has reached a recent position of a leader that was serving. */
    public boolean hasCaughtUp() {
        ShardLeader leader = leader();
        return leader != null && leader.hasReplicaCaughtUp();
    }

    public State state() {
        if (local.get() != null) {
            return State.LOCAL;
        }
        ShardLeader leader = remote;
        return leader != null && leader.isConnected() ? State.REMOTE : State.LEADERLESS;
    }

    /** Returns the shard if this node leads it. */
    public @Nullable LocalShard local() {
        return local.get();
    }

    /**
     * Runs the request at the shard's leader. Calls from one event loop start in order. During an election a call
     * waits for up to five seconds. If a leader change interrupts a call, the call is retried, provided that it was not
     * executed or is idempotent.
     *
     * @param callback invoked once on the caller's event loop, possibly before this method returns
     */
    public <R> Cancellable call(Caller caller, ShardRequest<R> request, Callback<? super R> callback) {
        if (replicaCatalog != null) {
            return caller.callerLoop().queue(this).add(caller, request, callback);
        }
        LocalShard shard = local.get();
        if (shard != null) {
            return shard.attempt(caller, request, callback);
        }
        callback.onRejected(new RejectedException(ErrorCode.STOPPED, brokerName + " is not running"));
        return () -> {};
    }

    /** @param leader the link to the shard's leader; null if none is known or this node is the leader */
    public void follow(@Nullable ShardLeader leader) {
        remote = leader;
    }

    /** Stops routing new requests to the local shard. Those in progress may still complete. */
    public void resign(LocalShard shard) {
        var _ = local.compareAndSet(shard, null);
    }

    long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    void lead(LocalShard shard) {
        if (replicaCatalog == null) {
            lastCatalog = shard.broker().catalog();
        }
        local.set(shard);
    }

    @Nullable
    ShardLeader leader() {
        LocalShard shard = local.get();
        return shard == null ? remote : shard;
    }
}

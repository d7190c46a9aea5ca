package io.ternmq.cluster.recovery;

import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.peer.StagingRequest;
import io.ternmq.cluster.storage.ShardFiles;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds a replica on this node: copies the shard and joins its Raft group. The node either adds itself to the group, or
 * is staged: it follows {@link StagingRequest}s, and their sender adds it. Clients are proxied to the leader during the
 * copy, and also after a failed copy. Copies on a dedicated thread; thread-safe.
 */
public final class ReplicaCopy implements AutoCloseable {
    /** How long a staged replica is kept without a request. It outlasts a change of the metadata shard's leader. */
    static final long UNWANTED_MS = 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaCopy.class);
    private static final long NOTHING = -1;
    private static final long ROUND_MS = 100;

    private final ClusterSettings settings;
    private final Actions actions;
    private final BooleanSupplier stopped;
    private final EpochClock clock;

    // Guarded by this.
    private @Nullable Thread copier;
    private Goal goal = Goal.COPY;
    private boolean isCopied;
    private long requestedMs;

    /** How far the copy thread goes. Only {@link #COPY} can change to another goal. */
    private enum Goal {
        COPY,
        BE_ADDED,
        ADD_ITSELF
    }

    public interface Actions {
        /** Copies the shard, or what an earlier copy lacks. */
        void copy() throws IOException;

        /**
         * Copies what is missing, and joins the shard's Raft group.
         *
         * @param isStaged whether to wait to be added, for as long as {@link #isWanted}
         * @return false if this node was not added, and never will be under its current id
         */
        boolean join(boolean isStaged) throws IOException;

        /** Returns the Raft id under which this node waits to be added, or null. Does not block. */
        @Nullable
        String stagedId();

        /** Deletes the replica and restarts the shard without it. Does not block. */
        void discard();

        /** Restores the previous state after the copy or the join has failed with that cause. */
        void giveUp(Exception cause) throws IOException;
    }

    public ReplicaCopy(ClusterSettings settings, Actions actions, BooleanSupplier stopped, EpochClock clock) {
        this.settings = settings;
        this.actions = actions;
        this.stopped = stopped;
        this.clock = clock;
    }

    /** Starts the copy unless it is already running. The node then adds itself, unless it already waits to be added. */
    public synchronized void begin() {
        advance(Goal.ADD_ITSELF);
    }

    /** Starts what the request asks for unless it is already running, and returns the response. */
    public synchronized String respond(StagingRequest request) {
        requestedMs = clock.time();
        advance(request == StagingRequest.COPY ? Goal.COPY : Goal.BE_ADDED);
        String id = actions.stagedId();
        if (id != null) {
            return StagingRequest.done(id);
        }
        return request == StagingRequest.COPY && isCopied ? StagingRequest.done("") : StagingRequest.PENDING;
    }

    private void advance(Goal next) {
        if (goal == Goal.COPY) {
            goal = next;
        }
        if (copier == null) {
            copier = new Thread(this::run, "tern-replica-copy");
            copier.start();
        }
    }

    /** Returns whether a {@link StagingRequest} has arrived recently. */
    public synchronized boolean isWanted() {
        return copier != null && Math.abs(clock.time() - requestedMs) < UNWANTED_MS;
    }

    private synchronized Goal goal() {
        return goal;
    }

    private void run() {
        int shard = settings.shard().number();
        LOG.info("Copying shard {} to add a replica on this node", shard);
        try {
            if (goal() == Goal.COPY) {
                copyAndWait();
            }
            Goal last = goal();
            if (last != Goal.COPY && actions.join(last == Goal.BE_ADDED)) {
                LOG.info("This node is now a replica of shard {}", shard);
            } else {
                LOG.info("The cluster no longer asks for a replica of shard {} on this node; deleting the copy", shard);
                actions.discard();
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("Shard {} could not be copied to this node: {}", shard, e.toString());
            giveUp(shard, e);
        }
    }

    private void copyAndWait() throws IOException {
        actions.copy();
        synchronized (this) {
            isCopied = true;
        }
        while (goal() == Goal.COPY && isWanted() && !stopped.getAsBoolean()) {
            LogTransfer.sleep(ROUND_MS);
        }
        if (stopped.getAsBoolean()) {
            throw new IOException("stopped before joining");
        }
    }

    private void giveUp(int shard, Exception cause) {
        try {
            actions.giveUp(cause);
            synchronized (this) {
                copier = null;
                goal = Goal.COPY;
                isCopied = false;
            }
        } catch (IOException | RuntimeException e) {
            LOG.error("This node cannot become a replica of shard {} until it is restarted", shard, e);
        }
    }

    private synchronized @Nullable Thread copier() {
        return copier;
    }

    /** Returns the bytes copied so far; negative if no copy is in progress. */
    public long copiedBytes() {
        return copier() == null ? NOTHING : ShardFiles.bytes(settings);
    }

    /** Waits for the copy thread, which must already have been signalled to stop. */
    @Override
    public void close() throws IOException {
        try {
            Thread thread = copier();
            if (thread != null) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}

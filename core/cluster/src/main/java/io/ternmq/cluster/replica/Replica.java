package io.ternmq.cluster.replica;

import io.ternmq.cluster.replica.EventQueue.Applied;
import io.ternmq.cluster.replica.EventQueue.Event;
import io.ternmq.cluster.replica.EventQueue.Lost;
import io.ternmq.cluster.replica.EventQueue.Ready;
import io.ternmq.cluster.replica.EventQueue.Task;
import io.ternmq.cluster.storage.AppliedIndexTracker;
import io.ternmq.log.CommitLog;
import io.ternmq.log.append.EntryCommitter;
import io.ternmq.log.fault.DivergentEntryException;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.catalog.Catalog;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's replica of a shard: applies committed batches as a follower, or runs the shard through a {@link ShardHost}
 * as the leader. Confined to the replica thread, with two exceptions. The Raft callbacks ({@link #applied},
 * {@link #ready}, {@link #lost}) run on any thread and never block on the disk. {@link #commit} runs on the shard
 * thread.
 *
 * <p>A batch starts with the term of the leader that created it. If Raft commits the batch in a later term, then the
 * leader lost and regained leadership after it had created the batch. All nodes skip such a batch.
 */
public final class Replica implements EntryCommitter {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    static final int FRAME_HEADER_BYTES = Long.BYTES;
    private static final long NOT_LEADING = -1;
    private static final long SPACE_CHECK_MS = 100;
    private static final long NEVER = Long.MIN_VALUE;

    /** A batch of the shard waits for at most one frame of padding. */
    private static final int PADDING_FRAME_BYTES = 256 * 1024;
    /**
     * The pause between checkpoint steps. A checkpoint is produced in parts, and each part has to wait until the
     * previous parts are written.
     */
    private static final long CHECKPOINT_PAUSE_MS = 2;

    private final ShardHost host;
    private final EpochClock clock;
    private final AppliedIndexTracker appliedIndexTracker;
    private final LeaderLease lease;
    private final int partBytesMax;
    private final BatchTimes batchTimes = new BatchTimes();
    private final BatchParts parts = new BatchParts();
    private final EventQueue events = new EventQueue();
    private volatile @Nullable Consensus consensus;
    /** The term in which the local shard acts as the leader. */
    private volatile long leadingTerm = NOT_LEADING;

    private volatile @Nullable PendingBatch pending;

    /** Held during a commit, because the replica thread commits padding between the shard's batches. */
    private final ReentrantLock commitLock = new ReentrantLock(true);

    /** Guarded by {@link #commitLock}. */
    private long proposedCatalogVersion;

    /** When this leader committed its first entries since the start of its term or its last padding. */
    private volatile long unpaddedSinceMs = NEVER;
    /**
     * The last batch with entries that this node committed as the leader. After a disk failure, the local log may lack
     * this batch.
     */
    private volatile @Nullable Applied lastOwn;

    /**
     * The open log. On the leader, the {@link ShardHost} owns the log, but this field stays set so that other nodes'
     * reads can be served.
     */
    private volatile @Nullable ShardLog shardLog;

    private volatile Catalog catalog = new Catalog();

    private final BooleanSupplier hasFreeSpace;
    private final StateCheck stateCheck = new StateCheck();
    private long newLogId;
    /** Only a replica without peers runs on a damaged log. */
    private boolean wasDamagedAtStart;

    private volatile ReplicaState state = ReplicaState.FOLLOWING;
    private @Nullable Applied unwritten;
    private final AtomicReference<@Nullable Runnable> spaceRecovery = new AtomicReference<>();

    /**
     * @param appliedIndexTracker tracks the applied Raft index
     * @param lease this node's leader lease
     * @param hasFreeSpace whether the disk has free space
     * @param partBytesMax larger batches are split into several Raft entries
     */
    public Replica(
            ShardHost host,
            EpochClock clock,
            AppliedIndexTracker appliedIndexTracker,
            LeaderLease lease,
            BooleanSupplier hasFreeSpace,
            int partBytesMax) {
        this.hasFreeSpace = hasFreeSpace;
        this.host = host;
        this.clock = clock;
        this.appliedIndexTracker = appliedIndexTracker;
        this.lease = lease;
        this.partBytesMax = partBytesMax;
    }

    /**
     * Opens the log; must be called before replication starts.
     *
     * @param id the id for a newly created log, the same on all nodes
     */
    public void open(Consensus newConsensus, long id) throws IOException {
        consensus = newConsensus;
        newLogId = id;
        openLog();
        wasDamagedAtStart = LogDamage.of(requiredLog().log()) != null;
    }

    private void openLog() throws IOException {
        ShardLog opened = host.open(newLogId);
        opened.log().expectRepairs();
        opened.publishAll();
        catalog = opened.catalog(); // set before shardLog, because log readers look up their topics in the catalog
        shardLog = opened;
    }

    // ---- Raft callbacks: any thread

    /**
     * Called in commit order for each batch or batch part.
     *
     * @param part shared with the Raft log's cache, so it is never modified
     */
    public void applied(long term, long index, byte[] part) throws InterruptedException {
        Applied batch;
        try {
            batch = parts.join(term, index, part);
        } catch (IllegalStateException e) {
            execute(() -> fail("the committed Raft entries are inconsistent", e));
            return;
        }
        PendingBatch own = pending;
        boolean isOwn = own != null && own.commit(term, index);
        if (batch != null && !isOwn) {
            events.put(batch);
        }
    }

    /** Called when this node is the leader and all earlier entries have been delivered. */
    public void ready(long term) {
        events.add(new Ready(term));
    }

    /** Called when this node has lost leadership. */
    public void lost() {
        leadingTerm = NOT_LEADING;
        events.add(
                // Queue the Lost event before abandoning the pending batch. Raft may still commit the abandoned batch,
                // and the replica thread must see the Lost event before that commit.
                new Lost());
        PendingBatch own = pending;
        if (own != null) {
            own.lose();
        }
    }

    // ---- shard thread

    @Override
    public void commit(ByteBuffer entries) {
        long term = leadingTerm;
        commit(term, frame(term, entries), entries.remaining());
    }

    private void commit(long term, byte[] frame, int entriesBytes) {
        Consensus target = consensus;
        if (term == NOT_LEADING || target == null) {
            throw new LeadershipLostException("this node is no longer the leader");
        }
        commitLock.lock();
        try {
            long beginNanos = lease.nowNanos();
            long index = -1;
            for (byte[] part : BatchParts.split(frame, partBytesMax)) {
                index = replicate(target, term, part);
            }
            lease.begin(beginNanos);
            long nowMs = clock.time();
            batchTimes.committed(index, nowMs);
            if (entriesBytes > 0) {
                lastOwn = new Applied(term, index, frame);
                if (unpaddedSinceMs == NEVER) {
                    unpaddedSinceMs = nowMs;
                }
            }
            appliedIndexTracker.committed(term, index, entriesBytes);
        } finally {
            commitLock.unlock();
        }
    }

    /** Replicates one entry and returns its Raft index. */
    private long replicate(Consensus target, long term, byte[] part) {
        var own = new PendingBatch(term);
        pending = own;
        if (leadingTerm != term) {
            own.lose();
        } else {
            // Clients wait for each node's catalog. A change is published after its commit, so the next batch is
            // urgent.
            long catalogVersion = catalog.version() + catalog.settingsVersion();
            target.propose(part, catalogVersion != proposedCatalogVersion);
            proposedCatalogVersion = catalogVersion;
        }
        long index = own.await();
        pending = null;
        if (index < 0) {
            throw new LeadershipLostException(
                    "this node lost leadership; the outcome of in-flight requests is unknown");
        }
        return index;
    }

    /** Commits an empty batch if the leader lease has expired. Any committed batch renews the lease. */
    @Override
    public void confirmLeadership() {
        if (!isLeading() || !lease.isHeld()) {
            commit(ByteBuffer.allocate(0));
        }
    }

    private byte[] frame(long term, ByteBuffer entries) {
        ShardLog log = shardLog;
        ByteBuffer check = log == null || !entries.hasRemaining() ? null : stateCheck.ofLeader(log, clock.time());
        ByteBuffer trailer = check == null ? ByteBuffer.allocate(0) : check;
        int bytes = entries.remaining() + trailer.remaining();
        return ByteBuffer.allocate(FRAME_HEADER_BYTES + bytes)
                .putLong(term)
                .put(entries.duplicate())
                .put(trailer)
                .array();
    }

    // ---- replica thread

    /** Returns the age of this leader's oldest batch that no padding follows, in milliseconds; -1 if there is none. */
    public long unpaddedAgeMs() {
        long sinceMs = unpaddedSinceMs;
        return isLeading() && sinceMs != NEVER ? Math.abs(clock.time() - sinceMs) : -1;
    }

    /** Commits at least so many zeros. They are batches of term 0, which the replicas of every version skip. */
    public void pad(int bytes) {
        byte[] zeros = new byte[FRAME_HEADER_BYTES + Math.min(PADDING_FRAME_BYTES, partBytesMax)];
        unpaddedSinceMs = NEVER;
        try {
            for (int done = 0; done < bytes; done += zeros.length) {
                commit(leadingTerm, zeros, 0);
            }
        } catch (LeadershipLostException e) {
            LOG.debug("The padding has ended early; the next term starts a new Raft segment", e);
        }
    }

    /** Runs a task on the replica thread. Thread-safe. */
    public void execute(Runnable work) {
        events.add(new Task(work));
    }

    /** Runs a task before the batches that wait for disk space. The log is closed first. Thread-safe. */
    public void executeWhileFull(Runnable work) {
        spaceRecovery.set(work);
    }

    private void recoverSpace(Runnable work) {
        try {
            closeLog();
        } catch (IOException | RuntimeException e) {
            LOG.debug("Failed to close the log on a full disk", e);
        }
        try {
            work.run();
            transition(shardLog == null ? ReplicaState.WAITING_FOR_SPACE : ReplicaState.FOLLOWING);
        } catch (RuntimeException e) {
            stopWriting("it failed to replace its log", e);
        }
    }

    /**
     * Closes Raft before its restart. Closing waits until all committed batches are delivered, and this thread cannot
     * make room for them meanwhile. They are dropped, since the restarted Raft replays them.
     */
    public void closeRaft(Closeable raft) throws IOException {
        events.setDropping(true);
        try {
            raft.close();
        } finally {
            events.setDropping(false);
        }
    }

    /**
     * Returns the log, whether this node is the leader or a follower. Returns null while the log is being reopened.
     * Thread-safe, but callers may use only the log's thread-safe methods.
     */
    @Nullable
    public CommitLog log() {
        ShardLog current = shardLog;
        return current == null ? null : current.log();
    }

    /**
     * Returns the committed catalog. While the log is being reopened, returns the catalog from before the log was
     * closed. Thread-safe.
     */
    public Catalog catalog() {
        return catalog;
    }

    public boolean isLeading() {
        return leadingTerm != NOT_LEADING;
    }

    /** Returns whether the local shard is waiting for a commit. Thread-safe. */
    public boolean isCommitting() {
        return pending != null;
    }

    /** Returns whether this replica's state has ever diverged from the leader's. */
    boolean hasDiverged() {
        return stateCheck.hasDiverged();
    }

    /** Returns the lag in milliseconds of a follower at the given Raft index, or 0 if it is caught up. Thread-safe. */
    public long lagMs(long index) {
        return batchTimes.lagMs(index, clock.time());
    }

    public boolean isFailed() {
        return state == ReplicaState.FAILED;
    }

    private boolean isHosting() {
        return state == ReplicaState.HOSTING;
    }

    /** A failed replica ignores all transitions, because its queued tasks still run. */
    private void transition(ReplicaState next) {
        if (!isFailed()) {
            require(state.canTransitionTo(next), "become " + next);
            state = next;
        }
    }

    private void require(boolean isAllowed, String action) {
        if (!isAllowed) {
            throw new IllegalStateException("a replica in state " + state + " cannot " + action);
        }
    }

    /** Call between events. A violation fails this node before it writes or deletes anything more. */
    private void checkInvariants() {
        require(!isLeading() || isHosting(), "lead without a shard");
        require(!isHosting() || unwritten == null, "run a shard whose log lacks a committed batch");
    }

    /** Waits for one event and processes it. */
    public void doWork(long waitMs) {
        Runnable recovery = isFailed() || isHosting() ? null : spaceRecovery.getAndSet(null);
        if (recovery != null) {
            recoverSpace(recovery);
            return;
        }
        if (state == ReplicaState.WAITING_FOR_SPACE) {
            retryOpen();
            return;
        }
        ShardLog current = shardLog;
        boolean busy = !isHosting() && current != null && current.log().isCheckpointing();
        Applied again = unwritten;
        Event event = again != null ? again : events.poll(busy ? Math.min(waitMs, CHECKPOINT_PAUSE_MS) : waitMs);
        if (event != null && !isFailed()) {
            try {
                work(event);
            } catch (IOException | RuntimeException e) {
                if (event instanceof Applied batch) {
                    unwritten = batch;
                }
                stopWriting("it failed to apply a Raft event to the log", e);
            }
        } else if (event instanceof Task task) {
            task.work().run();
        }
        if (state == ReplicaState.FOLLOWING || isHosting()) {
            runHousekeeping();
        }
    }

    private void work(Event event) throws IOException {
        if (event instanceof Applied batch) {
            if (isHosting()) {
                resign();
            }
            follow(batch);
        } else if (event instanceof Ready ready) {
            lead(ready.term());
        } else if (event instanceof Lost) {
            resign();
        } else if (event instanceof Task task) {
            task.work().run();
        }
    }

    private void follow(Applied batch) throws IOException {
        ByteBuffer entries = CompactBatch.expand(batch.frame());
        CommitLog log = requiredLog().log();
        long endBefore = log.end().position();
        unwritten = null;
        if (!append(batch, entries)) {
            unwritten = batch; // the log has accepted the batch and is waiting for free disk space
            pause();
            return;
        }
        appliedIndexTracker.followed(batch.term(), batch.index(), log.end().position());
        requiredLog().publish();
        if (log.end().position() > endBefore) {
            compare(entries);
        }
    }

    /** Consumes the expanded batch up to its trailer. Returns false if the log is waiting for free disk space. */
    private boolean append(Applied batch, ByteBuffer expanded) {
        boolean isLate = expanded.getLong() != batch.term();
        try {
            return requiredLog().log().appendReplicated(isLate ? ByteBuffer.allocate(0) : expanded);
        } catch (DivergentEntryException e) {
            throw new IllegalStateException(
                    "the local log does not match Raft entry " + batch.index() + ". Restart this node. If the error"
                            + " repeats, the nodes have different histories: keep the node that has the right messages,"
                            + " and start the others with empty data directories",
                    e);
        }
    }

    /**
     * Compares the local state with the leader's digest. The first divergence may be a memory fault, so the state is
     * rebuilt from the log. A second divergence indicates disk corruption or a bug.
     */
    private void compare(ByteBuffer rest) throws IOException {
        boolean hadDiverged = stateCheck.hasDiverged();
        if (!stateCheck.differs(rest, requiredLog())) {
            return;
        }
        if (hadDiverged) {
            throw new IllegalStateException(
                    "the state diverges from the leader's even after it was rebuilt from the log. Stop this "
                            + "node, move its data directory away and restart it, so that it copies the log");
        }
        LOG.error("The state diverges from the leader's; rebuilding it from the log");
        closeLog();
        reopen();
    }

    private void lead(long term) throws IOException {
        if (isHosting()) {
            resign();
        }
        ShardLog log = requiredLog();
        if (requiredConsensus().declinesLeadership(log.log().lastTimeMs())) {
            return;
        }
        leadingTerm = term;
        unpaddedSinceMs = NEVER;
        log.commitBy(this);
        appliedIndexTracker.onLeadership(log.log().end().position());
        try {
            commit(ByteBuffer.allocate(0)); // an empty batch confirms the quorum and records the log position
        } catch (LeadershipLostException e) {
            LOG.info("Lost leadership before this node began to serve");
            leadingTerm = NOT_LEADING;
            closeLog();
            reopen();
            return;
        }
        transition(ReplicaState.HOSTING);
        try {
            host.lead(log);
        } catch (RuntimeException e) {
            if (leadingTerm == term) {
                LOG.error("Failed to start the shard as leader; stepping down", e);
                requiredConsensus().stepDown();
            }
            resign();
        }
    }

    private Consensus requiredConsensus() {
        Consensus current = consensus;
        if (current == null) {
            throw new IllegalStateException("the replica is not open");
        }
        return current;
    }

    /** Stops the shard and becomes a follower. */
    void resign() throws IOException {
        if (!isHosting()) {
            return;
        }
        endShard();
        reopen();
    }

    private void endShard() {
        host.resign(!isLeading());
        leadingTerm = NOT_LEADING;
        transition(ReplicaState.FOLLOWING);
    }

    /**
     * Stops the shard gracefully, with all requests committed and completed, and transfers leadership.
     *
     * @param transfer returns once the transfer has succeeded or failed
     */
    public void transferLeadership(Runnable transfer) throws IOException {
        if (isHosting()) {
            endShard();
            transfer.run();
            reopen();
        }
    }

    /** Committed batches stay queued until the log is open. */
    private void retryOpen() {
        if (!hasFreeSpace.getAsBoolean()) {
            pause();
            return;
        }
        transition(ReplicaState.FOLLOWING);
        try {
            reopen();
        } catch (IOException | RuntimeException e) {
            fail("its log cannot be opened", e);
        }
    }

    /** Discards the in-memory state, including uncommitted changes. On a full disk, opening is deferred. */
    public void reopen() throws IOException {
        require(!isHosting(), "open a second log");
        shardLog = null;
        try {
            openLog();
        } catch (IOException | RuntimeException e) {
            if (hasFreeSpace.getAsBoolean()) {
                throw e;
            }
            LOG.warn(
                    "Cannot open the log because the disk is full; retrying once there is free space: {}",
                    e.toString());
            transition(ReplicaState.WAITING_FOR_SPACE);
            return;
        }
        long appliedPosition = appliedIndexTracker.written().position();
        CommitLog log = requiredLog().log();
        Applied last = lastOwn;
        if (last != null && append(last, CompactBatch.expand(last.frame()))) {
            lastOwn = null;
            requiredLog().publish();
        } else if (last != null && unwritten == null) {
            unwritten = last;
        }
        String damage = wasDamagedAtStart ? null : LogDamage.of(log);
        if (damage != null || log.end().position() < appliedPosition) {
            String problem = damage != null
                    ? damage
                    : "it ends at position " + log.end().position() + ", but Raft has applied up to " + appliedPosition;
            closeLog();
            throw new IOException("the reopened log is incomplete: " + problem
                    + ". Restart this node, so that it restores the log from another replica");
        }
    }

    /** Closes the log so that its directory can be modified; {@link #reopen} must follow. */
    public void closeLog() throws IOException {
        require(!isHosting(), "close the log of its running shard");
        ShardLog current = shardLog;
        shardLog = null;
        if (current != null) {
            current.close();
        }
    }

    private ShardLog requiredLog() {
        ShardLog current = shardLog;
        if (current == null) {
            throw new IllegalStateException("the log is not open");
        }
        return current;
    }

    private void runHousekeeping() {
        ShardLog current = shardLog;
        if (current == null) {
            return;
        }
        try {
            checkInvariants();
            CommitLog log = current.log();
            if (!isHosting()) {
                if (!log.movesSettled()) {
                    // The checkpoint cannot proceed until the messages that were copied to the end of the log are
                    // flushed.
                    log.fsync();
                }
                var _ = log.workOnCheckpoint(clock.time());
            }
            appliedIndexTracker.persistOrRetry(clock.time(), log);
        } catch (RuntimeException e) {
            stopWriting("it cannot write", e);
        }
    }

    /**
     * A failed log accepts no more writes. If the disk is full, the log is reopened once there is free space;
     * otherwise the node fails.
     */
    private void stopWriting(String reason, Exception cause) {
        if (hasFreeSpace.getAsBoolean()) {
            fail(reason, cause);
            return;
        }
        LOG.warn("The disk is full; replication resumes once there is free space. {}: {}", reason, cause.toString());
        try {
            if (isHosting()) {
                endShard();
                requiredConsensus().stepDown();
            } else {
                closeLog();
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("Failed to close the log after a write failure", e);
        }
        leadingTerm = NOT_LEADING;
        transition(ReplicaState.WAITING_FOR_SPACE);
        shardLog = null;
    }

    /** Stops permanently and notifies the host. */
    public void fail(String reason, Throwable cause) {
        boolean wasHosting = isHosting();
        transition(ReplicaState.FAILED);
        leadingTerm = NOT_LEADING;
        host.failed(reason, cause);
        Consensus current = consensus;
        if (current != null) {
            current.leave(); // leave the Raft group, so that this node cannot be elected without a running shard
        }
        if (wasHosting) { // disconnects clients, so that they move to the next leader
            shardLog = null;
            host.resign(true);
        }
    }

    private static void pause() {
        try {
            // Polling: there is no notification when disk space becomes free.
            Thread.sleep(SPACE_CHECK_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops the shard or closes the log. The last action of the replica thread. */
    public void close() throws IOException {
        events.close();
        if (isHosting()) {
            transition(ReplicaState.FOLLOWING);
            host.resign(!isLeading());
        } else {
            closeLog();
        }
    }
}

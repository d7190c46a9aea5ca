package io.ternmq.cluster;

import io.ternmq.broker.ShardLog;
import io.ternmq.broker.catalog.Catalog;
import io.ternmq.cluster.EventQueue.Applied;
import io.ternmq.cluster.EventQueue.Event;
import io.ternmq.cluster.EventQueue.Lost;
import io.ternmq.cluster.EventQueue.Ready;
import io.ternmq.cluster.EventQueue.Task;
import io.ternmq.log.CommitLog;
import io.ternmq.log.EntryCommitter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's copy of the shard: follows what is committed, or has a {@link ShardHost} lead. Everything belongs to the replica's thread, but
 * for what the order tells ({@link #applied}, {@link #ready}, {@link #lost}), which never waits for the disk, and for {@link #commit},
 * which is the shard's.
 *
 * <p>A batch begins with the term of the leader who made it. One that was ordered in a later term was decided before leadership was lost
 * and won again: all nodes pass it over.
 */
final class Replica implements EntryCommitter {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    static final int FRAME_HEADER_BYTES = Long.BYTES;
    private static final long NOT_LEADING = -1;
    private static final long ROOM_CHECK_MS = 100;
    /** Between two rounds of a checkpoint, whose slices wait for those before them to be written. */
    private static final long CHECKPOINT_PAUSE_MS = 2;

    private final ShardHost host;
    private final EpochClock clock;
    private final Marks marks;
    private final LeaderLease lease;
    private final int partBytesMax;
    private final BatchTimes batchTimes = new BatchTimes();
    private final BatchParts parts = new BatchParts();
    private final EventQueue events = new EventQueue();
    private volatile @Nullable Orderer orderer;
    /** The term in which this node's shard decides. */
    private volatile long leadingTerm = NOT_LEADING;

    private volatile @Nullable PendingBatch pending;
    /** What this node's shard committed last; its log may not have it if the disk failed. */
    private volatile @Nullable Applied lastOwn;

    /** While a host leads it is still read here, for other nodes. */
    private volatile @Nullable ShardLog shardLog;

    private volatile Catalog catalog = new Catalog();

    private final BooleanSupplier hasRoom;
    private final StateCheck stateCheck = new StateCheck();
    private volatile boolean differedBefore;
    private long newLogId;
    private boolean isHosted;
    private boolean isNoted = true;
    /** The disk had no room for what opening the log writes. */
    private boolean waitsForRoom;

    private volatile boolean failed;
    private @Nullable Applied unwritten;

    /**
     * The log is not open yet.
     *
     * @param marks where the log stands in the order
     * @param lease of this node when it leads
     * @param hasRoom whether the disk takes something
     * @param partBytesMax larger batches are ordered in parts
     */
    Replica(
            ShardHost host,
            EpochClock clock,
            Marks marks,
            LeaderLease lease,
            BooleanSupplier hasRoom,
            int partBytesMax) {
        this.hasRoom = hasRoom;
        this.host = host;
        this.clock = clock;
        this.marks = marks;
        this.lease = lease;
        this.partBytesMax = partBytesMax;
    }

    /**
     * Opens the log, before anything is ordered.
     *
     * @param id the number of a log that is made here, the same on all nodes
     */
    void open(Orderer newOrderer, long id) throws IOException {
        orderer = newOrderer;
        newLogId = id;
        openLog();
    }

    private void openLog() throws IOException {
        ShardLog opened = host.open(newLogId);
        opened.publishAll();
        catalog = opened.catalog(); // first, since who reads the log looks there for its topics
        shardLog = opened;
    }

    // ---- what the order tells: any thread

    /** A batch, or a part of one, is committed, after all that were told before. */
    void applied(long term, long index, byte[] part) throws InterruptedException {
        Applied batch;
        try {
            batch = parts.join(term, index, part);
        } catch (IllegalStateException e) {
            execute(() -> fail("what was ordered makes no sense", e));
            return;
        }
        PendingBatch own = pending;
        boolean isOwn = own != null && own.commit(term, index);
        if (batch != null && !isOwn) {
            events.put(batch);
        }
    }

    /** This node leads, and was told of all that was committed before. */
    void ready(long term) {
        events.tell(new Ready(term));
    }

    /** This node does not lead any more. */
    void lost() {
        leadingTerm = NOT_LEADING;
        events.tell(new Lost()); // before the batch is given up: it may be told as committed from then on
        PendingBatch own = pending;
        if (own != null) {
            own.lose();
        }
    }

    // ---- the shard's thread

    @Override
    public void commit(ByteBuffer entries) {
        long term = leadingTerm;
        Orderer target = orderer;
        if (term == NOT_LEADING || target == null) {
            throw new LeadershipLostException("this node does not lead any more");
        }
        byte[] frame = frame(term, entries);
        long beginNanos = lease.nowNanos();
        long index = -1;
        for (byte[] part : BatchParts.cut(frame, partBytesMax)) {
            index = order(target, term, part);
        }
        lease.begin(beginNanos);
        batchTimes.committed(index, clock.time());
        lastOwn = new Applied(term, index, frame);
        marks.committed(term, index, entries.remaining());
    }

    /** @return its number in the order */
    private long order(Orderer target, long term, byte[] part) {
        var own = new PendingBatch(term);
        pending = own;
        if (leadingTerm != term) {
            own.lose();
        } else {
            target.propose(part);
        }
        long index = own.await();
        pending = null;
        if (index < 0) {
            throw new LeadershipLostException("this node lost the lead; what was under way may be stored or not");
        }
        return index;
    }

    /** Each batch that a majority has renews the lease; where there was none for a while, an empty one does. */
    @Override
    public void confirm() {
        if (!isLeading() || !lease.isHeld()) {
            commit(ByteBuffer.allocate(0));
        }
    }

    private byte[] frame(long term, ByteBuffer entries) {
        ShardLog log = shardLog;
        ByteBuffer check = log == null || !entries.hasRemaining() ? null : stateCheck.ofLeader(log, clock.time());
        int checkBytes = check == null ? 0 : check.remaining();
        ByteBuffer frame = ByteBuffer.allocate(FRAME_HEADER_BYTES + entries.remaining() + checkBytes);
        frame.putLong(term).put(entries.duplicate());
        if (check != null) {
            frame.put(check);
        }
        return frame.array();
    }

    // ---- the replica's thread

    /** Has something done by the replica's thread. Any thread */
    void execute(Runnable work) {
        events.tell(new Task(work));
    }

    /** @return the log, also while a host leads with it; null while it is opened anew. Any thread: only what any thread may call */
    @Nullable
    CommitLog log() {
        ShardLog current = shardLog;
        return current == null ? null : current.log();
    }

    /** @return the committed topics, groups and settings as this node has them; while the log is opened anew, as they were. Any thread */
    Catalog catalog() {
        return catalog;
    }

    boolean isLeading() {
        return leadingTerm != NOT_LEADING;
    }

    /** @return whether this node's shard waits for a batch to be ordered. Any thread */
    boolean isCommitting() {
        return pending != null;
    }

    /** @return whether its state was another one than that of a node that led */
    boolean hasDiffered() {
        return differedBefore;
    }

    /** @return for how many milliseconds a node that has the order up to that batch has lacked the next one; 0 when there is none. Any thread */
    long behindMs(long index) {
        return batchTimes.behindMs(index, clock.time());
    }

    boolean isFailed() {
        return failed;
    }

    /** One round: waits for something to do, and does it. */
    void doWork(long waitMs) {
        if (waitsForRoom && !failed) {
            openAgain();
            return;
        }
        ShardLog current = shardLog;
        boolean busy = !isHosted && current != null && current.log().isCheckpointing();
        Applied again = unwritten;
        Event event = again != null ? again : events.poll(busy ? Math.min(waitMs, CHECKPOINT_PAUSE_MS) : waitMs);
        if (event != null && !failed) {
            try {
                work(event);
            } catch (IOException | RuntimeException e) {
                if (event instanceof Applied batch) {
                    unwritten = batch;
                }
                stopWriting("it cannot go on with the log", e);
            }
        } else if (event instanceof Task task) {
            task.work().run();
        }
        if (!failed && !waitsForRoom) {
            keepHouse();
        }
    }

    private void work(Event event) throws IOException {
        if (event instanceof Applied batch) {
            if (isHosted) {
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
        ByteBuffer entries = ByteBuffer.wrap(batch.frame());
        long decidedTerm = entries.getLong();
        CommitLog log = requiredLog().log();
        long endBefore = log.end().position();
        unwritten = null;
        if (decidedTerm == batch.term() && !log.follow(entries)) {
            unwritten = batch; // the log has taken it, and waits for room on the disk
            pause();
            return;
        }
        marks.followed(batch.term(), batch.index(), log.end().position());
        requiredLog().publish();
        if (decidedTerm == batch.term() && log.end().position() > endBefore) {
            compare(entries);
        }
    }

    /** What is only in memory may be wrong once, and is made anew from the log; what is wrong again comes from the disk or from a fault of ours. */
    private void compare(ByteBuffer rest) throws IOException {
        if (rest.remaining() != StateCheck.BYTES) {
            return;
        }
        if (!StateCheck.differs(rest, requiredLog())) {
            return;
        }
        if (differedBefore) {
            throw new IllegalStateException(
                    "the state differs from that of the node that leads, also after it was made anew from the"
                            + " log. Stop this node, move its data folder away, and start it again: it copies the log");
        }
        differedBefore = true;
        LOG.error("The state differs from that of the node that leads: it is made anew from the log");
        closeLog();
        reopen();
    }

    private void lead(long term) throws IOException {
        if (isHosted) {
            resign();
        }
        if (requiredOrderer().leavesLeadToOthers()) {
            return;
        }
        ShardLog log = requiredLog();
        leadingTerm = term;
        log.commitBy(this);
        marks.lead(log.log().end().position());
        try {
            commit(ByteBuffer.allocate(0)); // says that a majority is there, and marks where the log stands
        } catch (LeadershipLostException e) {
            LOG.info("Another node leads before this one could begin");
            leadingTerm = NOT_LEADING;
            closeLog();
            reopen();
            return;
        }
        isHosted = true;
        try {
            host.lead(log);
        } catch (RuntimeException e) {
            if (leadingTerm == term) {
                LOG.error("This node cannot lead, and lets another one", e);
                requiredOrderer().stepDown();
            }
            resign();
        }
    }

    private Orderer requiredOrderer() {
        Orderer current = orderer;
        if (current == null) {
            throw new IllegalStateException("no order (expected: open)");
        }
        return current;
    }

    /** Ends the shard, and follows again. */
    void resign() throws IOException {
        if (!isHosted) {
            return;
        }
        endShard();
        reopen();
    }

    private void endShard() {
        host.resign(!isLeading());
        leadingTerm = NOT_LEADING;
        isHosted = false;
    }

    /**
     * Ends the shard in peace, with everything committed and answered, and lets another node lead.
     *
     * @param transfer returns when another one does, or when that has failed
     */
    void handOver(Runnable transfer) throws IOException {
        if (isHosted) {
            endShard();
            transfer.run();
            reopen();
        }
    }

    /** What the order brings waits meanwhile. */
    private void openAgain() {
        if (!hasRoom.getAsBoolean()) {
            pause();
            return;
        }
        waitsForRoom = false;
        try {
            reopen();
        } catch (IOException | RuntimeException e) {
            fail("its log cannot be opened", e);
        }
    }

    /** What was applied and not committed is gone with the state in memory. On a full disk the log is opened later. */
    void reopen() throws IOException {
        shardLog = null;
        try {
            openLog();
        } catch (IOException | RuntimeException e) {
            if (hasRoom.getAsBoolean()) {
                throw e;
            }
            LOG.warn(
                    "The log cannot be opened on a full disk; this is tried again once there is room: {}",
                    e.toString());
            waitsForRoom = true;
            return;
        }
        Applied last = lastOwn;
        lastOwn = null;
        if (last != null) {
            follow(last);
        }
    }

    /** Closes the log, for whoever changes its folder; {@link #reopen} must follow. */
    void closeLog() throws IOException {
        ShardLog current = shardLog;
        shardLog = null;
        if (current != null) {
            current.close();
        }
    }

    private ShardLog requiredLog() {
        ShardLog current = shardLog;
        if (current == null) {
            throw new IllegalStateException("no log (expected: open)");
        }
        return current;
    }

    private void keepHouse() {
        ShardLog current = shardLog;
        if (current == null) {
            return;
        }
        try {
            CommitLog log = current.log();
            if (!isHosted) {
                if (!log.movesSettled()) {
                    log.force(); // slices of a checkpoint wait for moved messages
                }
                int unused = log.workOnCheckpoint(clock.time());
            }
            note(log);
        } catch (RuntimeException e) {
            stopWriting("it cannot write", e);
        }
    }

    /** On a full disk it is not noted how far the log is: the order keeps more meanwhile, and the next start looks at more. */
    private void note(CommitLog log) {
        try {
            marks.work(clock.time(), log);
            isNoted = true;
        } catch (IOException e) {
            if (isNoted) {
                LOG.warn("It cannot be noted how far the log is on the disk; this is tried again", e);
            }
            isNoted = false;
        }
    }

    /** A log that has failed writes nothing more. On a full disk it is opened anew once there is room; else that is up to an operator. */
    private void stopWriting(String reason, Exception cause) {
        if (hasRoom.getAsBoolean()) {
            fail(reason, cause);
            return;
        }
        LOG.warn("The disk is full: this node follows again once there is room. {}: {}", reason, cause.toString());
        waitsForRoom = true;
        try {
            if (isHosted) {
                endShard();
                requiredOrderer().stepDown();
            } else {
                closeLog();
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("Closed after a failure", e);
        }
        shardLog = null;
    }

    /** Stops for good, and tells the host. */
    void fail(String reason, Throwable cause) {
        failed = true;
        leadingTerm = NOT_LEADING;
        host.failed(reason, cause);
        Orderer current = orderer;
        if (current != null) {
            current.leave(); // else it might be chosen to lead again, without a shard
        }
        if (isHosted) { // clients shall come to the node that leads next
            isHosted = false;
            shardLog = null;
            host.resign(true);
        }
    }

    private static void pause() {
        try {
            // The disk is full, and no disk says when it has room again.
            Thread.sleep(ROOM_CHECK_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends the shard or closes the log; replica's thread, the last thing it does. */
    void close() throws IOException {
        events.close();
        if (isHosted) {
            isHosted = false;
            host.resign(!isLeading());
        } else {
            closeLog();
        }
    }
}

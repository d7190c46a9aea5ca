package io.ternmq.shard;

import io.ternmq.log.CommitLog;
import io.ternmq.log.LogState;
import io.ternmq.log.index.QueueTransactions;
import io.ternmq.log.storage.SliceInput;
import io.ternmq.log.storage.SliceOutput;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.dedup.RecentSends;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import io.ternmq.shard.state.ShardState;
import io.ternmq.shard.state.StateEffects;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Connects the shard state to the log: replays log records into the state, and serializes the state for checkpoints in
 * parts called slices. Shard thread only.
 */
final class ReplayedState implements LogState, StateEffects {
    private final ShardState state = new ShardState(this);

    private final @Nullable RecentSends recentSends;
    private final ShardListener listener;
    private @Nullable CommitLog log;

    /** The number of slices in the checkpoint that is being written. */
    private int sliceCount;

    /** @param recentSends receives the replayed messages; null if they are not needed */
    ReplayedState(@Nullable RecentSends recentSends, ShardListener listener) {
        this.listener = listener;
        this.recentSends = recentSends;
    }

    ShardState state() {
        return state;
    }

    @Override
    public void attach(CommitLog openedLog) {
        this.log = openedLog;
    }

    @Override
    public void apply(int kind, DirectBuffer buffer, int index, int length, long position, long timeMs) {
        state.apply(ControlRecord.decode(kind, buffer, index, length), position);
        state.producerTransactions().release();
    }

    @Override
    public void message(DirectBuffer buffer, int index, int length, long position) {
        if (recentSends != null) {
            recentSends.add(buffer, index, length, position);
        }
    }

    @Override
    public List<BackupPosition> backupPositions() {
        return BackupPositions.of(state.table()).forLog();
    }

    @Override
    public int sliceCount() {
        sliceCount = state.sliceCount();
        return sliceCount;
    }

    @Override
    public void writeSlice(int slice, SliceOutput out) {
        RecordOutput sliceOutput = new RecordOutput((bytes, length) -> out.writeBytes(bytes, 0, length));
        state.writeSlice(slice, sliceCount, sliceOutput);
        out.writeBytes(sliceOutput.buffer(), 0, sliceOutput.length());
    }

    @Override
    public void restoreSlice(int slice, SliceInput in, long stamp) {
        restore(state, slice, in, stamp);
    }

    static void restore(ShardState state, int slice, SliceInput in, long stamp) {
        int length = in.remaining();
        ExpandableArrayBuffer copy = new ExpandableArrayBuffer(Math.max(1, length));
        in.readBytes(copy, 0, length);
        state.restoreSlice(slice, new RecordInput(copy, 0, length), stamp);
    }

    @Override
    public void dropQueues(int[] queueNos, long position) {
        for (int queueNo : queueNos) {
            attachedLog().queues().drop(queueNo, position);
            attachedLog().setFirstOffset(queueNo, 0);
        }
    }

    @Override
    public void trim(long position) {
        attachedLog().trim(position);
    }

    @Override
    public void free(long begin, long end, long position) {
        attachedLog().free(begin, end, position);
    }

    @Override
    public void trimQueue(int queueNo, long firstOffset) {
        attachedLog().setFirstOffset(queueNo, firstOffset);
    }

    @Override
    public void setTransactions(int queueNo, QueueTransactions transactions) {
        attachedLog().setTransactions(queueNo, transactions);
    }

    @Override
    public long firstAborted(int queueNo) {
        // A follower can apply a trim before the moves that precede it, and those may be of aborted messages.
        return attachedLog().movesSettled() ? attachedLog().queues().firstAborted(queueNo) : 0;
    }

    @Override
    public void raiseFeatureLevel(FeatureLevel level) {
        listener.featureLevelRaised(level);
    }

    @Override
    public FeatureLevel featureLevel() {
        return state.featureLevel();
    }

    private CommitLog attachedLog() {
        if (log == null) {
            throw new IllegalStateException("state: no log yet (expected: attach before apply)");
        }
        return log;
    }
}

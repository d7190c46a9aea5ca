package io.ternmq.cluster.recovery;

import io.ternmq.cluster.replica.BatchParts;
import io.ternmq.cluster.replica.BatchRange;
import io.ternmq.cluster.replica.EventQueue.Applied;
import io.ternmq.cluster.storage.AppliedIndex;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/** Derives a {@link RequiredLog} from the applied index and the entries of the Raft log, which it takes in order. */
final class RaftLogScan implements Consumer<LogEntryProto> {
    private static final long NONE = Long.MIN_VALUE;

    private final AppliedIndex applied;
    private final BatchParts parts = new BatchParts();
    private long firstIndex = NONE;
    private boolean hasApplied;
    private boolean hasFirstPart;
    private @Nullable Applied lastApplied;
    private @Nullable Applied firstUnapplied;

    RaftLogScan(AppliedIndex applied) {
        this.applied = applied;
    }

    @Override
    public void accept(LogEntryProto entry) {
        if (firstIndex == NONE) {
            firstIndex = entry.getIndex();
        }
        hasApplied |= entry.getIndex() == applied.index() && entry.getTerm() == applied.term();
        if (firstUnapplied != null || !entry.hasStateMachineLogEntry()) {
            return;
        }
        byte[] part = entry.getStateMachineLogEntry().getLogData().toByteArray();
        hasFirstPart |= !BatchParts.isContinuation(part); // a purge may have cut the oldest batch
        Applied batch = hasFirstPart ? parts.join(entry.getTerm(), entry.getIndex(), part) : null;
        if (batch == null || !BatchRange.hasEntries(batch.term(), batch.frame())) {
            return;
        }
        if (batch.index() <= applied.index()) {
            lastApplied = batch;
        } else {
            firstUnapplied = batch;
        }
    }

    RequiredLog result() {
        if (!hasApplied && firstIndex <= applied.index()) {
            // The Raft log is empty, or a snapshot has superseded it and its entries may never have been committed.
            return RequiredLog.upTo(applied.index(), applied.position());
        }
        Applied nearest = firstUnapplied != null ? firstUnapplied : lastApplied;
        if (nearest == null) {
            return RequiredLog.upTo(firstIndex - 1, applied.position());
        }
        BatchRange range = BatchRange.of(nearest.frame());
        long position = firstUnapplied != null ? range.beginPosition() : range.endPosition();
        return new RequiredLog(range.logId(), Math.max(position, applied.position()), firstIndex - 1);
    }
}

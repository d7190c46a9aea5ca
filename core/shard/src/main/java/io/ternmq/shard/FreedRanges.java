package io.ternmq.shard;

import io.ternmq.log.checkpoint.CheckpointSummary;
import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.recovery.LogDump;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.LogFreed;
import java.io.IOException;
import org.agrona.DirectBuffer;

/** Finds the ranges that retention has deleted from a log, without opening it. The log may be in use. */
public final class FreedRanges implements LogDump.Visitor {
    private PositionRanges deleted;

    private FreedRanges(PositionRanges deleted) {
        this.deleted = deleted;
    }

    /** @param directory the shard's directory */
    public static PositionRanges of(LogDirectory directory) throws IOException {
        CheckpointSummary checkpoint = LogDump.newestCheckpoint(directory);
        if (checkpoint == null) {
            return PositionRanges.EMPTY;
        }
        var found = new FreedRanges(checkpoint.deleted());
        try (LogDump dump = LogDump.open(directory, checkpoint.logId())) {
            dump.visit(checkpoint.replay().position(), found);
        }
        return found.deleted;
    }

    @Override
    public boolean control(LogDump.Row record, DirectBuffer buffer, int index, int length) {
        if (record.valid()
                && record.kind() == LogFreed.KIND
                && ControlRecord.decode(record.kind(), buffer, index, length) instanceof LogFreed freed) {
            deleted = deleted.with(freed.begin(), freed.end());
        }
        return true;
    }

    @Override
    public boolean entry(LogDump.Entry entry) {
        return true;
    }

    @Override
    public boolean message(LogDump.Row record, DirectBuffer buffer, int index, int length) {
        return true;
    }

    @Override
    public boolean corrupt(long position, long bytes, String reason) {
        return true;
    }
}

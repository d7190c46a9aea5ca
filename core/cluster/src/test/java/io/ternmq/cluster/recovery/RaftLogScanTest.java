package io.ternmq.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.cluster.storage.AppliedIndex;
import io.ternmq.log.entry.EntryLayout;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class RaftLogScanTest {
    private static final long TERM = 3;
    private static final long LOG_ID = 7;
    private static final int ENTRY_BYTES = 100;

    /** An empty log that has followed an empty batch has a recent applied index with position 0. */
    @Test
    void theLastAppliedBatchOutweighsTheStoredPosition() {
        assertThat(scan(new AppliedIndex(TERM, 11, 0), batch(10, 500), empty(11)))
                .isEqualTo(new RequiredLog(LOG_ID, 600, 9));
    }

    @Test
    void theLogMustReachTheFirstUnappliedBatch() {
        assertThat(scan(new AppliedIndex(TERM, 10, 0), empty(10), batch(11, 500), batch(12, 600)))
                .isEqualTo(new RequiredLog(LOG_ID, 500, 9));
    }

    @Test
    void anAppliedIndexBeforeThePurgedEntriesIsTooLow() {
        assertThat(scan(new AppliedIndex(TERM, 2, 200), empty(10))).isEqualTo(RequiredLog.upTo(9, 200));
    }

    @Test
    void entriesThatASnapshotHasSupersededProveNothing() {
        assertThat(scan(new AppliedIndex(TERM + 1, 11, 200), batch(10, 500), batch(11, 600), batch(12, 700)))
                .isEqualTo(RequiredLog.upTo(11, 200));
        assertThat(scan(new AppliedIndex(TERM, 11, 200))).isEqualTo(RequiredLog.upTo(11, 200));
    }

    @Test
    void theRestOfAPurgedBatchIsIgnored() {
        LogEntryProto lastPart = entry(10, ByteBuffer.allocate(ENTRY_BYTES).putLong(TERM | 1L << 62));

        assertThat(scan(new AppliedIndex(TERM, 10, 200), lastPart)).isEqualTo(RequiredLog.upTo(9, 200));
    }

    private static RequiredLog scan(AppliedIndex applied, LogEntryProto... entries) {
        var scan = new RaftLogScan(applied);
        List.of(entries).forEach(scan);
        return scan.result();
    }

    private static LogEntryProto empty(long index) {
        return entry(index, ByteBuffer.allocate(Long.BYTES).putLong(TERM));
    }

    private static LogEntryProto batch(long index, long position) {
        return entry(
                index,
                ByteBuffer.allocate(Long.BYTES + ENTRY_BYTES)
                        .putLong(TERM)
                        .putInt(Long.BYTES + EntryLayout.TOTAL_BYTES, ENTRY_BYTES)
                        .putLong(Long.BYTES + EntryLayout.LOG_ID, LOG_ID)
                        .putLong(Long.BYTES + EntryLayout.POSITION, position));
    }

    private static LogEntryProto entry(long index, ByteBuffer frame) {
        return LogEntryProto.newBuilder()
                .setTerm(TERM)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setLogData(ByteString.copyFrom(frame.duplicate().clear())))
                .build();
    }
}

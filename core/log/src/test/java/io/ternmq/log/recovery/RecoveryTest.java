package io.ternmq.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.log.CommitLog;
import io.ternmq.log.LogFixture;
import io.ternmq.log.TestState;
import io.ternmq.log.entry.EntryLayout;
import io.ternmq.log.entry.RangeChecksum;
import io.ternmq.log.fault.LogFailedException;
import io.ternmq.log.fault.LogListener;
import io.ternmq.log.fault.LogOpenException;
import io.ternmq.log.fault.UnknownRecordKindException;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.agrona.concurrent.EpochClock;
import org.junit.jupiter.api.Test;

class RecoveryTest {
    private static final String FIRST = "log/" + Segment.name(0);

    private final LogFixture fixture = new LogFixture(1).open();

    @Test
    void makesAHoleOfADamagedMessageAndKeepsAllOthers() {
        List<Long> positions = sendMany(10);
        fixture.kill();
        fixture.disk.flipBit(FIRST, positions.get(4) + 90, 3);
        fixture.open();
        assertThat(fixture.messages(0)).containsExactly(0L, 1L, 2L, 3L, 5L, 6L, 7L, 8L, 9L);
        assertThat(fixture.log.recoveryReport().corruptRecords()).isEqualTo(1);
        assertThat(fixture.log.readOnlyReason()).isNull();
        assertThat(fixture.reports).hasSize(1);
        assertThat(fixture.log.queues().maxOffset(0)).isEqualTo(10);
    }

    @Test
    void isReadOnlyBehindDamageThatMayHideControlRecordsUntilItIsAccepted() {
        List<Long> positions = sendMany(10);
        fixture.kill();
        long header = positions.get(4) - EntryLayout.HEADER_BYTES;
        fixture.disk.flipBit(FIRST, header + EntryLayout.TIME, 0);
        fixture.open();
        assertThat(fixture.log.readOnlyReason()).contains("until an operator accepts it");
        assertThat(fixture.log.recoveryReport().corruptEntries()).isEqualTo(1);
        assertThat(fixture.messages(0)).containsExactly(0L, 1L, 2L, 3L, 5L, 6L, 7L, 8L, 9L);
        fixture.log.acceptCorruption();
        fixture.send(0, 10);
        fixture.kill().open();
        assertThat(fixture.log.readOnlyReason()).isNull();
        assertThat(fixture.messages(0)).containsExactly(0L, 1L, 2L, 3L, 5L, 6L, 7L, 8L, 9L, 10L);
    }

    @Test
    void goesOnBehindALostEndOfTheLog() {
        List<Long> positions = sendMany(10);
        fixture.close();
        for (long at = positions.get(8); at < fixture.disk.size(FIRST); at += 20) {
            fixture.disk.flipBit(FIRST, at, 1);
        }
        fixture.open();
        assertThat(fixture.log.readOnlyReason()).isNotNull();
        assertThat(fixture.messages(0)).isEqualTo(LongStream.range(0, 8).boxed().toList());
        fixture.log.acceptCorruption();
        fixture.send(0, 11);
        fixture.kill().open();
        assertThat(fixture.messages(0)).startsWith(0L).endsWith(11L).hasSize(9);
    }

    @Test
    void fallsBackToTheOlderCheckpointAndThenToTheWholeLog() {
        sendMany(10);
        fixture.control(1);
        fixture.checkpoint();
        long older = fixture.log.endPosition();
        fixture.send(0, 10);
        fixture.checkpoint();
        fixture.kill();
        List<String> checkpoints = fixture.disk.paths().stream()
                .filter(path -> path.startsWith("checkpoint-"))
                .toList();
        assertThat(checkpoints).hasSize(2);
        fixture.disk.flipBit(checkpoints.get(1), 70, 2);
        fixture.open();
        assertThat(fixture.log.recoveryReport().checkpointPosition()).isEqualTo(older);
        assertThat(fixture.log.recoveryReport().invalidCheckpoints()).isEqualTo(1);
        fixture.kill();
        fixture.disk.flipBit(checkpoints.get(0), 70, 2);
        fixture.open();
        assertThat(fixture.log.recoveryReport().checkpointPosition()).isZero();
        assertThat(fixture.messages(0)).hasSize(11);
        assertThat(fixture.state.values()).containsExactly(1L);
    }

    @Test
    void refusesALogWithoutBeginningAndCheckpoint() {
        for (long i = 0; i < 40; i++) {
            fixture.send(0, i, 1000);
        }
        fixture.close();
        fixture.disk.lose(FIRST);
        assertThatThrownBy(fixture::open).isInstanceOf(LogOpenException.class).hasMessageContaining("checkpoint");
    }

    @Test
    void refusesToBeginAnewWhereALogIsKnownToHaveBeen() {
        sendMany(3);
        fixture.close();
        fixture.disk.lose(FIRST);
        assertThatThrownBy(fixture::open).isInstanceOf(LogOpenException.class);
    }

    @Test
    void rebuildingAnIndexReportsAFullDiskAndSucceedsOnceSpaceIsFree() {
        sendMany(3);
        fixture.kill();
        fixture.disk.paths().stream().filter(path -> path.startsWith("index/")).forEach(fixture.disk::lose);
        fixture.disk.capacity(fixture.disk.usedBytes());
        assertThatThrownBy(fixture::open)
                .cause()
                .isExactlyInstanceOf(IOException.class)
                .hasMessageContaining("index: failed to");
        fixture.kill().disk.capacity(Long.MAX_VALUE / 2);
        fixture.open();
        assertThat(fixture.messages(0)).containsExactly(0L, 1L, 2L);
    }

    @Test
    void makesTheIndexAnewInItsOldRoomWhenTheDiskIsFull() {
        sendMany(3);
        fixture.kill();
        fixture.disk.keepDeletedSpace();
        fixture.disk.capacity(fixture.disk.usedBytes());
        fixture.open();
        assertThat(fixture.messages(0)).containsExactly(0L, 1L, 2L);
        assertThat(fixture.disk.paths()).noneMatch(path -> path.endsWith(".tmp"));
    }

    @Test
    void refusesAKindItDoesNotKnow() {
        fixture.log.beginBatch(fixture.clock.time());
        fixture.log.beginCommand();
        fixture.log.appendControl(99, fixture.records.buffer(), 0, 8);
        fixture.log.endCommand();
        fixture.commit();
        fixture.kill();
        assertThatThrownBy(fixture::open)
                .isInstanceOf(UnknownRecordKindException.class)
                .hasMessageContaining("99");
    }

    @Test
    void saysThatMessagesOfTheEarlierFormatAreThere() throws Exception {
        fixture.send(0, 0);
        assertThat(fixture.kill().open().log.recoveryReport().olderEntries()).isFalse();
        fixture.kill();
        makeFirstEntryOfFormat(1);
        fixture.open();
        fixture.send(0, 1);
        assertThat(fixture.messages(0)).containsExactly(0L, 1L);
        assertThat(fixture.log.recoveryReport().olderEntries()).isTrue();
    }

    private void makeFirstEntryOfFormat(int format) throws IOException {
        StorageFile file = fixture.disk.root().child("log").open(Segment.name(0), OpenMode.WRITE);
        ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
        assertThat(file.read(bytes, 0)).isEqualTo(bytes.capacity());
        bytes.putShort(EntryLayout.FORMAT, (short) format);
        int table = bytes.getInt(EntryLayout.TABLE_OFFSET);
        int tableBytes = bytes.getInt(EntryLayout.TOTAL_BYTES) - table;
        bytes.putInt(EntryLayout.CHECKSUM, new RangeChecksum().of(bytes, 0, EntryLayout.CHECKSUM, table, tableBytes));
        file.write(bytes.flip(), 0);
        file.fsync();
        file.close();
    }

    @Test
    void distinguishesCorruptionFromATornTailWithoutTheDurableFile() {
        List<Long> positions = sendMany(5);
        fixture.kill();
        fixture.disk.lose("durable");
        fixture.disk.flipBit(FIRST, positions.get(2) + 90, 3);
        fixture.open();
        assertThat(fixture.messages(0)).containsExactly(0L, 1L, 3L, 4L);
    }

    @Test
    void dumpsEntriesRecordsAndDamage() throws Exception {
        List<Long> positions = sendMany(3);
        fixture.control(7);
        fixture.kill();
        fixture.disk.flipBit(FIRST, positions.get(1) - EntryLayout.HEADER_BYTES + EntryLayout.TIME, 0);
        List<String> seen = new ArrayList<>();
        try (LogDump dump = LogDump.open(fixture.disk.root())) {
            dump.visit(0, new RecordingDumpVisitor(seen));
        }
        assertThat(seen)
                .containsExactly("entry 0", "message 0", "damaged", "entry 2", "message 2", "entry 3", "control 7");
    }

    @Test
    void takesZerosFilledAheadForNoTornTail() {
        fixture.close();
        fixture.settings = fixture.settings.withSizes(4 << 20, 3 << 20, 2048);
        fixture.open();
        sendMany(3);
        fixture.maintain();
        fixture.kill().open();
        assertThat(fixture.log.recoveryReport().tornBytes()).isZero();
    }

    @Test
    void reportsTheProgressOfALongRecovery() throws Exception {
        sendMany(10);
        long end = fixture.log.endPosition();
        fixture.kill();
        List<Long> toldBytes = new ArrayList<>();
        var listener = new LogListener() {
            @Override
            public void onRecoveryProgress(long readBytes, long totalBytes) {
                assertThat(totalBytes).isGreaterThanOrEqualTo(end);
                toldBytes.add(readBytes);
            }
        };
        var nowMs = new AtomicLong();
        EpochClock slowMachine = () -> nowMs.addAndGet(RecoveryProgress.INTERVAL_MS / 3);
        CommitLog.open(fixture.disk.root(), fixture.settings, new TestState(), slowMachine, listener)
                .close();
        assertThat(toldBytes).isSorted().hasSize(3).allMatch(bytes -> bytes > 0 && bytes < end);
    }

    @Test
    void cutsATornTailAndSaysHowLongItWas() {
        List<Long> positions = sendMany(3);
        fixture.disk.failForceAfter(0);
        assertThatThrownBy(() -> fixture.send(0, 3)).isInstanceOf(LogFailedException.class);
        fixture.kill();
        long tail = positions.get(2) + (positions.get(2) - positions.get(1));
        fixture.disk.flipBit(FIRST, tail, 3);
        fixture.open();
        assertThat(fixture.messages(0)).containsExactly(0L, 1L, 2L);
        assertThat(fixture.log.recoveryReport().tornBytes()).isPositive();
        fixture.send(0, 4);
        fixture.kill().open();
        assertThat(fixture.messages(0)).containsExactly(0L, 1L, 2L, 4L);
        assertThat(fixture.log.recoveryReport().tornBytes()).isZero();
    }

    @Test
    void scrubsAndReportsDamageOnce() {
        fixture.close();
        fixture.settings = fixture.settings.withScrub(1024 * 1024);
        fixture.open();
        List<Long> positions = sendMany(5);
        fixture.disk.flipBit(FIRST, positions.get(2) + 90, 3);
        fixture.clock.advance(10_000);
        fixture.log.maintain();
        assertThat(fixture.reports).hasSize(1);
        assertThat(fixture.messages(0)).hasSize(4);
        assertThat(fixture.reports).hasSize(1);
        assertThat(fixture.log.corruptionCount()).isEqualTo(1);
    }

    private List<Long> sendMany(int count) {
        List<Long> positions = new ArrayList<>();
        for (long i = 0; i < count; i++) {
            positions.add(fixture.send(0, i));
        }
        return positions;
    }
}

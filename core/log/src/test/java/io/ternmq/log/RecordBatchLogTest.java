package io.ternmq.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.log.LogReader.ReadStatus;
import io.ternmq.log.checkpoint.CheckpointLayout;
import io.ternmq.log.entry.EntryLayout;
import io.ternmq.log.entry.EntryRepair;
import io.ternmq.log.entry.RecordBatchBuilder;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.RecordSink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.agrona.collections.LongArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A command's messages are stored as a record batch, and readers get full records. */
class RecordBatchLogTest {
    private static final String FIRST = "log/" + Segment.name(0);
    private static final int QUEUE = 3;
    private static final int BODY_BYTES = 100;
    private static final int BODY_AT = MessageRecordLayout.bodyLength(0) + Integer.BYTES;

    private final LogFixture fixture = opened();
    private final ReadScratch scratch = new ReadScratch();
    private final List<Long> positions = new ArrayList<>();

    /** How the log has come by its index. */
    enum Origin {
        WRITTEN,
        REPLAYED,
        CHECKPOINTED,
        REPLICATED
    }

    private static LogFixture opened() {
        var fixture = new LogFixture(1);
        fixture.settings = fixture.settings.withSizes(4 << 20, 0, 256 * 1024);
        return fixture.open();
    }

    /** Message {@code n} has the tag {@code n / 4}, and every fifth message has a key. */
    private void sendBatch(int count) {
        fixture.log.beginBatch(fixture.clock.time());
        fixture.log.beginCommand();
        for (int left = count; left > 0; left--) {
            int number = positions.size();
            TestRecords record = fixture.records.make(number, BODY_BYTES);
            positions.add(fixture.log.appendMessage(
                    record.buffer(),
                    0,
                    record.length(),
                    QUEUE,
                    number / 4,
                    new long[] {number + 1},
                    number % 5 == 0 ? 1 : 0));
        }
        fixture.log.endCommand();
        fixture.commit();
    }

    private LogFixture reach(Origin origin) throws IOException {
        switch (origin) {
            case WRITTEN -> {}
            case REPLAYED -> fixture.kill().open();
            case CHECKPOINTED -> {
                assertThat(fixture.checkpoint()).isTrue();
                fixture.kill().open();
            }
            case REPLICATED -> {
                LogFixture follower = opened();
                assertThat(follower.log.appendReplicated(copy(0, (int) fixture.log.endPosition())))
                        .isTrue();
                return follower;
            }
        }
        return fixture;
    }

    private ByteBuffer copy(long from, int bytes) throws IOException {
        ByteBuffer copy = ByteBuffer.allocate(bytes);
        assertThat(fixture.log.copyBytes(from, copy)).isZero();
        return copy.flip();
    }

    private static List<Long> numbers(int from, int to) {
        return LongStream.range(from, to).boxed().toList();
    }

    /** Collects the numbers of records after checking all that the log assigns. */
    private RecordSink collector(List<Long> numbers) {
        return (buffer, index, length, offset) -> {
            MessageRecord record = new MessageRecord().wrap(buffer, index, length);
            assertThat(record.validate()).isNull();
            assertThat(record.bodyCrcMatches()).isTrue();
            assertThat(record.queueOffset()).isEqualTo(offset);
            assertThat(record.position()).isEqualTo(positions.get((int) offset));
            return numbers.add(TestRecords.number(buffer, index, length));
        };
    }

    @ParameterizedTest
    @EnumSource
    void everyMessageIsReadByOffsetPositionAndLocation(Origin origin) throws IOException {
        sendBatch(RecordBatchBuilder.COUNT_MAX + 10);
        LogFixture log = reach(origin);
        LogReader reader = log.log.reader();

        assertThat(log.messages(QUEUE)).isEqualTo(numbers(0, positions.size()));
        for (int i = positions.size() - 1; i >= 0; i--) {
            List<Long> found = new ArrayList<>();
            var locations = new LongArrayList();
            reader.read(QUEUE, i, ReadLimits.ONE, TagFilter.ALL, collector(found), scratch);
            assertThat(reader.readAt(positions.get(i), collector(found), scratch))
                    .isTrue();
            reader.tryReadAt(QUEUE, positions.get(i), collector(found), scratch);
            reader.tryReadAt(record -> QUEUE, positions.get(i), collector(found), scratch);
            reader.locate(QUEUE, i, ReadLimits.ONE, TagFilter.ALL, log.log.endPosition(), locations, scratch);
            assertThat(reader.readLocated(locations.toLongArray(), collector(found), scratch))
                    .isTrue();

            assertThat(found).hasSize(5).containsOnly((long) i);
            assertThat(reader.storeTimeMs(QUEUE, i, scratch)).isEqualTo(fixture.log.lastTimeMs());
        }
        List<Long> tagged = new ArrayList<>();
        reader.read(QUEUE, 0, new ReadLimits(9, 9_999, 999), tag -> tag == 1, collector(tagged), scratch);
        assertThat(tagged).isEqualTo(numbers(4, 8));
        assertThat(log.log.corruptionCount()).isZero();
    }

    @Test
    void aMessageTakesAFewBytesMoreThanItsBody() {
        sendBatch(200);

        assertThat(fixture.log.endPosition() / 200).isLessThan(BODY_BYTES + 30);
    }

    @Test
    void aPositionInsideABatchFindsNoMessageAndIsNotCorruption() {
        sendBatch(20);
        sendBatch(20);

        for (long position = 0; position < fixture.log.endPosition(); position++) {
            assertThat(fixture.log.reader().readAt(position, collector(new ArrayList<>()), scratch))
                    .isEqualTo(positions.contains(position));
        }
        assertThat(fixture.log.corruptionCount()).isZero();
    }

    @Test
    void aFlippedBitCostsOneMessageUnlessItIsInTheSharedFields() {
        sendBatch(4);
        sendBatch(1);
        long base = positions.get(0);
        for (long at = base; at < positions.get(3); at++) {
            boolean isBody = at >= base + BODY_AT && at < base + BODY_AT + BODY_BYTES;
            long damaged = at < positions.get(1) ? 0 : at < positions.get(2) ? 1 : 2;
            List<Long> expected = new ArrayList<>(numbers(0, 5));
            expected.removeIf(number -> number == damaged || (damaged == 0 && !isBody && number < 4));
            fixture.disk.flipBit(FIRST, at, (int) at % 8);

            List<Long> found = new ArrayList<>();
            try (var cold = new ReadScratch()) {
                fixture.log.reader().read(QUEUE, 0, new ReadLimits(9, 9_999, 9), TagFilter.ALL, collector(found), cold);
            }

            assertThat(found).as("byte %d", at).isEqualTo(expected);
            fixture.disk.flipBit(FIRST, at, (int) at % 8);
        }
        assertThat(fixture.log.corruptionCount()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aReadOfADeltaWaitsForTheRepairOfItsBase(boolean isByOffset, boolean isUnreadable) throws Exception {
        sendBatch(200);
        long base = positions.get(0);
        ByteBuffer intact = copy(base, (int) (positions.get(1) - base));
        if (isUnreadable && isByOffset) {
            fixture.disk.failReads(FIRST, base, base + 1);
        } else {
            fixture.disk.flipBit(FIRST, base + (isUnreadable ? MessageRecordLayout.BORN_HOST : BODY_AT - 6), 0);
        }
        fixture.log.expectRepairs();
        LogReader log = fixture.log.reader();
        var read = new FutureTask<>(() -> isByOffset
                ? log.readOne(QUEUE, 150, scratch, record -> true) != null
                : log.tryReadAt(positions.get(150), collector(new ArrayList<>()), scratch) == ReadStatus.READ);
        var reader = new Thread(read);
        reader.start();
        await().atMost(1, TimeUnit.MINUTES)
                .until(() -> fixture.log.corruptionCount() == 1 && reader.getState() == Thread.State.TIMED_WAITING);

        fixture.disk.failReads(FIRST, 0, 0);
        assertThat(fixture.log.repair(base, intact)).isTrue();

        assertThat(read.get(1, TimeUnit.MINUTES)).isTrue();
        assertThat(fixture.reports).singleElement().asString().startsWith("damaged " + base + "+");
    }

    @Test
    void aBackupCorrectsABadByteInTheBase() throws IOException {
        sendBatch(10);
        byte[] intact = copy(0, (int) fixture.log.endPosition()).array();
        byte[] damaged = intact.clone();
        damaged[(int) (positions.get(0) + MessageRecordLayout.BORN_HOST)] ^= 0x55;

        assertThat(EntryRepair.repair(damaged, crc(damaged) ^ crc(intact), fixture.log.logId(), 0))
                .isTrue();

        assertThat(damaged).isEqualTo(intact);
    }

    private static int crc(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    @Test
    void copiesOfABatchFormABatchAndKeepTheirFirstPositions() {
        sendBatch(100);
        long end = fixture.log.endPosition();
        fixture.log.beginCommand();
        RecordSink mover = (buffer, index, length, offset) ->
                fixture.log.appendMoved(buffer, index, length, QUEUE, 0, offset + 1) > 0;
        fixture.log.reader().read(QUEUE, 1, new ReadLimits(99, 99_999, 99), TagFilter.ALL, mover, scratch);
        fixture.log.endCommand();
        fixture.commit();
        fixture.kill().open();

        assertThat(fixture.log.endPosition() - end).isLessThan(end * 5 / 4);
        for (int i = 1; i < 100; i++) {
            long[] stored = fixture.log.reader().readOne(QUEUE, i, scratch, r ->
                    new long[] {r.position(), r.preparedTransactionOffset()});
            assertThat(stored[0]).isGreaterThan(end);
            assertThat(stored[1]).isEqualTo(positions.get(i));
            assertThat(fixture.log.reader().movedKeyHashes(stored[0], scratch)).containsExactly(i + 1);
        }
    }

    @Test
    void entriesAndCheckpointsWithBatchesHaveTheSecondFormat() throws IOException {
        int level = 2;
        sendBatch(5);
        assertThat(fixture.checkpoint()).isTrue();
        fixture.kill().open();
        sendBatch(1);
        assertThat(fixture.checkpoint()).isTrue();

        assertThat(copy(0, EntryLayout.HEADER_BYTES).getShort(EntryLayout.FEATURE_LEVEL))
                .isEqualTo((short) level);
        ByteBuffer header = ByteBuffer.allocate(CheckpointLayout.HEADER_BYTES);
        try (var file = fixture.disk.root().open(fixture.log.newestCheckpoint(), OpenMode.READ)) {
            assertThat(file.read(header, 0)).isPositive();
        }
        assertThat(header.getInt(CheckpointLayout.FORMAT)).isEqualTo(level);
    }
}

package io.ternmq.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.log.entry.EntryLayout;
import io.ternmq.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a disk has damaged is put back from a copy of the same log. */
class SegmentRepairerTest {
    private static final String FIRST = "log/" + Segment.name(0);

    private final LogFixture fixture = new LogFixture(1);
    private final ReadScratch scratch = new ReadScratch();
    private final long begin;
    private final long position;

    SegmentRepairerTest() {
        fixture.settings = fixture.settings.withSizes(4 << 20, 0, 256 * 1024);
        fixture.open();
        append(1);
        begin = fixture.log.endPosition();
        position = append(2);
        append(3);
    }

    private long append(int number) {
        fixture.log.beginBatch(fixture.clock.time());
        long at = appendRecord(number);
        fixture.commit();
        return at;
    }

    private long appendRecord(int number) {
        fixture.records.make(number, 300);
        fixture.log.beginCommand();
        long at = fixture.log.appendMessage(
                fixture.records.buffer(), 0, fixture.records.length(), 3, number, new long[] {number}, 1);
        fixture.log.endCommand();
        return at;
    }

    private boolean isRead() {
        return fixture.log.reader().readAt(position, (buffer, index, length, offset) -> true, scratch);
    }

    private ByteBuffer copy(long from, int bytes) throws IOException {
        ByteBuffer copy = ByteBuffer.allocate(bytes);
        assertThat(fixture.log.copyBytes(from, copy)).isZero();
        return copy.flip();
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aReadWaitsForAnExpectedRepair(boolean isByOffset, boolean isRepaired) throws Exception {
        ByteBuffer whole = copy(position, 300);
        fixture.disk.flipBit(FIRST, position + 100, 3);
        fixture.log.expectRepairs();
        var read = new FutureTask<>(
                () -> isByOffset ? fixture.log.reader().readOne(3, 1, scratch, record -> true) != null : isRead());
        var reader = new Thread(read);
        reader.start();
        await().atMost(1, TimeUnit.MINUTES)
                .until(() -> fixture.log.corruptionCount() == 1 && reader.getState() == Thread.State.TIMED_WAITING);

        if (isRepaired) {
            assertThat(fixture.log.repair(position, whole)).isTrue();
        }
        fixture.log.endRepairAttempt(position);

        assertThat(read.get(1, TimeUnit.MINUTES)).isEqualTo(isRepaired);
    }

    @Test
    void aRecordIsPutBack() throws IOException {
        ByteBuffer whole = copy(position, 300);
        fixture.disk.flipBit(FIRST, position + 100, 3);
        assertThat(isRead()).isFalse();
        assertThat(fixture.log.corruptionCount()).isOne();

        assertThat(fixture.log.repair(position, whole)).isTrue();

        assertThat(isRead()).isTrue();
        assertThat(fixture.log.corruptionCount()).isZero();
    }

    @Test
    void aRecordIsRepairedWhileALaterRecordOfItsEntryIsCorrupt() throws IOException {
        fixture.log.beginBatch(fixture.clock.time());
        long first = appendRecord(4);
        long later = appendRecord(5);
        fixture.commit();
        append(6);
        ByteBuffer whole = copy(first, 300);
        fixture.disk.flipBit(FIRST, first + 100, 3);
        fixture.disk.flipBit(FIRST, later + 100, 3);

        assertThat(fixture.log.repair(first, whole)).isTrue();

        assertThat(copy(first, 300)).isEqualTo(whole);
    }

    @Test
    void anEntryIsPutBack() throws IOException {
        ByteBuffer whole = copy(begin, 400);
        fixture.disk.flipBit(FIRST, begin + EntryLayout.TIME, 3);
        assertThat(isRead()).isFalse();

        assertThat(fixture.log.repair(begin, whole)).isTrue();

        assertThat(isRead()).isTrue();
    }

    @Test
    void invalidRepairDataChangesNothing() throws IOException {
        fixture.disk.flipBit(FIRST, position + 100, 3);
        ByteBuffer damaged = copy(position, 300);

        assertThat(fixture.log.repair(position, ByteBuffer.allocate(300))).isFalse();

        assertThat(copy(position, 300)).isEqualTo(damaged);
    }
}

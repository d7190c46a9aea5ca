package io.ternmq.log;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.Seeds;
import io.ternmq.log.segment.Segment;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TimeSearchTest {
    private static final int LARGE_BYTES = 30_000;

    private final LogFixture fixture = new LogFixture(1);
    private final ReadScratch scratch = new ReadScratch();
    private final List<Long> times = new ArrayList<>();

    static LongStream seeds() {
        return Seeds.range(6);
    }

    @AfterEach
    void close() {
        scratch.close();
    }

    private void open(FeatureLevel level) {
        fixture.settings = fixture.settings.withSizes(256 * 1024, 0, 64 * 1024);
        fixture.level = level;
        fixture.open();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void findsWhatAScanFindsAfterCrashesRebuildsMovesAndTrims(long seed) {
        var random = new Random(seed);
        open(seed % 2 == 0 ? FeatureLevel.NEWEST : FeatureLevel.V0_2);
        for (int step = 0; step < 150; step++) {
            switch (random.nextInt(20)) {
                case 0 -> fixture.checkpoint();
                case 1 -> {
                    fixture.crash();
                    boolean losesIndex = random.nextBoolean();
                    fixture.disk.paths().stream()
                            .filter(path -> losesIndex && path.startsWith("index/"))
                            .forEach(fixture.disk::lose);
                    open(step > 75 ? FeatureLevel.NEWEST : fixture.level);
                }
                case 2 -> trim(random);
                case 3, 4 -> check(random.nextInt(10 * step + 1));
                default -> {
                    long around = random.nextInt(30) == 0 ? random.nextInt(3_000) : 10L * step;
                    boolean isLarge = random.nextBoolean();
                    send(
                            isLarge ? LARGE_BYTES : 200,
                            random.longs(isLarge ? 2 : 60, around, around + 40).toArray());
                }
            }
        }
        LongStream.range(0, 40).forEach(i -> check(40 * i));
    }

    /** May keep the oldest message by moving it, which leaves holes behind it. */
    private void trim(Random random) {
        if (!times.isEmpty() && random.nextBoolean() && first() < times.size()) {
            fixture.move(0, first());
        }
        fixture.checkpoint();
        fixture.clock.advance(61_000);
        send(10, 0);
        fixture.checkpoint();
        fixture.trim(fixture.retentionPosition());
        fixture.maintain();
    }

    private long first() {
        return fixture.log.queues().minOffset(0);
    }

    private void check(long timestampMs) {
        List<Long> offsets = fixture.messages(0);
        assertThat(run(fixture.log.reader().searchTimestamp(0, timestampMs)).offset())
                .isEqualTo(firstFrom(offsets, timestampMs));
        long greatest = offsets.stream().mapToLong(this::time).max().orElse(TimeSearch.NONE);
        TimeSearch search = run(fixture.log.reader().searchGreatestTimestamp(0));
        assertThat(List.of(search.offset(), search.timestampMs()))
                .containsExactly(firstFrom(offsets, greatest), greatest);
    }

    private long firstFrom(List<Long> offsets, long timestampMs) {
        return offsets.stream()
                .filter(offset -> time(offset) >= timestampMs)
                .findFirst()
                .orElse(TimeSearch.NONE);
    }

    private long time(long offset) {
        return times.get((int) offset);
    }

    @Test
    void theFirstSearchesAfterARebuildReadFewChunks() {
        open(FeatureLevel.NEWEST);
        LongStream.range(0, 300).forEach(time -> send(LARGE_BYTES, time));
        fixture.checkpoint();
        LongStream.range(300, 600).forEach(time -> send(LARGE_BYTES, time));
        fixture.crash();
        fixture.disk.paths().stream().filter(path -> path.startsWith("index/")).forEach(fixture.disk::lose);
        fixture.open();

        assertThat(stepCount(fixture.log.reader().searchTimestamp(0, 590))).isEqualTo(1);
        assertThat(stepCount(fixture.log.reader().searchGreatestTimestamp(0))).isLessThanOrEqualTo(4);
    }

    @Test
    void olderDataIsReadOnceAndThenIndexedForGood() {
        open(FeatureLevel.V0_2);
        LongStream.range(0, 300).forEach(time -> send(LARGE_BYTES, time));
        fixture.checkpoint();
        fixture.close();
        open(FeatureLevel.NEWEST);
        assertThat(stepCount(fixture.log.reader().searchTimestamp(0, 299))).isGreaterThan(8);
        send(10, 300);
        fixture.checkpoint();
        fixture.close().open();

        assertThat(stepCount(fixture.log.reader().searchTimestamp(0, 299))).isEqualTo(1);
    }

    @Test
    void aMessageThatWasCorruptDuringASearchIsFoundOnceItIsRepaired() {
        open(FeatureLevel.V0_2);
        send(100, 1);
        long position = fixture.log.endPosition() + 200;
        send(1_000, 9);
        send(100, 2);
        fixture.checkpoint();
        fixture.close().open();
        fixture.disk.flipBit("log/" + Segment.name(0), position, 0);
        assertThat(run(fixture.log.reader().searchTimestamp(0, 9)).offset()).isEqualTo(TimeSearch.NONE);

        fixture.disk.flipBit("log/" + Segment.name(0), position, 0);

        assertThat(run(fixture.log.reader().searchTimestamp(0, 9)).offset()).isEqualTo(1);
    }

    /** One command, so that small messages become deltas. Each body begins with the message's offset. */
    private void send(int bodyBytes, long... timestampsMs) {
        fixture.log.beginBatch(fixture.clock.time());
        fixture.log.beginCommand();
        for (long timestampMs : timestampsMs) {
            TestRecords record = fixture.records.make(times.size(), bodyBytes);
            record.buffer().putLong(MessageRecordLayout.BORN_TIMESTAMP, timestampMs, BIG_ENDIAN);
            var _ = fixture.log.appendMessage(record.buffer(), 0, record.length(), 0, 0, new long[0], 0);
            times.add(timestampMs);
        }
        fixture.log.endCommand();
        fixture.commit();
    }

    private TimeSearch run(TimeSearch search) {
        assertThat(stepCount(search)).isPositive();
        return search;
    }

    private int stepCount(TimeSearch search) {
        int count = 1;
        while (!search.step(scratch)) {
            assertThat(++count).isLessThan(10_000);
        }
        return count;
    }
}

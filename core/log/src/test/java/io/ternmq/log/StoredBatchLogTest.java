package io.ternmq.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.Seeds;
import io.ternmq.log.TestBatches.Item;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.recovery.LogDump;
import io.ternmq.log.recovery.RecordingDumpVisitor;
import io.ternmq.log.segment.Segment;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordSink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoredBatchLogTest {
    private static final String FIRST = "log/" + Segment.name(0);
    private static final ReadLimits LIMITS = new ReadLimits(1_000, 1 << 20, 10_000);

    private final LogFixture fixture = new LogFixture(1);
    private final ReadScratch scratch = new ReadScratch();

    static LongStream seeds() {
        return Seeds.range(2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void everyReadMatchesTheModelOnBothReplicas(long seed) throws IOException {
        new StoredBatchSimulation(seed).run();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCorruptBatchIsReportedOnceCostsOnlyItselfAndIsRepaired(boolean restarts) throws IOException {
        long position = sendThreeBatches();
        var entry = new IndexEntries(1);
        assertThat(fixture.log.queues().copyOne(0, 20, entry)).isTrue();
        ByteBuffer intact = ByteBuffer.allocate(entry.storedBytes(0));
        assertThat(fixture.log.copyBytes(position, intact)).isZero();
        for (int at = 0; at < intact.limit(); at++) {
            fixture.disk.flipBit(FIRST, position + at, at % 8);
            assertThat(read().count()).as("byte %d", at).isEqualTo(40);
            assertThat(fixture.log
                            .reader()
                            .tryReadAt(position + at % 20, (buffer, index, length, offset) -> true, scratch))
                    .isEqualTo(LogReader.ReadStatus.DAMAGED);
            fixture.disk.flipBit(FIRST, position + at, at % 8);
        }
        assertThat(fixture.reports).hasSize(1);
        fixture.disk.flipBit(FIRST, position + 160, 0);
        if (restarts) {
            fixture.kill().open();
        }
        assertThat(read().corruptCount()).isEqualTo(20);

        assertThat(fixture.log.repair(position, intact.flip())).isTrue();

        assertThat(read().count()).isEqualTo(60);
        assertThat(fixture.log.corruptionCount()).isZero();
    }

    @Test
    void aLargeBatchIsVerifiedInTheMemoryOfItsSink() {
        fixture.open();
        List<Item> items = List.of(new Item("key", "x".repeat(9_000), ""));
        long position = send(items, false);
        send(items, false);
        assertThat(readInPlace()).containsExactly(0L, 1L);

        for (int at = 0; at < 9_000; at += at < 200 ? 1 : 800) {
            fixture.disk.flipBit(FIRST, position + at, at % 8);
            assertThat(readInPlace()).as("byte %d", at).containsExactly(1L);
            fixture.disk.flipBit(FIRST, position + at, at % 8);
        }
        assertThat(fixture.reports).hasSize(1);
    }

    /** Returns the offsets of the batches that were offered. Fails unless the first is in the sink's memory. */
    private List<Long> readInPlace() {
        ByteBuffer memory = ByteBuffer.allocateDirect(10_000);
        List<Long> offsets = new ArrayList<>();
        var sink = new RecordSink() {
            @Override
            public boolean accept(DirectBuffer buffer, int index, int length, long offset) {
                throw new AssertionError("a single message at " + offset);
            }

            @Override
            public boolean takesBatches() {
                return true;
            }

            @Override
            public ByteBuffer spaceForBatch(int bytes) {
                return memory.slice(0, bytes);
            }

            @Override
            public int acceptBatch(MessageRecord batch, long offset, int countLeft) {
                assertThat(offset > 0 || batch.buffer().addressOffset() == BufferUtil.address(memory))
                        .isTrue();
                offsets.add(offset);
                return 1;
            }
        };
        fixture.log.reader().read(0, 0, LIMITS, TagFilter.ALL, sink, scratch);
        return offsets;
    }

    @Test
    void aDumpListsEachMessageOfAValidBatchAndACorruptBatchOnce() throws IOException {
        fixture.disk.flipBit(FIRST, sendThreeBatches() + 160, 0);
        List<String> seen = new ArrayList<>();

        try (LogDump dump = LogDump.open(fixture.close().disk.root())) {
            dump.visit(0, new RecordingDumpVisitor(seen));
        }

        assertThat(seen).filteredOn(line -> line.startsWith("message")).hasSize(20 + 1 + 20);
    }

    @Test
    void anUnreadableBatchIsNotReadAgainForEachOfItsMessages() {
        long position = sendThreeBatches();
        fixture.disk.failReads(FIRST, position + 100, position + 101, 10);

        assertThat(read().nextOffset()).isEqualTo(20);
        assertThat(read(20).corruptCount()).isEqualTo(20);
        assertThat(fixture.reports).hasSize(1);
    }

    @Test
    void aLocatedReadIsBoundedAlthoughTheIndexKnowsOnlyMeanSizes() {
        fixture.open();
        List<Item> items = new ArrayList<>(Collections.nCopies(100, new Item("k", "small", "")));
        items.add(new Item("k", "x".repeat(1 << 20), "large"));
        for (int i = 0; i < 8; i++) {
            send(items);
        }

        ReadResult located = fixture.log
                .reader()
                .locate(0, 0, LIMITS, tag -> tag != 0, Long.MAX_VALUE, new LongArrayList(), scratch);

        assertThat(located.count()).isBetween(1, 4);
    }

    /** Returns the position of the second. */
    private long sendThreeBatches() {
        fixture.open();
        List<Item> items = Collections.nCopies(20, new Item("key", "value", ""));
        return List.of(send(items), send(items), send(items)).get(1);
    }

    private long send(List<Item> items) {
        return send(items, true);
    }

    private long send(List<Item> items, boolean isCompressed) {
        var batch = TestBatches.whole("t", 0, isCompressed, items);
        fixture.log.beginBatch(fixture.clock.time());
        fixture.log.beginCommand();
        long position =
                fixture.log.appendBatch(batch.buffer(), 0, batch.buffer().capacity(), 0, batch.summary());
        fixture.log.endCommand();
        fixture.commit();
        return position;
    }

    private ReadResult read() {
        return read(0);
    }

    private ReadResult read(long from) {
        return fixture.log
                .reader()
                .read(0, from, LIMITS, TagFilter.ALL, (buffer, index, length, offset) -> true, scratch);
    }
}

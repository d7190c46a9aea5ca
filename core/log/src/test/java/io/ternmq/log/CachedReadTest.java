package io.ternmq.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.log.TestBatches.Item;
import io.ternmq.log.fault.NotInMemoryException;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.Removal;
import io.ternmq.log.segment.Segment;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordSink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CachedReadTest {
    private static final String FIRST = "log/" + Segment.name(0);
    private static final ReadLimits LIMITS = new ReadLimits(1_000, 1 << 20, 10_000);

    private final LogFixture fixture = new LogFixture(1);
    private final ReadScratch eventLoop = ReadScratch.forEventLoop();
    private final ReadScratch readerThread = new ReadScratch();

    @BeforeEach
    void open() {
        fixture.open().log.cache().limitTo(() -> 4 << 20);
    }

    @AfterEach
    void close() {
        eventLoop.close();
        readerThread.close();
    }

    @Test
    void freshRecordsNeedNoFileOnAnyThread() {
        followWriter();
        fixture.send(0, 7);
        sendBatch();
        fixture.disk.failReads(FIRST, 0, fixture.log.endPosition(), 100);

        assertThat(fixture.log.reader().isInMemory(0, 0, new IndexEntries(1))).isTrue();
        assertThat(read(eventLoop)).containsExactly(0L, 1L);
        assertThat(read(readerThread)).containsExactly(0L, 1L);
        assertThat(fixture.log.cache().stats().hitCount()).isEqualTo(4);
        assertThat(fixture.log.cache().stats().missCount()).isZero();
    }

    @Test
    void aWrittenRecordIsServedOnlyOnceItIsCommitted() {
        followWriter();
        fixture.log.beginBatch(fixture.clock.time());
        fixture.log.beginCommand();
        long position = fixture.append(0, 7, 8);
        fixture.log.endCommand();
        long end = fixture.log.write();

        assertThat(fixture.log.cache().offers(position)).isTrue();
        assertThat(read(eventLoop)).isEmpty();

        fixture.log.publish(end);
        assertThat(read(eventLoop)).containsExactly(0L);
    }

    @Test
    void deletedAndRemovedRecordsAreNotServed() {
        followWriter();
        List<Long> positions = List.of(fixture.send(0, 0), fixture.send(0, 1), fixture.send(0, 2));

        fixture.log.setFirstOffset(0, 1);
        fixture.log.beginCommand();
        fixture.log.appendRemoval(new Removal(0, 1, BitSet.valueOf(new long[] {1})));
        fixture.log.endCommand();
        fixture.commit();
        fixture.log.settleMovesNow();

        assertThat(positions).allMatch(fixture.log.cache()::offers);
        assertThat(read(eventLoop)).containsExactly(2L);
    }

    @Test
    void anEventLoopNeverReadsAFile() {
        sendBatch();

        assertThat(fixture.log.reader().isInMemory(0, 0, new IndexEntries(1))).isFalse();
        assertThatThrownBy(() -> read(eventLoop)).isInstanceOf(NotInMemoryException.class);
        assertThat(read(readerThread)).containsExactly(0L);
        assertThat(fixture.log.cache().stats().missCount()).isEqualTo(1);
    }

    @Test
    void aLocationThatPointsToAnotherCachedRecordIsRejected() {
        followWriter();
        fixture.send(0, 7);
        long other = fixture.send(1, 8);
        var locations = new LongArrayList();
        fixture.log.reader().locate(0, 0, LIMITS, TagFilter.ALL, Long.MAX_VALUE, locations, readerThread);
        RecordSink any = (buffer, index, length, offset) -> true;
        assertThat(fixture.log.reader().readLocated(locations.toLongArray(), any, readerThread))
                .isTrue();

        locations.setLong(0, other);

        assertThat(fixture.log.reader().readLocated(locations.toLongArray(), any, readerThread))
                .isFalse();
    }

    private void followWriter() {
        assertThat(fixture.log.cache().offers(0)).isFalse();
    }

    private long sendBatch() {
        var batch = TestBatches.whole("t", 0, false, List.of(new Item("key", "x".repeat(9_000), "")));
        fixture.log.beginBatch(fixture.clock.time());
        fixture.log.beginCommand();
        long position =
                fixture.log.appendBatch(batch.buffer(), 0, batch.buffer().capacity(), 0, batch.summary());
        fixture.log.endCommand();
        fixture.commit();
        return position;
    }

    /** Returns the offsets of the queue's messages. */
    private List<Long> read(ReadScratch scratch) {
        List<Long> offsets = new ArrayList<>();
        var sink = new RecordSink() {
            @Override
            public boolean accept(DirectBuffer buffer, int index, int length, long offset) {
                return offsets.add(offset);
            }

            @Override
            public boolean takesBatches() {
                return true;
            }

            @Override
            public ByteBuffer spaceForBatch(int bytes) {
                return ByteBuffer.allocateDirect(bytes);
            }

            @Override
            public int acceptBatch(MessageRecord batch, long offset, int countLeft) {
                offsets.add(offset);
                return 1;
            }
        };
        fixture.log.reader().read(0, fixture.log.queues().minOffset(0), LIMITS, TagFilter.ALL, sink, scratch);
        return offsets;
    }
}

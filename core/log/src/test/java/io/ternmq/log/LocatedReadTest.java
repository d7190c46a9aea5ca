package io.ternmq.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.segment.Segment;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.RecordSink;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.collections.LongArrayList;
import org.junit.jupiter.api.Test;

/** One replica selects messages from its index, and another one reads them. */
class LocatedReadTest {

    private static final int QUEUE = 3;
    private static final ReadLimits ALL = new ReadLimits(1_000, Integer.MAX_VALUE, 1_000);

    private final LogFixture leader = new LogFixture(1).open();
    private final LogFixture follower = new LogFixture(1).open();
    private final ReadScratch scratch = new ReadScratch();
    private final LongArrayList locations = new LongArrayList();
    private final List<Long> numbers = new ArrayList<>();
    private final RecordSink sink =
            (buffer, index, length, offset) -> numbers.add(TestRecords.number(buffer, index, length));

    private long sendToBoth(int queueNo, long number, int bodyBytes) {
        follower.send(queueNo, number, bodyBytes);
        return leader.send(queueNo, number, bodyBytes);
    }

    private ReadResult locate(long offset, ReadLimits limits, TagFilter filter, long endPosition) {
        locations.clear();
        return leader.log.reader().locate(QUEUE, offset, limits, filter, endPosition, locations, scratch);
    }

    private boolean readAtFollower() {
        return follower.log.reader().readLocated(locations.toLongArray(), sink, scratch);
    }

    @Test
    void theFollowerDeliversWhatTheLeaderWouldWhateverTheLimitsAndTheFilter() {
        var random = new Random(7);
        for (int number = 0; number < 300; number++) {
            sendToBoth(random.nextInt(4) == 0 ? QUEUE + 1 : QUEUE, number, 8 + random.nextInt(200));
        }
        for (int round = 0; round < 200; round++) {
            int step = 1 + random.nextInt(5);
            TagFilter filter = step == 1 ? TagFilter.ALL : tagHash -> tagHash % step == 0;
            var limits = new ReadLimits(1 + random.nextInt(40), 1 + random.nextInt(5_000), 1 + random.nextInt(100));
            int first = random.nextInt(200);
            numbers.clear();
            leader.log.reader().read(QUEUE, first, ALL, filter, sink, scratch);
            List<Long> expected = List.copyOf(numbers);

            numbers.clear();
            for (long offset = first; offset < leader.log.queues().maxOffset(QUEUE); ) {
                ReadResult result = locate(offset, limits, filter, Long.MAX_VALUE);
                assertThat(result.count()).isLessThanOrEqualTo(limits.countMax());
                assertThat(result.count() <= 1 || result.bytes() <= limits.bytesMax())
                        .isTrue();
                assertThat(result.nextOffset()).isGreaterThan(offset);
                assertThat(readAtFollower()).isTrue();
                offset = result.nextOffset();
            }
            assertThat(numbers).as("round %d", round).isEqualTo(expected);
        }
    }

    @Test
    void theSelectionEndsWhereTheFollowersLogDoes() {
        sendToBoth(QUEUE, 0, 8);
        leader.send(QUEUE, 1);

        assertThat(locate(0, ALL, TagFilter.ALL, follower.log.committedPosition())
                        .nextOffset())
                .isEqualTo(1);
        assertThat(readAtFollower()).isTrue();
        assertThat(numbers).containsExactly(0L);
    }

    @Test
    void aFollowerReadsNothingThatItHasNotCommitted() {
        leader.send(QUEUE, 0);
        follower.log.beginBatch(follower.clock.time());
        follower.log.beginCommand();
        follower.append(QUEUE, 0, Long.BYTES);
        follower.log.endCommand();
        locate(0, ALL, TagFilter.ALL, Long.MAX_VALUE);

        assertThat(readAtFollower()).isFalse();
        assertThat(follower.log.corruptionCount()).isZero();
        follower.commit();
        assertThat(readAtFollower()).isTrue();
    }

    @Test
    void aCorruptRecordFailsTheReadInsteadOfLeavingAGap() {
        sendToBoth(QUEUE, 0, 8);
        long position = sendToBoth(QUEUE, 1, 8);
        sendToBoth(QUEUE, 2, 8);
        follower.disk.flipBit("log/" + Segment.name(0), position + MessageRecordLayout.FLAG, 0);
        locate(0, ALL, TagFilter.ALL, Long.MAX_VALUE);

        assertThat(readAtFollower()).isFalse();
        assertThat(follower.log.corruptionCount()).isOne();
    }
}

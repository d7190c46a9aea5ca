package io.ternmq.log.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PositionRangesTest {
    private static final int SIZE = 64;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void agreesWithABitSet(long seed) {
        var random = new Random(seed);
        var model = new BitSet();
        PositionRanges ranges = PositionRanges.EMPTY;
        for (int step = 0; step < 300; step++) {
            int begin = random.nextInt(SIZE);
            int end = Math.min(SIZE, begin + random.nextInt(8));
            boolean adds = random.nextBoolean();
            model.set(begin, end, adds);
            ranges = adds ? ranges.with(begin, end) : ranges.without(PositionRanges.of(begin, end));

            int from = random.nextInt(SIZE);
            int to = from + 1 + random.nextInt(SIZE - from);
            int next = model.nextSetBit(from);
            assertThat(ranges).isEqualTo(of(model)).isEqualTo(PositionRanges.ofBounds(ranges.toArray()));
            assertThat(ranges.end()).isEqualTo(model.length());
            assertThat(ranges.contains(from)).isEqualTo(model.get(from));
            assertThat(ranges.skip(from)).isEqualTo(model.nextClearBit(from));
            assertThat(ranges.ceiling(from)).isEqualTo(next < 0 ? Long.MAX_VALUE : next);
            assertThat(ranges.covers(from, to)).isEqualTo(model.nextClearBit(from) >= to);
            assertThat(ranges.bytesIn(from, to))
                    .isEqualTo(model.get(from, to).cardinality())
                    .isEqualTo(ranges.within(from, to).bytes());
        }
    }

    private static PositionRanges of(BitSet members) {
        return members.stream()
                .mapToObj(member -> PositionRanges.of(member, member + 1L))
                .reduce(PositionRanges.EMPTY, PositionRanges::with);
    }
}

package io.ternmq.log.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.storage.SliceInput;
import io.ternmq.log.storage.SliceOutput;
import java.util.Arrays;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class TimeIndexTest {
    private static final int CHUNKS_MAX = 16;

    @Property(tries = 200, seed = "1")
    void neverSkipsAMatchAndStaysWithinItsLimit(@ForAll long seed) {
        var random = new Random(seed);
        long[] times = new long[400];
        var index = new TimeIndex(CHUNKS_MAX, 10);
        for (int offset = 0; offset < times.length; offset++) {
            times[offset] = (long) offset + random.nextInt(random.nextInt(50) == 0 ? 300 : 10);
            index.add(0, offset, 1, times[offset], 1 + random.nextInt(9));
            int begin = random.nextInt(offset + 1);
            int end = Math.min(offset + 1, begin + 1 + random.nextInt(30));
            switch (random.nextInt(100)) {
                case 0 -> index.clear();
                case 1, 2 -> index = restored(index, 0);
                case 3, 4, 5, 6, 7, 8 ->
                    index.put(
                            0,
                            new TimeChunk(
                                    begin,
                                    end,
                                    Arrays.stream(times, begin, end).max().orElseThrow(),
                                    5));
                default -> {}
            }
            assertThat(index.next(0, begin, times[end - 1]).begin()).isBetween((long) begin, end - 1L);
            assertThat(index.chunkCount()).isLessThanOrEqualTo(CHUNKS_MAX + 1);
        }
    }

    @Test
    void staysSelectiveAsItGrowsAndShrinksWithItsQueue() {
        var index = new TimeIndex(CHUNKS_MAX, 10);
        for (int offset = 0; offset < 100_000; offset++) {
            index.add(0, offset, 1, offset, 1);
        }

        assertThat(index.next(0, 0, 70_000).begin()).isBetween(50_000L, 70_000L);
        assertThat(restored(index, 80_000).chunkCount()).isBetween(1, 4);
        assertThat(restored(index, Long.MAX_VALUE).beginSlices()).isZero();
    }

    private static TimeIndex restored(TimeIndex index, long firstOffset) {
        var restored = new TimeIndex(CHUNKS_MAX, 10);
        for (int slice = 0, count = index.beginSlices(); slice < count; slice++) {
            var out = new SliceOutput();
            index.writeSlice(slice, queueNo -> firstOffset, out);
            restored.restoreSlice(new SliceInput(out.buffer(), 0, out.length()));
        }
        return restored;
    }
}

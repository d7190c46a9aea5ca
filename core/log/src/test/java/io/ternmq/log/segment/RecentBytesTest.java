package io.ternmq.log.segment;

import static io.ternmq.log.segment.RecentBytes.CAPACITY_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecentBytesTest {
    private final RecentBytes recent = new RecentBytes();

    @Test
    void keepsNothingUntilAReaderHasAsked() {
        recent.append(0, ByteBuffer.allocate(10), 0, 10);
        assertThat(recent.offers(0)).isFalse();

        recent.append(10, ByteBuffer.allocate(10), 0, 10);

        assertThat(recent.offers(9)).isFalse();
        assertThat(recent.offers(10)).isTrue();
        assertThat(recent.offers(20)).isFalse();
    }

    @Test
    void returnsExactlyTheNewestBytesAfterWritesOfAnySize() {
        var random = new Random(1);
        var log = new byte[16 * CAPACITY_BYTES];
        random.nextBytes(log);
        assertThat(recent.offers(0)).isFalse();
        for (int end = 0; end < log.length - 2 * CAPACITY_BYTES; ) {
            int length = 1 + random.nextInt((2 * CAPACITY_BYTES) >> random.nextInt(12));
            recent.append(end, ByteBuffer.wrap(log), end, length);
            end += length;

            int begin = Math.max(0, end - CAPACITY_BYTES);
            int from = begin + random.nextInt(end - begin);
            ByteBuffer read = ByteBuffer.allocate(end - from);
            assertThat(recent.read(read, from + 1)).isFalse();
            assertThat(recent.read(read, begin - 1)).isFalse();
            assertThat(recent.read(read, from)).isTrue();
            assertThat(read.flip()).isEqualTo(ByteBuffer.wrap(log, from, end - from));
        }
    }
}

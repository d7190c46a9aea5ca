package io.ternmq.log.segment;

import static io.ternmq.log.segment.LogCache.BYTES_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.Seeds;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class LogCacheTest {
    private static final int MIB = 1 << 20;
    private static final byte[] LOG = new byte[16 * MIB];

    static {
        new Random(1).nextBytes(LOG);
    }

    private final LogCache cache = new LogCache();
    private volatile long allowedBytes = 4 * MIB;
    private volatile int end; // one thread writes it

    static LongStream seeds() {
        return Seeds.range(8);
    }

    @BeforeEach
    void limit() {
        cache.limitTo(() -> allowedBytes);
    }

    @Test
    void keepsNothingUntilAReaderHasAsked() {
        write(10);
        assertThat(cache.offers(0)).isFalse();
        assertThat(cache.stats().sizeBytes()).isZero();

        write(10);

        assertThat(cache.offers(9)).isFalse();
        assertThat(cache.offers(10)).isTrue();
        assertThat(cache.offers(20)).isFalse();
    }

    @Test
    void givesUpItsMemoryWhenNoneIsAllowed() {
        assertThat(cache.offers(0)).isFalse();
        write(MIB);

        allowedBytes = 0;
        cache.trim();
        write(100);

        assertThat(cache.stats().sizeBytes()).isZero();
        assertThat(cache.offers(end - 1)).isFalse();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void returnsExactlyTheLastBytesThatFit(long seed) {
        var random = new Random(seed);
        assertThat(cache.offers(0)).isFalse();
        int capacity = 0;
        int begin = 0;
        while (end < LOG.length - 3 * MIB) {
            if (capacity == 0 || random.nextInt(10) == 0) {
                allowedBytes = 2L + random.nextInt(4 * MIB);
                cache.trim();
                int allowed = Integer.highestOneBit((int) Math.min(BYTES_MAX, allowedBytes));
                begin = allowed == capacity ? begin : end;
                capacity = allowed;
            }
            write(1 + random.nextInt((3 * MIB) >> random.nextInt(12)));
            begin = Math.max(begin, end - capacity);

            assertThat(read(begin, end - begin)).isTrue();
            assertThat(read(end - 1, 2)).isFalse();
            assertThat(begin > 0 && read(begin - 1, 1)).isFalse();
            assertThat(cache.cachedFrom(0, end)).isEqualTo(begin);
            assertThat(cache.stats().sizeBytes()).isEqualTo(capacity);
        }
    }

    @Test
    void aReaderNeverGetsBytesThatAreBeingOverwritten() {
        int capacity = 4_096;
        allowedBytes = capacity;
        cache.trim();
        assertThat(cache.offers(0)).isFalse();
        var writer = CompletableFuture.runAsync(
                () -> {
                    while (end < LOG.length - capacity) {
                        write(100);
                    }
                },
                task -> new Thread(task).start());
        while (!writer.isDone()) {
            var _ = read(Math.max(0, end - capacity + 100), capacity / 2);
        }
        writer.join();

        assertThat(read(end - capacity, capacity)).isTrue();
    }

    private void write(int length) {
        cache.onWritten(end, ByteBuffer.wrap(LOG), end, length);
        int next = end + length;
        end = next;
    }

    /** Fails if the cache returns other bytes than the log has. */
    private boolean read(int position, int length) {
        ByteBuffer read = ByteBuffer.allocate(length);
        boolean isHit = cache.read(read, position);
        assertThat(read.position()).isEqualTo(isHit ? length : 0);
        assertThat(!isHit || read.flip().equals(ByteBuffer.wrap(LOG, position, length)))
                .as("bytes at %d", position)
                .isTrue();
        return isHit;
    }
}

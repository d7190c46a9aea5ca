package io.ternmq.log.segment;

import static io.ternmq.log.segment.LogCache.DEMAND_INTERVAL_MS;
import static io.ternmq.log.segment.LogCache.SHARED_BYTES_MIN;
import static io.ternmq.log.segment.LogCache.USUAL_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.Seeds;
import java.nio.ByteBuffer;
import java.util.BitSet;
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
    void growsWhileAReaderLagsAndThenShrinks() {
        assertThat(cache.offers(0)).isFalse();
        write(2 * MIB);
        assertThat(cache.stats().sizeBytes()).isEqualTo(USUAL_BYTES);

        assertThat(cache.offers(0)).isFalse();
        write(5 * MIB);
        assertThat(read(3 * MIB, 4 * MIB)).isTrue();

        cache.trim(DEMAND_INTERVAL_MS);
        assertThat(cache.stats().sizeBytes()).isEqualTo(allowedBytes);
        cache.trim(2 * DEMAND_INTERVAL_MS);
        assertThat(cache.stats().sizeBytes()).isEqualTo(USUAL_BYTES);
        assertThat(read(end - USUAL_BYTES, USUAL_BYTES)).isTrue();
    }

    @Test
    void doesNotGrowForAReaderThatItCannotHelp() {
        write(5 * MIB);
        assertThat(cache.offers(0)).isFalse();

        write(5 * MIB);

        assertThat(cache.stats().sizeBytes()).isEqualTo(USUAL_BYTES);
    }

    @Test
    void givesUpItsMemoryWhenNoneIsAllowed() {
        assertThat(cache.offers(0)).isFalse();
        write(MIB);

        allowedBytes = 0;
        cache.trim(0);
        write(100);

        assertThat(cache.stats().sizeBytes()).isZero();
        assertThat(cache.offers(end - 1)).isFalse();
    }

    @Test
    void keepsALargeBatchFromItsSecondReadOn() {
        verified(100, SHARED_BYTES_MIN);
        assertThat(read(100, SHARED_BYTES_MIN)).isFalse();

        verified(100, SHARED_BYTES_MIN);

        assertThat(read(100, SHARED_BYTES_MIN)).isTrue();
        assertThat(read(99, 2)).isFalse();
        assertThat(read(100, SHARED_BYTES_MIN + 1)).isFalse();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void returnsExactlyTheBytesThatItWasGivenUntilItIsFull(long seed) {
        var random = new Random(seed);
        var given = new BitSet();
        for (int i = 0; i < 60; i++) {
            int position = random.nextInt(MIB);
            int length = SHARED_BYTES_MIN + random.nextInt(random.nextBoolean() ? 100 : 40_000);
            verified(position, length);
            verified(position, length);
            given.set(position, position + length);
            for (int probe = 0; probe < 20; probe++) {
                int from = random.nextBoolean()
                        ? position - random.nextInt(2) * Math.min(position, 1)
                        : random.nextInt(MIB);
                int to = Math.max(from + 1, given.nextClearBit(from) + random.nextInt(3) - 1);
                assertThat(read(from, to - from)).isEqualTo(given.nextClearBit(from) >= to);
                assertThat(cache.cachedFrom(0, to)).isEqualTo(given.previousClearBit(to - 1) + 1);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void staysWithinItsLimitAndKeepsTheLastWrite(long seed) {
        var random = new Random(seed);
        assertThat(cache.offers(0)).isFalse();
        for (long nowMs = 0; end < LOG.length - 2 * MIB; nowMs += random.nextInt(5_000)) {
            allowedBytes = 4L * CachePage.BYTES + random.nextInt(4 * MIB);
            cache.trim(nowMs);
            int position = random.nextInt(end + 1);
            int length = Math.min(end - position, random.nextInt(100_000));
            for (int reads = random.nextInt(3); reads > 0 && !read(position, length); reads--) {
                verified(position, length);
            }
            boolean unused = cache.offers(position);
            int written = 1 + random.nextInt((2 * MIB) >> random.nextInt(12));
            write(written);

            assertThat(read(end - 1, 1)).isTrue();
            assertThat(read(end - 1, 2)).isFalse();
            assertThat(cache.stats().sizeBytes()).isLessThanOrEqualTo(allowedBytes);
        }
    }

    @Test
    void aReaderNeverGetsTheBytesOfAPageThatIsBeingReused() {
        allowedBytes = 2L * CachePage.BYTES;
        cache.trim(0);
        var writer = CompletableFuture.runAsync(
                () -> {
                    for (int i = 0; i < 20_000; i++) {
                        end = i % 64 * CachePage.BYTES;
                        cache.onVerified(end, ByteBuffer.wrap(LOG).slice(end, CachePage.BYTES));
                    }
                },
                task -> new Thread(task).start());
        while (!writer.isDone()) {
            boolean unused = read(Math.max(0, end - CachePage.BYTES), CachePage.BYTES);
        }
        writer.join();

        assertThat(read(end, CachePage.BYTES)).isTrue();
    }

    private void write(int length) {
        cache.onWritten(end, ByteBuffer.wrap(LOG), end, length);
        int next = end + length;
        end = next;
    }

    private void verified(int position, int length) {
        cache.onVerified(position, ByteBuffer.wrap(LOG).slice(position, length));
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

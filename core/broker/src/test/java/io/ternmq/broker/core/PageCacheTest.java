package io.ternmq.broker.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PageCacheTest {
    private static final long GIB = 1L << 30;
    private static final long START = 5 * GIB;

    private final AtomicLong end = new AtomicLong(START);
    private final CountDownLatch asked = new CountDownLatch(1);
    private final CompletableFuture<Long> memory = new CompletableFuture<>();

    @Test
    void holdsThreeEighthsOfTheMemoryOnceItIsKnown() throws InterruptedException {
        PageCache cache;
        try (var readers = new ReaderPool()) {
            cache = new PageCache(end::get, readers, this::memory);
            end.set(START + 3 * GIB);

            assertThat(cache.mayHold(end.get() - 1)).isTrue();
            assertThat(cache.mayHold(end.get() - GIB))
                    .as("before the machine's memory is known")
                    .isFalse();
            memory.complete(16 * GIB);
            asked.await();
        } // which lets the question come to its end

        assertThat(cache.mayHold(end.get() - 6 * GIB)).isTrue();
        assertThat(cache.mayHold(end.get() - 6 * GIB - 1)).isFalse();
    }

    private long memory() {
        asked.countDown();
        return memory.join();
    }
}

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
    void hasWhatWasWrittenSinceTheStartAndNotLongAgo() throws InterruptedException {
        PageCache cache;
        try (var readers = new ReaderPool()) {
            cache = new PageCache(end::get, readers, this::memory);
            end.set(START + 3 * GIB);

            assertThat(cache.isCached(end.get() - 1)).isTrue();
            assertThat(cache.isCached(end.get() - GIB))
                    .as("before the machine's memory is known")
                    .isFalse();
            memory.complete(16 * GIB);
            asked.await();
        } // which lets the question come to its end

        assertThat(cache.isCached(end.get() - 2 * GIB)).isTrue();
        assertThat(cache.isCached(end.get() - 2 * GIB - 1)).isFalse();
    }

    @Test
    void dataFromBeforeTheStartIsNotAssumedCached() {
        try (var readers = new ReaderPool()) {
            PageCache cache = new PageCache(end::get, readers, this::memory);

            assertThat(cache.isCached(START)).isTrue();
            assertThat(cache.isCached(START - 1)).isFalse();
        }
    }

    private long memory() {
        asked.countDown();
        return memory.join();
    }
}

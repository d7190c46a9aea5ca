package io.ternmq.runtime.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class HandlerThreadsTest {

    @Test
    void whereTheSystemGivesNoMoreThreadsThoseThereAreDoTheWork() throws Exception {
        HandlerThreads threads = threadsOfASystemThatGives(1);
        try {
            CountDownLatch bothAreGiven = new CountDownLatch(1);
            CountDownLatch done = new CountDownLatch(2);
            threads.execute(() -> {
                awaitQuietly(bothAreGiven);
                done.countDown();
            });
            threads.execute(done::countDown);
            bothAreGiven.countDown();
            assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void whereThereIsNoneAtAllNothingIsKeptForIt() {
        HandlerThreads threads = threadsOfASystemThatGives(0);
        assertThatThrownBy(() -> threads.execute(() -> {})).isInstanceOf(OutOfMemoryError.class);
        assertThat(threads.getQueue()).isEmpty();
    }

    private static HandlerThreads threadsOfASystemThatGives(int count) {
        AtomicInteger left = new AtomicInteger(count);
        // Fails in the factory, because the pools of newer JDKs do not call an overridden Thread.start().
        return new HandlerThreads(16, task -> {
            if (left.getAndDecrement() <= 0) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            return new Thread(task);
        });
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

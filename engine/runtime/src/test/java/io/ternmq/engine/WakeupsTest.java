package io.ternmq.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WakeupsTest {

    private final List<Semaphore> callers =
            Stream.generate(() -> new Semaphore(0)).limit(6).toList();
    private final Wakeups wakeups = new Wakeups();

    private List<Integer> permits() {
        return callers.stream().map(Semaphore::availablePermits).toList();
    }

    @Test
    void aSingleCallerIsWokenAtOnce() {
        wakeups.wake(callers.get(1));
        assertThat(permits()).containsExactly(0, 1, 0, 0, 0, 0);
    }

    @Test
    void batchedCallersAreWokenAfterTheBatchOrByAHelpingThread() {
        wakeups.batch(() -> {
            callers.forEach(wakeups::wake);
            assertThat(permits()).containsOnly(0);
            wakeups.helpWake();
            assertThat(permits()).containsExactly(1, 1, 1, 1, 0, 0);
        });
        assertThat(permits()).containsOnly(1);
    }

    @Test
    void completedCallersAreWokenWhenTheBatchThrows() {
        assertThatThrownBy(() -> wakeups.batch(() -> {
                    wakeups.wake(callers.get(0));
                    throw new IllegalStateException("unreadable");
                }))
                .hasMessage("unreadable");
        assertThat(permits()).containsExactly(1, 0, 0, 0, 0, 0);
    }

    @Test
    void concurrentBatchesLoseNoWakeup() throws Exception {
        int times = 20_000;
        Semaphore caller = callers.get(0);
        CyclicBarrier begin = new CyclicBarrier(3);
        ExecutorService threads = Executors.newFixedThreadPool(3);
        try {
            List<Future<?>> all = new ArrayList<>();
            for (Runnable step : List.<Runnable>of(
                    () -> wakeups.wake(caller),
                    () -> wakeups.batch(() -> wakeups.wake(caller)),
                    () -> wakeups.batch(() -> wakeups.wake(caller)))) {
                all.add(threads.submit(() -> {
                    begin.await(30, TimeUnit.SECONDS);
                    for (int i = 0; i < times; i++) {
                        step.run();
                    }
                    return null;
                }));
            }
            for (Future<?> one : all) {
                one.get(30, TimeUnit.SECONDS);
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(caller.availablePermits()).isEqualTo(3 * times);
    }
}

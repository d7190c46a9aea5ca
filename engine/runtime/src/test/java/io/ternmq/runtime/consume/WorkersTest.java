package io.ternmq.runtime.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkersTest {

    private final List<Integer> done = new ArrayList<>();
    private final List<Integer> refused = Collections.synchronizedList(new ArrayList<>());
    private long nowNs;
    /** What an executor was given and the test runs. */
    private final Queue<Runnable> threads = new ArrayDeque<>();

    private final Queue<Runnable> timers = new ArrayDeque<>();

    @Test
    void piecesAreDoneInTheirOrder() {
        Workers<Integer> workers = workers(Runnable::run, 4, done::add);
        workers.add(upTo(300));
        assertThat(done).isEqualTo(upTo(300));
    }

    @Test
    void workersAreStartedOneAtATime() {
        Workers<Integer> workers = workers(threads::add, 4, done::add);
        workers.add(List.of(1));
        assertThat(threads).hasSize(1);
        threads.remove().run();
        assertThat(threads).isEmpty();
        workers.add(upTo(10));
        assertThat(threads).hasSize(1);
        threads.remove().run();
        assertThat(threads).hasSize(1);
        threads.remove().run();
        assertThat(done).hasSize(11);
    }

    @Test
    void slowPiecesGetAllWorkersAndNoMore() throws Exception {
        ExecutorService executor = Executors.newCachedThreadPool();
        try {
            CountDownLatch end = new CountDownLatch(1);
            AtomicInteger begun = new AtomicInteger();
            AtomicInteger ended = new AtomicInteger();
            Workers<Integer> workers = workers(executor, 3, piece -> {
                begun.incrementAndGet();
                awaitQuietly(end);
                ended.incrementAndGet();
            });
            workers.add(upTo(10));
            await().atMost(Duration.ofSeconds(25)).until(() -> begun.get() == 3);
            workers.add(upTo(10));
            assertThat(begun).hasValue(3);
            end.countDown();
            await().atMost(Duration.ofSeconds(25)).until(() -> ended.get() == 20);
        } finally {
            executor.shutdownNow();
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "499, 1", "500, 2", "999, 2", "1000, 4"})
    void theFasterTheItemsTheFewerWorkersStart(long itemNs, int workerCount) {
        Workers<Integer> workers = afterItemsOf(itemNs, 4);

        for (int i = 0; i < 4; i++) {
            workers.add(upTo(10));
        }

        assertThat(threads).hasSize(workerCount);
    }

    @Test
    void theOtherWorkersStartSoonAfterFastItemsStall() {
        Workers<Integer> workers = afterItemsOf(0, 4);
        for (int i = 0; i < 4; i++) {
            workers.add(upTo(10));
        }
        assertThat(timers).hasSize(1);

        timers.remove().run();
        assertThat(threads).as("the last fast turn is still recent").hasSize(1);

        nowNs += Workers.FAST_PERIOD.toNanos();
        timers.remove().run();
        assertThat(threads).hasSize(2);
        workers.add(upTo(10));
        workers.add(upTo(10));
        assertThat(threads).hasSize(4);
        assertThat(timers).isEmpty();
    }

    @Test
    void aPauseBetweenFastItemsStartsNoMoreWorkers() {
        Workers<Integer> workers = afterItemsOf(0, 4);
        workers.add(upTo(10));
        threads.remove().run();
        nowNs += 10 * Workers.FAST_PERIOD.toNanos();
        timers.remove().run();
        assertThat(timers).isEmpty();

        workers.add(upTo(10));
        workers.add(upTo(10));
        assertThat(threads).hasSize(1);

        timers.remove().run();
        assertThat(threads).as("the items after the pause have stalled").hasSize(2);
    }

    @Test
    void noCheckIsScheduledIfNoMoreWorkersMayStart() {
        Workers<Integer> workers = afterItemsOf(0, 1);

        workers.add(upTo(10));
        workers.add(upTo(10));

        assertThat(timers).isEmpty();
    }

    /** Returns idle workers that have run enough items of that duration to know their pace. */
    private Workers<Integer> afterItemsOf(long itemNs, int countMax) {
        Workers<Integer> workers = new Workers<>(
                threads::add, countMax, () -> nowNs, work(piece -> nowNs += itemNs), (delay, task) -> timers.add(task));
        workers.add(upTo(300));
        while (!threads.isEmpty()) {
            threads.remove().run();
        }
        return workers;
    }

    @Test
    void aWorkerLetsOthersHaveTheThreadAfterATurn() {
        Workers<Integer> workers = workers(threads::add, 1, done::add);
        workers.add(upTo(Workers.TURN_MAX + 1));
        threads.remove().run();
        assertThat(done).hasSize(Workers.TURN_MAX);
        threads.remove().run();
        assertThat(done).hasSize(Workers.TURN_MAX + 1);
        assertThat(threads).isEmpty();
    }

    @Test
    void aTurnOfSlowItemsEndsEarlier() {
        Workers<Integer> workers = workers(threads::add, 1, piece -> {
            done.add(piece);
            nowNs += Workers.TURN.toNanos() / 2;
        });
        workers.add(upTo(3));
        threads.remove().run();
        assertThat(done).hasSize(2);
        threads.remove().run();
        assertThat(done).hasSize(3);
    }

    @Test
    void onAnExecutorThatRunsAtOnceTurnsDoNotPileUp() {
        Workers<Integer> workers = workers(Runnable::run, 1, piece -> {
            done.add(piece);
            nowNs += Workers.TURN.toNanos();
        });
        workers.add(upTo(100_000));
        assertThat(done).isEqualTo(upTo(100_000));
    }

    @Test
    void anInterruptEndsTheTurnAndIsNotSeenByTheNextPiece() {
        List<Boolean> interrupted = new ArrayList<>();
        Workers<Integer> workers = workers(threads::add, 1, piece -> {
            interrupted.add(Thread.currentThread().isInterrupted());
            if (piece == 0) {
                Thread.currentThread().interrupt();
            }
        });
        workers.add(upTo(3));
        threads.remove().run();
        assertThat(interrupted).containsExactly(false);
        threads.remove().run();
        assertThat(interrupted).containsExactly(false, false, false);
    }

    @Test
    void anExecutorThatIsShutDownBeginsNothingMore() throws Exception {
        ExecutorService executor = Executors.newFixedThreadPool(2);
        CountDownLatch begun = new CountDownLatch(2);
        Workers<Integer> workers = workers(executor, 2, piece -> {
            begun.countDown();
            awaitQuietly(new CountDownLatch(1));
        });
        workers.add(upTo(10));
        begun.await();
        executor.shutdownNow();
        assertThat(executor.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
        assertThat(workers.isShutdown()).isTrue();
        assertThat(refused).containsExactlyInAnyOrder(2, 3, 4, 5, 6, 7, 8, 9); // by two threads
    }

    @Test
    void taskIsRejectedWithoutAnyWorker() {
        Workers<Integer> workers = workers(
                task -> {
                    throw new RejectedExecutionException("closed");
                },
                2,
                done::add);
        workers.add(List.of(1, 2));
        assertThat(refused).containsExactly(1, 2);
        assertThat(workers.drain()).isEmpty();
    }

    @Test
    void taskIsRejectedIfNoThreadStartsAndLaterTasksRun() {
        AtomicBoolean isShort = new AtomicBoolean(true);
        Workers<Integer> workers = workers(
                task -> {
                    if (isShort.get()) {
                        throw new OutOfMemoryError("unable to create native thread");
                    }
                    task.run();
                },
                1,
                done::add);
        workers.add(List.of(1));
        assertThat(refused).containsExactly(1);
        isShort.set(false);
        workers.add(List.of(2));
        assertThat(done).containsExactly(2);
    }

    @Test
    void noTaskIsRejectedWhileAWorkerRuns() {
        Workers<Integer> workers = workers(
                task -> {
                    if (!threads.isEmpty()) {
                        throw new RejectedExecutionException("full");
                    }
                    threads.add(task);
                },
                2,
                done::add);
        workers.add(List.of(1));
        workers.add(upTo(2 * Workers.TURN_MAX));
        Runnable only = threads.peek();
        only.run();
        assertThat(done).hasSize(2 * Workers.TURN_MAX + 1);
        assertThat(refused).isEmpty();
    }

    @Test
    void aWorkerThatFailsIsReplaced() {
        Workers<Integer> workers = workers(threads::add, 1, piece -> {
            done.add(piece);
            throw new IllegalStateException("piece " + piece);
        });
        workers.add(upTo(2));
        assertThatThrownBy(() -> threads.remove().run()).hasMessage("piece 0");
        assertThatThrownBy(() -> threads.remove().run()).hasMessage("piece 1");
        assertThat(done).containsExactly(0, 1);
        workers.add(List.of(2));
        assertThat(threads).hasSize(1);
    }

    private Workers<Integer> workers(Executor executor, int countMax, Consumer<Integer> work) {
        return new Workers<>(executor, countMax, () -> nowNs, work(work));
    }

    private Workers.Work<Integer> work(Consumer<Integer> work) {
        return new Workers.Work<>() {
            @Override
            public void run(Integer piece) {
                work.accept(piece);
            }

            @Override
            public void onRejected(List<Integer> pieces, RejectedExecutionException why) {
                refused.addAll(pieces);
            }
        };
    }

    private static List<Integer> upTo(int end) {
        return IntStream.range(0, end).boxed().toList();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

package io.ternmq.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CallbackThreadTest {

    private static final int COUNT = 100_000;

    private final CallbackThread callbacks = new CallbackThread("callbacks");

    @AfterEach
    void close() {
        callbacks.close();
    }

    @Test
    void runsAllTasksFromSeveralThreads() throws Exception {
        CountDownLatch left = new CountDownLatch(2 * COUNT);
        Runnable bring = () -> {
            for (int i = 0; i < COUNT; i++) {
                callbacks.execute(left::countDown);
            }
        };
        new Thread(bring, "first").start();
        new Thread(bring, "second").start();
        assertThat(left.await(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void submittedTaskRunsOnceTheThreadIsWoken() throws Exception {
        CountDownLatch left = new CountDownLatch(2);
        callbacks.enqueue(left::countDown);
        callbacks.enqueue(left::countDown);
        callbacks.wake();
        assertThat(left.await(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void sleepsOnWhereNothingWasBrought() {
        try (CallbackThread idle = new CallbackThread("idle")) {
            await().atMost(Duration.ofSeconds(25)).until(() -> named("idle").getThreadState() == Thread.State.WAITING);
            long sleeps = named("idle").getWaitedCount();
            for (int i = 0; i < 3; i++) {
                idle.wake();
                await().atMost(Duration.ofSeconds(25))
                        .until(() -> named("idle").getThreadState() == Thread.State.WAITING);
            }
            assertThat(named("idle").getWaitedCount()).isEqualTo(sleeps);
        }
    }

    private static ThreadInfo named(String name) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return Stream.of(threads.getThreadInfo(threads.getAllThreadIds()))
                .filter(thread -> thread != null && thread.getThreadName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aFailingCallbackDoesNotBlockTheNext() throws Exception {
        CountDownLatch left = new CountDownLatch(1);
        callbacks.execute(() -> {
            throw new AssertionError("the application's mistake");
        });
        callbacks.execute(left::countDown);
        assertThat(left.await(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aGroupRunsInOrderDespiteAFailureAndCountsWithAllItsCallbacks() {
        var blocked = new CompletableFuture<Boolean>();
        List<Integer> ran = Collections.synchronizedList(new ArrayList<>());
        List<Runnable> group = new ArrayList<>(List.of(blocked::join, () -> {
            throw new AssertionError("the application's mistake");
        }));
        List<Integer> numbers = IntStream.range(0, COUNT).boxed().toList();
        numbers.forEach(number -> group.add(() -> ran.add(number)));

        callbacks.executeAll(group);
        assertThat(callbacks.isFull()).isTrue();
        blocked.complete(true);

        await().atMost(30, TimeUnit.SECONDS).until(() -> !callbacks.isFull());
        assertThat(ran).isEqualTo(numbers);
    }

    @Test
    void anInterruptIsNotMeantForTheNextOne() throws Exception {
        CompletableFuture<Boolean> isInterrupted = new CompletableFuture<>();
        callbacks.execute(() -> Thread.currentThread().interrupt());
        callbacks.execute(() -> isInterrupted.complete(Thread.currentThread().isInterrupted()));
        assertThat(isInterrupted.get(30, TimeUnit.SECONDS)).isFalse();
    }

    @Test
    void closingRunsQueuedTasksAndLaterOnesRunOnTheCallersThread() {
        AtomicInteger ran = new AtomicInteger();
        for (int i = 0; i < COUNT; i++) {
            callbacks.execute(ran::incrementAndGet);
        }
        callbacks.close();
        assertThat(ran).hasValue(COUNT);
        callbacks.execute(ran::incrementAndGet);
        assertThat(ran).hasValue(COUNT + 1);
    }

    @Test
    void aThreadThatRunsOneItselfStaysInterrupted() {
        callbacks.close();
        Thread.currentThread().interrupt();
        callbacks.execute(() -> {});
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void aCallbackMayCloseIt() throws Exception {
        CompletableFuture<Long> waits = new CompletableFuture<>();
        callbacks.execute(() -> {
            long before = named("callbacks").getWaitedCount();
            callbacks.close();
            waits.complete(named("callbacks").getWaitedCount() - before);
        });
        assertThat(waits.get(30, TimeUnit.SECONDS)).as("waits for itself").isZero();
    }
}

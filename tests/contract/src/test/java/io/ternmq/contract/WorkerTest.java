package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ternmq.AllocationStrategies;
import io.ternmq.BatchSize;
import io.ternmq.ConsumerBuilder;
import io.ternmq.DeadLetter;
import io.ternmq.Filter;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.ReceivedMessage;
import io.ternmq.Retry;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A worker's threads and batches, which are the same on every engine. */
@Tag("slow")
class WorkerTest {

    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer();

    private static final Duration NEVER = Duration.ofHours(1);
    private static final Retry AT_ONCE = Retry.every(Duration.ofMillis(1));
    private static final AtomicInteger NAMES = new AtomicInteger();

    /** Of the test's topic and its group. */
    private final String name = "worker-" + NAMES.incrementAndGet();

    enum Setup {
        MEMORY,
        SERVER,
        POSTGRESQL
    }

    enum Mode {
        LEASES,
        ALLOCATED,
        BROADCAST
    }

    @Test
    void handlersRunOnVirtualThreadsUnlessTheyAskForOthers() {
        try (TernMQ mq = open(Setup.MEMORY)) {
            var usual = new CompletableFuture<Thread>();
            var platform = new CompletableFuture<Thread>();
            mq.send(Message.to(name).body("m"));
            mq.consumer("usual")
                    .on(name, _ -> usual.complete(Thread.currentThread()))
                    .start();
            mq.consumer("platform")
                    .platformThreads()
                    .on(name, _ -> platform.complete(Thread.currentThread()))
                    .start();

            assertThat(usual.join().isVirtual()).isTrue();
            assertThat(platform.join().isVirtual()).isFalse();
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> mq.consumer(name).concurrency(100_000).concurrency(100_001))
                    .withMessage("concurrency: 100001 (expected: 1 to 100000)");
        }
    }

    @ParameterizedTest
    @EnumSource
    void thousandsOfHandlersRunAtOnce(Setup setup) {
        try (TernMQ mq = open(setup)) {
            var running = new CountDownLatch(2_000);
            mq.send(Collections.nCopies(2_000, Message.to(name).body("m")));
            mq.consumer(name)
                    .concurrency(2_000)
                    .on(name, _ -> {
                        running.countDown();
                        running.await();
                    })
                    .start();

            await().until(() -> running.getCount() == 0);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aBatchThatAFairKeysLimitKeepsSmallDoesNotWait(Setup setup) {
        try (TernMQ mq = open(setup)) {
            mq.admin().configureGroup(name, group -> group.fairBy("tenant").concurrencyPerKey(2));
            mq.send(Collections.nCopies(6, Message.to(name).property("tenant", "acme")));
            var count = new AtomicInteger();

            mq.consumer(name)
                    .onBatch(
                            name,
                            Filter.all(),
                            BatchSize.upTo(5).atLeast(5, NEVER),
                            batch -> count.addAndGet(batch.size()))
                    .start();

            await().until(() -> count.get() == 6);
        }
    }

    @Tag("soak")
    @ParameterizedTest
    @EnumSource
    void manyLeasesAreRenewedWhileHandlersOccupyEveryProcessor(Setup setup) {
        int waitingCount = 20_000;
        int count = waitingCount + Runtime.getRuntime().availableProcessors();
        var calls = new AtomicInteger();
        var allStarted = new CountDownLatch(count);
        var computed = new CountDownLatch(count - waitingCount);
        try (TernMQ mq = open(setup)) {
            mq.admin().putTopic(name, 8);
            for (int sent = 0; sent < count; sent += 500) {
                mq.send(Collections.nCopies(
                        Math.min(500, count - sent), Message.to(name).body("m")));
            }
            mq.consumer(name)
                    .concurrency(2 * count)
                    .invisible(Duration.ofSeconds(10))
                    .on(name, _ -> {
                        int number = calls.incrementAndGet();
                        allStarted.countDown();
                        allStarted.await();
                        if (number > waitingCount) {
                            long endNs =
                                    System.nanoTime() + Duration.ofSeconds(30).toNanos();
                            while (System.nanoTime() - endNs < 0) {
                                Thread.onSpinWait();
                            }
                            computed.countDown();
                        }
                        computed.await();
                    })
                    .start();

            await().until(() ->
                    computed.getCount() == 0 && mq.admin().lag(name, name).messages() == 0);
            assertThat(calls).hasValue(count);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "MEMORY, LEASES, consumer",
        "MEMORY, LEASES, exception",
        "MEMORY, LEASES, group",
        "MEMORY, LEASES, interrupt",
        "SERVER, ALLOCATED, interrupt",
        "SERVER, LEASES, group",
        "POSTGRESQL, LEASES, group",
        "SERVER, ALLOCATED, consumer",
        "SERVER, BROADCAST, consumer"
    })
    void onlyTheGuiltyOfABatchAreGivenUpAndKeysStayInOrder(Setup setup, Mode mode, String limit) {
        try (TernMQ mq = open(setup)) {
            sendNumbers(mq, 60);
            if (limit.equals("group")) {
                mq.admin().configureGroup(name, group -> group.attempts(2));
            }
            List<Integer> stored = new CopyOnWriteArrayList<>();
            consumer(mq, mode)
                    .retry(
                            switch (limit) {
                                case "consumer", "interrupt" -> AT_ONCE.attempts(2);
                                case "exception" -> AT_ONCE.deadLetterOn(IOException.class);
                                default -> AT_ONCE;
                            })
                    .onBatch(name, Filter.all(), 20, batch -> {
                        for (ReceivedMessage each : batch) {
                            if (number(each) % 7 == 0) {
                                if (limit.equals("interrupt")) {
                                    Thread.currentThread().interrupt();
                                }
                                throw new IOException("cannot store " + each.text() + '.');
                            }
                        }
                        batch.forEach(each -> stored.add(number(each)));
                    })
                    .start();

            int deadCount = mode == Mode.BROADCAST ? 0 : 9;
            await().until(() -> stored.size() + Math.max(9, deadLetters(mq).size()) >= 60
                    && deadLetters(mq).size() >= deadCount);
            assertThat(stored).hasSize(51).doesNotHaveDuplicates();
            assertThat(deadLetters(mq))
                    .hasSize(deadCount)
                    .allSatisfy(dead -> assertThat(dead.failure().orElseThrow())
                            .contains("cannot store " + dead.message().text() + '.'));
            for (int key : List.of(1, 2, 3)) {
                assertThat(stored.stream().filter(number -> number % 4 == key)).isSorted();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void anOutageCostsAtMostOneMoreCallForEachMessage(Setup setup) {
        try (TernMQ mq = open(setup)) {
            sendNumbers(mq, 40);
            mq.admin().configureGroup(name, group -> group.attempts(3));
            Map<Integer, Integer> calls = new ConcurrentHashMap<>();
            mq.consumer(name)
                    .retry(AT_ONCE)
                    .onBatch(name, Filter.all(), 40, batch -> {
                        batch.forEach(each -> calls.merge(number(each), 1, Integer::sum));
                        throw new IOException("the database is down");
                    })
                    .start();

            await().until(() -> deadLetters(mq).size() == 40);
            assertThat(calls.values()).allMatch(count -> count == 3 || count == 4);
        }
    }

    @ParameterizedTest
    @CsvSource({"MEMORY, LEASES", "SERVER, LEASES", "POSTGRESQL, LEASES", "SERVER, ALLOCATED", "MEMORY, BROADCAST"})
    void aBatchWaitsForItsLeastSize(Setup setup, Mode mode) {
        try (TernMQ mq = open(setup)) {
            mq.admin().putTopic(name, 1);
            List<Integer> sizes = new CopyOnWriteArrayList<>();
            consumer(mq, mode)
                    .concurrency(1)
                    .onBatch(
                            name,
                            Filter.all(),
                            BatchSize.upTo(1_000).atLeast(1_000, NEVER),
                            batch -> sizes.add(batch.size()))
                    .start();
            for (int i = 0; i < 10; i++) {
                mq.send(Collections.nCopies(200, Message.to(name).body("m")));
            }

            await().untilAsserted(() -> assertThat(sizes).containsExactly(1_000, 1_000));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LEASES", "BROADCAST"})
    void aSmallBatchStartsAfterItsLongestWait(Mode mode) {
        try (TernMQ mq = open(Setup.MEMORY)) {
            sendNumbers(mq, 7);
            Set<Integer> handled = ConcurrentHashMap.newKeySet();
            consumer(mq, mode)
                    .onBatch(
                            name,
                            Filter.all(),
                            BatchSize.upTo(5).atLeast(5, Duration.ofMillis(20)),
                            batch -> batch.forEach(each -> handled.add(number(each))))
                    .start();

            await().until(() -> handled.size() == 7);
        }
    }

    @Test
    void closingReleasesABatchThatIsNotFilled() {
        try (TernMQ mq = open(Setup.MEMORY)) {
            mq.send(Collections.nCopies(3, Message.to(name).body("m")));
            var first = new CompletableFuture<Integer>();
            Subscription filling = mq.consumer(name)
                    .onBatch(
                            name,
                            Filter.all(),
                            BatchSize.upTo(2).atLeast(2, NEVER),
                            batch -> first.complete(batch.size()))
                    .start();
            assertThat(first.join()).isEqualTo(2);
            filling.close();

            var attempt = new CompletableFuture<Integer>();
            mq.consumer(name)
                    .on(name, message -> attempt.complete(message.attempt()))
                    .start();
            assertThat(attempt.join()).isEqualTo(1);
        }
    }

    @Test
    void batchesThatCannotFillAreRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> BatchSize.upTo(10).atLeast(11, NEVER))
                .withMessageStartingWith("countMin: 11");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> BatchSize.upTo(10).atLeast(5, Duration.ZERO))
                .withMessageStartingWith("waitMax: PT0S");
        try (TernMQ mq = open(Setup.MEMORY)) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> mq.consumer(name)
                            .ordered()
                            .onBatch(name, Filter.all(), BatchSize.upTo(2).atLeast(2, NEVER), _ -> {})
                            .start())
                    .withMessageStartingWith("ordered() cannot be combined");
        }
    }

    /** Three quarters of them have one of three ordering keys. */
    private void sendNumbers(TernMQ mq, int count) {
        mq.admin().putTopic(name, 1);
        mq.send(IntStream.range(0, count)
                .mapToObj(number -> {
                    Message message = Message.to(name).body(Integer.toString(number));
                    return number % 4 == 0 ? message : message.orderingGroup("key" + number % 4);
                })
                .toList());
    }

    private static int number(ReceivedMessage message) {
        return Integer.parseInt(message.text());
    }

    private List<DeadLetter> deadLetters(TernMQ mq) {
        return mq.admin().deadLetters(name).browse(MessageSelection.ALL).toList();
    }

    private ConsumerBuilder consumer(TernMQ mq, Mode mode) {
        ConsumerBuilder consumer = mq.consumer(name).startAt(StartAt.EARLIEST);
        return switch (mode) {
            case LEASES -> consumer;
            case ALLOCATED -> consumer.allocate(AllocationStrategies.average());
            case BROADCAST -> consumer.broadcast();
        };
    }

    private static ConditionFactory await() {
        return Awaitility.await().pollDelay(Duration.ZERO).atMost(Duration.ofSeconds(100));
    }

    private static TernMQ open(Setup setup) {
        return PatientSends.of((switch (setup) {
                    case MEMORY -> TernMQ.at("mem:");
                    case SERVER -> SERVER.queue();
                    case POSTGRESQL ->
                        TernMQ.at(DatabaseServer.shared(DatabaseKind.POSTGRESQL).url())
                                .set("prefix", "worker_");
                })
                .open());
    }
}

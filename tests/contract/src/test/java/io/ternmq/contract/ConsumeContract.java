package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.ClosedException;
import io.ternmq.ConsumerBuilder;
import io.ternmq.Filter;
import io.ternmq.Lag;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.MessageHandler;
import io.ternmq.Partition;
import io.ternmq.PartlyHandledException;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.Retry;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * The API's guarantees for the less common consumer settings, on every engine. Each test has its own topics and groups.
 */
abstract class ConsumeContract {
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Duration LONG = Duration.ofSeconds(25);
    private static final String INSTANCE = "till-7";

    @TempDir
    Path folder;

    private final ExecutorService threads =
            Executors.newCachedThreadPool(task -> new Thread(task, "of-the-application"));
    TernMQ mq;
    String topic = "";
    String group = "";

    /** Returns a builder for the instance under test. */
    abstract TernMQBuilder queue();

    @BeforeEach
    void open(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
        group = "g-" + topic;
        mq = PatientSends.of(queue().instance(INSTANCE).open());
    }

    @AfterEach
    void close() {
        if (mq != null) { // null if the database is not installed
            mq.close();
        }
        threads.shutdownNow();
    }

    @Test
    void handlersRunOnTheExecutorThatIsGiven() {
        Set<String> names = ConcurrentHashMap.newKeySet();
        try (Subscription member = mq.consumer(group)
                .on(topic, message -> names.add(Thread.currentThread().getName()))
                .executor(threads)
                .start()) {
            mq.send(Message.to(topic).body("x"));
            await().untilAsserted(() -> assertThat(names).containsExactly("of-the-application"));
            assertThat(member.group()).isEqualTo(group);
        }
        assertThat(threads.isShutdown()).isFalse();
    }

    @Test
    void anInterruptFailsOnlyTheMessageThatWasHandled() {
        interruptFailsOneOnly(handler -> mq.consumer(group).on(topic, handler));
    }

    @Test
    void anInterruptFailsOnlyOneMessageOfABroadcastMember() {
        interruptFailsOneOnly(
                handler -> mq.consumer(group).on(topic, handler).broadcast().startAt(StartAt.EARLIEST));
    }

    private void interruptFailsOneOnly(Function<MessageHandler, ConsumerBuilder> consumer) {
        mq.admin().putTopic(topic, 1);
        String[] texts = IntStream.range(0, 20).mapToObj(i -> "m" + i).toArray(String[]::new);
        sent(texts);
        List<String> handled = new CopyOnWriteArrayList<>();
        List<String> failed = new CopyOnWriteArrayList<>();
        consumer.apply(message -> {
                    if (message.text().equals("m3")) {
                        Thread.currentThread().interrupt(); // as a watchdog for hung handlers would
                    }
                    try {
                        works(Duration.ofMillis(1));
                        handled.add(message.text());
                    } catch (InterruptedException e) {
                        failed.add(message.text());
                        throw e;
                    }
                })
                .concurrency(1)
                .start();
        await().untilAsserted(() -> assertThat(handled.size() + failed.size()).isEqualTo(texts.length));
        assertThat(failed).containsExactly("m3");
    }

    @Test
    void anExecutorThatIsShutDownFailsNothingThatWasNotBegun() throws InterruptedException {
        String[] texts = IntStream.range(0, 50).mapToObj(i -> "m" + i).toArray(String[]::new);
        sent(texts);
        ExecutorService shared = Executors.newFixedThreadPool(2);
        Set<String> begun = ConcurrentHashMap.newKeySet();
        Subscription member = mq.consumer(group)
                .on(topic, message -> {
                    begun.add(message.text());
                    new CountDownLatch(1).await();
                })
                .executor(shared)
                .start();
        await().until(() -> begun.size() == 2);
        shared.shutdownNow();
        assertThat(shared.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
        assertThat(member.close(LONG)).isTrue();
        assertThat(begun).hasSize(2);
        Set<String> handled = ConcurrentHashMap.newKeySet();
        mq.consumer(group).on(topic, message -> handled.add(message.text())).start();
        await().untilAsserted(() -> assertThat(handled).hasSize(texts.length - 2));
    }

    @Test
    void aTopicWithSlowHandlersLeavesThreadsToOthersThatShareThem() {
        String urgent = topic + "-urgent";
        sent(IntStream.range(0, 200).mapToObj(i -> "m" + i).toArray(String[]::new));
        AtomicInteger slow = new AtomicInteger();
        CountDownLatch urgentSent = new CountDownLatch(1);
        CompletableFuture<Integer> before = new CompletableFuture<>();
        ExecutorService shared = Executors.newFixedThreadPool(2);
        mq.consumer(group)
                .on(topic, message -> {
                    works(Duration.ofMillis(50));
                    if (slow.incrementAndGet() > 1) {
                        urgentSent.await(); // however long the disk takes
                    }
                })
                .on(urgent, message -> before.complete(slow.get()))
                .executor(shared)
                .start();
        await().until(() -> slow.get() > 0);
        mq.send(Message.to(urgent).body("now"));
        urgentSent.countDown();
        assertThat(before)
                .succeedsWithin(LONG)
                .satisfies(count -> assertThat(count).isLessThan(100));
        shared.shutdownNow();
    }

    @Test
    void aBroadcastMemberHandlesNoMoreAtATimeThanItSaid() {
        mq.admin().putTopic(topic, 4);
        handlesTwoAtATime(
                handler -> mq.consumer(group).on(topic, handler).broadcast().startAt(StartAt.EARLIEST));
    }

    @Test
    void aMemberHandlesNoMoreAtATimeThanItSaid() {
        handlesTwoAtATime(handler -> mq.consumer(group).on(topic, handler));
    }

    private void handlesTwoAtATime(Function<MessageHandler, ConsumerBuilder> consumer) {
        AtomicInteger running = new AtomicInteger();
        AtomicInteger handled = new AtomicInteger();
        CountDownLatch mayEnd = new CountDownLatch(1);
        for (int i = 0; i < 16; i++) {
            mq.send(Message.to(topic).body("m" + i));
        }
        consumer.apply(message -> {
                    running.incrementAndGet();
                    mayEnd.await();
                    handled.incrementAndGet();
                })
                .concurrency(2)
                .executor(threads)
                .start();
        await().until(() -> running.get() == 2);
        await().during(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(running).hasValue(2));
        mayEnd.countDown();
        await().untilAsserted(() -> assertThat(handled).hasValue(16));
    }

    @Test
    void aBatchWhoseHandlerFailsComesAgainAsAWhole() {
        List<String> failed = new CopyOnWriteArrayList<>();
        List<String> handled = new CopyOnWriteArrayList<>();
        mq.admin().putTopic(topic, 1);
        sent("m0", "m1", "m2");
        mq.consumer(group)
                .onBatch(topic, Filter.all(), 8, messages -> {
                    boolean isFirst = messages.get(0).attempt() == 1;
                    messages.forEach(message -> (isFirst ? failed : handled).add(message.text()));
                    if (isFirst) {
                        throw new IllegalStateException("not yet");
                    }
                })
                .retry(Retry.every(Duration.ofMillis(50)))
                .start();
        await().untilAsserted(() -> assertThat(handled).containsExactlyInAnyOrder("m0", "m1", "m2"));
        assertThat(failed).containsExactlyInAnyOrder("m0", "m1", "m2");
    }

    @Test
    void onlyThoseOfABatchComeAgainThatTheHandlerNames() {
        List<String> handled = new CopyOnWriteArrayList<>();
        mq.admin().putTopic(topic, 1);
        sent("good", "bad");
        mq.consumer(group)
                .onBatch(topic, Filter.all(), 8, messages -> {
                    messages.forEach(message -> handled.add(message.text() + message.attempt()));
                    Map<String, Throwable> failures = messages.stream()
                            .filter(message -> message.text().equals("bad") && message.attempt() == 1)
                            .collect(Collectors.toMap(ReceivedMessage::id, message -> new IllegalStateException()));
                    if (!failures.isEmpty()) {
                        throw new PartlyHandledException(failures);
                    }
                })
                .retry(Retry.every(Duration.ofMillis(50)))
                .start();
        await().untilAsserted(() -> assertThat(handled).contains("bad2"));
        assertThat(handled).containsExactlyInAnyOrder("good1", "bad1", "bad2");
    }

    @Test
    void nonRetryableFailureIsDeadLetteredImmediately() {
        List<Integer> attempts = new CopyOnWriteArrayList<>();
        mq.consumer(group)
                .on(topic, message -> {
                    attempts.add(message.attempt());
                    throw new FileNotFoundException("for ever");
                })
                .retry(Retry.every(Duration.ofMillis(50)).deadLetterOn(IOException.class))
                .start();
        sent("poison");
        await().untilAsserted(() ->
                assertThat(mq.admin().topic(mq.admin().deadLetterTopic(group))).isPresent());
        try (Reader dead = mq.reader(mq.admin().deadLetterTopic(group)).open()) {
            assertThat(texts(dead)).containsExactly("poison");
        }
        assertThat(attempts).containsExactly(1);
    }

    @Test
    void aReaderGoesOnWhereItsFileSays() {
        mq.admin().putTopicWithTotal(topic, 1, Map.of());
        sent("m0", "m1");
        Path offsets = folder.resolve("offsets");
        try (Reader reader = mq.reader(topic).offsetsIn(offsets).open()) {
            assertThat(reader.read(1, LONG)).hasSize(1);
            reader.commit();
        }
        try (Reader reader = mq.reader(topic).offsetsIn(offsets).open()) {
            assertThat(texts(reader)).containsExactly("m1");
        }
    }

    @Test
    void closeReturnsWhetherHandlersHaveFinished() throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch mayEnd = new CountDownLatch(1);
        Subscription member = mq.consumer(group)
                .on(topic, message -> {
                    begun.countDown();
                    mayEnd.await();
                })
                .closeTimeout(Duration.ofMillis(100))
                .start();
        mq.send(Message.to(topic).body("x"));
        begun.await();
        assertThat(member.close(Duration.ofMillis(100))).isFalse();
        assertThat(CompletableFuture.runAsync(member::close)).succeedsWithin(LONG);
        mayEnd.countDown();
        assertThat(member.close(LONG)).isTrue();
    }

    @Test
    void aHandlerThatClosesItsConsumerDoesNotWaitForItself() {
        CompletableFuture<Subscription> member = new CompletableFuture<>();
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        member.complete(mq.consumer(group)
                .on(topic, message -> ended.complete(member.join().close(Duration.ofMinutes(1))))
                .start());
        mq.send(Message.to(topic).body("last"));
        assertThat(ended).succeedsWithin(LONG).isEqualTo(false);
        assertThat(member.join().close(LONG)).isTrue();
        await().untilAsserted(() -> assertThat(mq.admin().lag(group, topic)).isEqualTo(Lag.NONE));
    }

    @Test
    void aHandlerThatClosesTheQueueDoesNotWaitForItselfAndCanFinishItsWork() {
        CompletableFuture<Boolean> finished = new CompletableFuture<>();
        mq.consumer(group)
                .on(topic, message -> {
                    mq.close();
                    mq.send(Message.to(topic).body("result"));
                    finished.complete(true);
                })
                .start();
        mq.send(Message.to(topic).body("last"));
        assertThat(finished).succeedsWithin(LONG);
        mq.close();
    }

    @Test
    void aReceiverNeedNotHoldAThread() {
        try (Receiver receiver = mq.receiver(group, topic).open()) {
            CompletableFuture<List<Lease>> taking = receiver.receiveAsync(4, LEASE, Duration.ofMinutes(1));
            assertThat(taking).isNotDone();
            mq.send(Message.to(topic).body("x"));
            assertThat(taking).succeedsWithin(LONG);
            assertThat(taking.join())
                    .extracting(lease -> lease.message().text())
                    .containsExactly("x");
            taking.join().get(0).ack();
            assertThat(receiver.receiveAsync(4, LEASE, Duration.ZERO)).succeedsWithin(LONG);
            assertThat(receiver.receiveAsync(0, LEASE, Duration.ZERO))
                    .failsWithin(LONG)
                    .withThrowableThat()
                    .withCauseInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void receiverGetsOnlyMessagesThatMatchItsFilter() {
        mq.send(Message.to(topic).tag("a").body("not this"));
        mq.send(Message.to(topic).tag("b").body("this"));
        try (Receiver receiver =
                mq.receiver(group, topic).filter(Filter.tags("b")).open()) {
            List<Lease> leases = receiver.receive(4, LEASE);
            assertThat(leases).extracting(lease -> lease.message().text()).containsExactly("this");
            leases.get(0).ack();
        }
        assertThatThrownBy(() -> mq.receiver(group, topic).lane(""))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("lane");
    }

    @Test
    void leaseConsumerIsNotifiedOfMembersAndHasNoPartitions() {
        List<List<String>> told = new CopyOnWriteArrayList<>();
        List<Partition> assigned = new CopyOnWriteArrayList<>();
        mq.consumer(group)
                .on(topic, message -> {})
                .membership((members, partitions) -> {
                    told.add(members);
                    assigned.addAll(partitions);
                })
                .start();
        await().until(() -> !told.isEmpty());
        assertThat(told.get(0)).singleElement().asString().startsWith(INSTANCE);
        assertThat(assigned).isEmpty();
    }

    @Test
    void aBroadcastMemberReportsItsOwnLag() {
        mq.admin().putTopic(topic, 2);
        for (int i = 0; i < 5; i++) {
            mq.send(Message.to(topic).body("old"));
        }
        List<String> received = new CopyOnWriteArrayList<>();
        Subscription member = mq.consumer(group)
                .on(topic, message -> received.add(message.text()))
                .broadcast()
                .start();
        assertThat(member.lag()).isEqualTo(Lag.NONE);
        member.pause();
        for (int i = 0; i < 3; i++) {
            mq.send(Message.to(topic).body("new"));
        }
        assertThat(member.lag().messages()).isEqualTo(3);
        member.resume();
        await().untilAsserted(() -> assertThat(received).hasSize(3).containsOnly("new"));
        await().untilAsserted(() -> assertThat(member.lag()).isEqualTo(Lag.NONE));
    }

    @Test
    void aBroadcastMemberGetsWhatIsSentToATopicThatIsMadeAfterItsStart() {
        List<String> received = new CopyOnWriteArrayList<>();
        mq.consumer(group)
                .on(topic, message -> received.add(message.text()))
                .broadcast()
                .start();
        sent("m0", "m1", "m2");
        await().untilAsserted(() -> assertThat(received).containsExactlyInAnyOrder("m0", "m1", "m2"));
    }

    @Test
    void aReaderOfTheLatestReadsATopicThatIsMadeLaterAsAWhole() {
        try (Reader reader = mq.reader(topic).startAt(StartAt.LATEST).open()) {
            mq.admin().putTopicWithTotal(topic, 1, Map.of());
            sent("m0", "m1");
            await().untilAsserted(() -> assertThat(texts(reader)).containsExactly("m0", "m1"));
        }
    }

    @Test
    void aReaderWaitsForATopicThatDoesNotExist() {
        try (Reader reader = mq.reader(topic).open()) {
            CompletableFuture<Void> sending = CompletableFuture.runAsync(
                    () -> sent("m0"), CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS));
            assertThat(texts(reader)).containsExactly("m0");
            sending.join();
        }
    }

    @Test
    void groupStartedAtLatestReceivesMessagesSentWhileItIsOffline() {
        mq.admin().putTopic(topic, 1);
        sent("old");
        assertResumesFromItsFirstStart();
    }

    @Test
    void groupStartedAtLatestBeforeItsTopicSkipsNothing() {
        assertResumesFromItsFirstStart();
    }

    private void assertResumesFromItsFirstStart() {
        Path offsets = folder.resolve("offsets");
        mq.reader(topic).group(group).startAt(StartAt.LATEST).open().close();
        broadcasting(offsets, message -> {}).close();
        mq.admin().putTopic(topic, 1);
        sent("m0", "m1");
        try (Reader reader =
                mq.reader(topic).group(group).startAt(StartAt.LATEST).open()) {
            assertThat(texts(reader)).containsExactlyInAnyOrder("m0", "m1"); // each shard has a partition
        }
        List<String> received = new CopyOnWriteArrayList<>();
        broadcasting(offsets, message -> received.add(message.text()));
        await().untilAsserted(() -> assertThat(received).containsExactlyInAnyOrder("m0", "m1"));
    }

    @Test
    void readersOfSeveralTopicsMayShareAFile() {
        String other = topic + "-2";
        sent("m0");
        mq.send(Message.to(other).body("n0"));
        Path offsets = folder.resolve("offsets");
        try (Reader one = mq.reader(topic).offsetsIn(offsets).open();
                Reader two = mq.reader(other).offsetsIn(offsets).open()) {
            assertThat(texts(one)).containsExactly("m0");
            assertThat(texts(two)).containsExactly("n0");
            one.commit();
            two.commit();
        }
        sent("m1");
        try (Reader reader = mq.reader(topic).offsetsIn(offsets).open()) {
            assertThat(texts(reader)).containsExactly("m1");
        }
    }

    @Test
    void aTopicThatIsMadeAnewIsReadFromItsBeginning() {
        mq.admin().putTopic(topic, 1);
        sent("old", "old", "old");
        Path offsets = folder.resolve("offsets");
        try (Reader reader = mq.reader(topic).offsetsIn(offsets).open()) {
            assertThat(texts(reader)).hasSize(3);
            reader.commit();
        }
        mq.admin().deleteTopic(topic);
        mq.admin().putTopic(topic, 1);
        sent("new");
        List<String> received = new CopyOnWriteArrayList<>();
        broadcasting(offsets, message -> received.add(message.text()));
        await().untilAsserted(() -> assertThat(received).containsExactly("new"));
    }

    @Test
    void aRunningConsumerReadsARecreatedTopicFromItsBeginning() {
        mq.admin().putTopicWithTotal(topic, 1, Map.of());
        List<String> received = new CopyOnWriteArrayList<>();
        Subscription consumer = broadcasting(folder.resolve("offsets"), message -> received.add(message.text()));
        sent("old", "old");
        await().until(() -> received.size() == 2);

        consumer.pause();
        mq.admin().deleteTopic(topic);
        mq.admin().putTopicWithTotal(topic, 1, Map.of());
        sent("a", "b", "c");
        consumer.resume();

        await().untilAsserted(() -> assertThat(received).containsExactly("old", "old", "a", "b", "c"));
    }

    private Subscription broadcasting(Path offsets, MessageHandler handler) {
        return mq.consumer(group)
                .on(topic, handler)
                .concurrency(1)
                .broadcast()
                .offsetsIn(offsets)
                .startAt(StartAt.LATEST)
                .start();
    }

    @Test
    void aTimeInTheMiddleIsWhereReadingGoesOn() {
        mq.admin().putTopicWithTotal(topic, 1, Map.of());
        sent("m0", "m1", "m2");
        Instant between = Instant.now().plusMillis(5);
        await().until(() -> Instant.now().isAfter(between.plusMillis(5)));
        sent("m3", "m4");

        try (Reader reader = mq.reader(topic).startAt(between).open()) {
            assertThat(texts(reader)).containsExactly("m3", "m4");
            reader.seekToBeginning();
            assertThat(texts(reader)).hasSize(5);
            reader.seek(between);
            assertThat(texts(reader)).containsExactly("m3", "m4");
        }
    }

    @Test
    void aGroupGoesToATimeInTheMiddle() {
        mq.admin().putTopic(topic, 1);
        sent("m0", "m1", "m2");
        Instant between = Instant.now().plusMillis(5);
        await().until(() -> Instant.now().isAfter(between.plusMillis(5)));
        sent("m3", "m4");
        List<String> received = new CopyOnWriteArrayList<>();
        try (Subscription member = mq.consumer(group)
                .on(topic, message -> received.add(message.text()))
                .start()) {
            await().untilAsserted(() -> assertThat(received).hasSize(5));
            await().untilAsserted(() -> assertThat(member.lag()).isEqualTo(Lag.NONE));
        }
        mq.admin().reset(group, topic, between);
        received.clear();
        mq.consumer(group).on(topic, message -> received.add(message.text())).start();
        await().untilAsserted(() -> assertThat(received).containsExactlyInAnyOrder("m3", "m4"));
        await().during(Duration.ofMillis(300))
                .untilAsserted(() -> assertThat(received).hasSize(2));
    }

    /** Simulates a slow handler. */
    private static void works(Duration time) throws InterruptedException {
        assertThat(new CountDownLatch(1).await(time.toMillis(), TimeUnit.MILLISECONDS))
                .isFalse();
    }

    private void sent(String... texts) {
        for (String text : texts) {
            mq.send(Message.to(topic).body(text));
        }
    }

    private static List<String> texts(Reader reader) {
        List<String> texts = new ArrayList<>();
        for (ReceivedMessage message : reader.read(100, LONG)) {
            texts.add(message.text());
        }
        return texts;
    }

    @Test
    void closingTheQueueClosesItsReceivers() {
        mq.admin().putTopic(topic, 1);
        Receiver receiver = mq.receiver(group, topic).open();
        Reader reader = mq.reader(topic).open();
        CompletableFuture<List<Lease>> taking = receiver.receiveAsync(1, LEASE, Duration.ofMinutes(1));
        mq.close();
        assertThat(taking).succeedsWithin(LONG);
        assertThat(taking.join()).isEmpty();
        assertThatThrownBy(() -> receiver.receive(1, LEASE, Duration.ZERO)).isInstanceOf(ClosedException.class);
        assertThatThrownBy(() -> reader.read(1, Duration.ZERO)).isInstanceOf(ClosedException.class);
    }

    @Test
    void callsOnAClosedQueueReportThatItIsClosed() {
        sent("x");
        mq.consumer(group).on(topic, message -> {}).start();
        mq.close();
        assertThatThrownBy(() -> mq.consumer(group).on(topic, message -> {}).start())
                .isInstanceOf(ClosedException.class);
        assertThatThrownBy(() -> mq.receiver(group, topic).open().receive(1, LEASE))
                .isInstanceOf(ClosedException.class);
        assertThatThrownBy(() -> mq.reader(topic).open().read(1, LONG)).isInstanceOf(ClosedException.class);
    }

    @Test
    void aDeadLetterHasTheReasonOfItsFailure() {
        List<ReceivedMessage> dead = new CopyOnWriteArrayList<>();
        mq.consumer(group)
                .retry(Retry.every(Duration.ofSeconds(1)).attempts(1))
                .on(topic, message -> {
                    throw new IllegalStateException("card declined");
                })
                .start();
        mq.send(Message.to(topic).body("bad"));
        mq.consumer("dead-" + group)
                .on(mq.admin().deadLetterTopic(group), dead::add)
                .start();
        await().atMost(Duration.ofMinutes(1)).until(() -> !dead.isEmpty());
        assertThat(dead.get(0).properties().get("FAILURE")).contains("card declined");
    }

    @Test
    void messagesThatAreDoneAfterAPendingRetryAreNoLag() {
        List<String> seen = new CopyOnWriteArrayList<>();
        mq.admin().putTopic(topic + "-1", 1);
        mq.consumer(group)
                .retry(Retry.every(Duration.ofMinutes(10)))
                .on(topic + "-1", message -> {
                    seen.add(message.text());
                    if (message.text().equals("bad")) {
                        throw new IllegalStateException("card declined");
                    }
                })
                .start();
        mq.send(Message.to(topic + "-1").body("bad"));
        mq.send(Collections.nCopies(20, Message.to(topic + "-1").body("good")));
        await().atMost(Duration.ofMinutes(1)).until(() -> seen.size() == 21);
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(mq.admin().lag(group, topic + "-1").messages())
                                .isLessThanOrEqualTo(1));
    }
}

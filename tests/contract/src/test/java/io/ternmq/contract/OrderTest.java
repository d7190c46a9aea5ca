package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.AllocationStrategies;
import io.ternmq.BlockedKey;
import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.PartlyHandledException;
import io.ternmq.Producer;
import io.ternmq.QueueSelectors;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.Retry;
import io.ternmq.RetryLaterException;
import io.ternmq.Schedule;
import io.ternmq.SendReceipt;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.protocol.partition.Fences;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * On every engine, a consumer handles an ordering key's messages in the order of their sends, and no message is
 * acknowledged unless a handler finished it.
 */
@Tag("slow")
class OrderTest {
    private static final int KEYS = 12;
    private static final Duration PATIENCE = Duration.ofSeconds(25);

    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer();

    @RegisterExtension
    static final RemoteServer SHARDED = RemoteServer.withShards(2);

    enum Setup {
        MEMORY,

        SERVER,
        SHARDED,
        POSTGRESQL,

        MARIADB
    }

    private TernMQ open(Setup setup) {
        TernMQBuilder queue = switch (setup) {
            case MEMORY -> TernMQ.at("mem:");

            case SERVER -> SERVER.queue();
            case SHARDED -> SHARDED.queue();
            case POSTGRESQL, MARIADB -> DatabaseQueue.of(DatabaseKind.valueOf(setup.name()), "order_");
        };
        return PatientSends.of(
                queue.transactions("shop", prepared -> Decision.UNKNOWN).open());
    }

    @ParameterizedTest
    @EnumSource
    void byDefaultAKeysMessagesAreHandledInOrderAlsoAfterFailures(Setup setup) {
        try (TernMQ mq = open(setup)) {
            // Sends that do not wait are stored as batches and deltas, which hide the keys behind other messages.
            List<CompletableFuture<SendReceipt>> sends = new ArrayList<>();
            for (int step = -10; step < 20; step++) {
                for (int key = 0; key < KEYS; key++) {
                    Message message = Message.to("steps").body(Integer.toString(step));
                    message = key % 2 == 0 ? message : message.keys(List.of("two", "keys"));
                    sends.add(mq.sendAsync(step < 0 ? message : message.orderingGroup("k" + key)));
                }
            }
            sends.forEach(CompletableFuture::join);
            Map<String, List<Integer>> handled = new ConcurrentHashMap<>();
            Set<String> failed = ConcurrentHashMap.newKeySet();

            mq.consumer("steps")
                    .on("steps", message -> {
                        int step = Integer.parseInt(message.text());
                        if (step % 10 == 1 && failed.add(message.id())) {
                            throw new RetryLaterException(Duration.ofMillis(20));
                        }
                        handled.computeIfAbsent(message.orderingGroup().orElse(""), key -> new CopyOnWriteArrayList<>())
                                .add(step);
                    })
                    .start();

            await().atMost(PATIENCE)
                    .until(() -> handled.values().stream().mapToInt(List::size).sum() >= sends.size());
            assertThat(handled.remove("")).hasSize(10 * KEYS);
            assertThat(handled.values())
                    .containsOnly(IntStream.range(0, 20).boxed().toList());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVER", "POSTGRESQL"})
    void anAssignedPartitionRetriesAKeyAsOftenAsItsGroupAllowsWhileOtherKeysGoOn(Setup setup) {
        try (TernMQ mq = open(setup)) {
            mq.admin().putTopic("assigned", 1);
            mq.admin().configureGroup("assigned", group -> group.attempts(3));
            List<String> waiting = new CopyOnWriteArrayList<>();
            List<String> failing = new CopyOnWriteArrayList<>();
            mq.send(Message.to("assigned").orderingGroup("waiting").body("first"));
            mq.send(Message.to("assigned").orderingGroup("waiting").body("second"));
            mq.send(IntStream.range(0, 50)
                    .mapToObj(i -> Message.to("assigned").body("beyond one read"))
                    .toList());
            mq.send(Message.to("assigned").orderingGroup("failing").body("bad"));
            mq.send(Message.to("assigned").orderingGroup("failing").body("good"));

            mq.consumer("assigned")
                    .allocate(AllocationStrategies.average())
                    .retry(Retry.every(Duration.ofMillis(20)))
                    .on("assigned", message -> {
                        String key = message.orderingGroup().orElse("");
                        if (key.equals("waiting")) {
                            waiting.add(message.text());
                            throw new RetryLaterException(Duration.ofHours(1));
                        }
                        if (key.equals("failing")) {
                            failing.add(message.text() + ' ' + message.attempt());
                        }
                        if (message.text().equals("bad")) {
                            throw new IllegalStateException("bad");
                        }
                    })
                    .start();

            await().atMost(PATIENCE)
                    .until(() -> failing.contains("good 1")
                            && mq.admin().deadLetters("assigned").unresolved() == 1);
            assertThat(failing).containsExactly("bad 1", "bad 2", "bad 3", "good 1");
            assertThat(waiting).containsExactly("first");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVER", "POSTGRESQL"})
    void aPausedGroupRetriesNothingThatAnAssignedPartitionKeeps(Setup setup) {
        try (TernMQ mq = open(setup)) {
            mq.send(Message.to("kept").orderingGroup("42").body("paid"));
            List<Integer> attempts = new CopyOnWriteArrayList<>();
            mq.consumer("kept")
                    .allocate(AllocationStrategies.average())
                    .retry(Retry.every(Duration.ofMillis(1)).attempts(2))
                    .on("kept", message -> {
                        if (message.attempt() == 1) {
                            mq.admin().pauseGroup("kept");
                        }
                        attempts.add(message.attempt());
                        throw new IllegalStateException("the carrier is down");
                    })
                    .start();

            await().atMost(PATIENCE).during(Duration.ofMillis(500)).until(() -> attempts.equals(List.of(1)));
            mq.admin().resumeGroup("kept");
            await().atMost(PATIENCE).until(() -> attempts.equals(List.of(1, 2)));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "SERVER", "POSTGRESQL"})
    void aFailingKeyBlocksOnlyItselfAndMessagesWithoutAKeyRunInParallel(Setup setup) throws InterruptedException {
        try (TernMQ mq = open(setup)) {
            mq.admin().putTopic("mixed", 1);
            mq.send(Message.to("mixed").orderingGroup("stuck").body("fails"));
            mq.send(Message.to("mixed").body("fails"));
            mq.send(Message.to("mixed").orderingGroup("stuck").body("behind"));
            IntStream.range(0, KEYS)
                    .forEach(i -> mq.send(Message.to("mixed").key("same").body("free")));
            var together = new CountDownLatch(KEYS);
            List<String> handled = new CopyOnWriteArrayList<>();

            mq.consumer("mixed")
                    .on("mixed", message -> {
                        if (message.text().equals("fails")) {
                            throw new RetryLaterException(Duration.ofHours(1));
                        }
                        handled.add(message.text());
                        together.countDown();
                        together.await(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                    })
                    .start();

            assertThat(together.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(mq.admin().blockedKeys("mixed", 10))
                            .extracting(BlockedKey::orderingGroup)
                            .containsExactly("stuck"));
            assertThat(handled).containsOnly("free");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "SERVER", "POSTGRESQL"})
    void aBatchHoldsSeveralKeysAndRepeatsWhatFollowsAFailure(Setup setup) {
        try (TernMQ mq = open(setup)) {
            mq.admin().putTopic("batched", 1);
            mq.send(Stream.of("a1", "b1", "a2", "b2", "free")
                    .map(text -> text.equals("free")
                            ? Message.to("batched").body(text)
                            : Message.to("batched")
                                    .orderingGroup(text.substring(0, 1))
                                    .body(text))
                    .toList());
            List<List<String>> calls = new CopyOnWriteArrayList<>();

            mq.consumer("batched")
                    .onBatch("batched", Filter.all(), 10, messages -> {
                        calls.add(messages.stream().map(ReceivedMessage::text).toList());
                        if (calls.size() == 1) {
                            throw new PartlyHandledException(
                                    Map.of(messages.get(0).id(), new IOException("invalid")));
                        }
                    })
                    .retry(Retry.every(Duration.ofMillis(50)))
                    .start();

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(calls.stream().flatMap(List::stream))
                            .containsExactly("a1", "a2", "b1", "b2", "free", "a1", "a2"));
            assertThat(calls.get(0)).hasSize(5);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "SERVER", "POSTGRESQL"})
    void aReceiverHoldsOneMessageOfAKeyUnlessItOrItsGroupIsUnordered(Setup setup) {
        try (TernMQ mq = open(setup)) {
            mq.admin().putTopic("held", 1);
            mq.admin().configureGroup("parallel", group -> group.attribute("unordered", "true"));
            try (Receiver byKey = mq.receiver("held", "held").open();
                    Receiver inLane = mq.receiver("held", "held").lane("blue").open();
                    Receiver unordered =
                            mq.receiver("unordered", "held").unordered().open();
                    Receiver ofGroup = mq.receiver("parallel", "held").open()) {
                assertThat(inLane.receive(1, PATIENCE, Duration.ZERO)).isEmpty(); // opens the lane
                for (String text : List.of("1", "2")) {
                    mq.send(Message.to("held").orderingGroup("a").body(text));
                    mq.send(Message.to("held").orderingGroup("b").lane("blue").body(text));
                }

                for (Receiver receiver : List.of(byKey, inLane)) {
                    List<Lease> first = receiver.receive(10, PATIENCE, PATIENCE);
                    assertThat(first)
                            .extracting(lease -> lease.message().text())
                            .containsExactly("1");
                    assertThat(receiver.receive(10, PATIENCE, Duration.ofMillis(200)))
                            .isEmpty();
                    first.get(0).ack();
                    assertThat(receiver.receive(10, PATIENCE, PATIENCE))
                            .extracting(lease -> lease.message().text())
                            .containsExactly("2");
                }
                for (Receiver receiver : List.of(unordered, ofGroup)) {
                    List<Lease> all = new ArrayList<>();
                    await().atMost(PATIENCE).untilAsserted(() -> {
                        all.addAll(receiver.receive(10, PATIENCE.multipliedBy(2), Duration.ofSeconds(1)));
                        assertThat(all).hasSize(4);
                    });
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "SERVER", "POSTGRESQL", "MARIADB"})
    void delayedAndTransactionalMessagesFollowTheirKeysToNewPartitions(Setup setup) {
        try (TernMQ mq = open(setup)) {
            mq.admin().putTopic("pending", 2);
            List<Transaction> transactions =
                    keyed("pending").stream().map(mq::prepare).toList();
            Instant due = Instant.now().plusSeconds(2);
            keyed("pending").forEach(message -> mq.send(message.deliverAt(due)));

            mq.admin().putTopic("pending", 5);
            long storedEarly = mq.admin().topic("pending").orElseThrow().messages(); // on a slow machine
            transactions.forEach(Transaction::commit);

            assertThat(misrouted(mq, "pending", 2 * KEYS)).hasSizeLessThanOrEqualTo((int) storedEarly);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "SERVER", "POSTGRESQL"})
    void redrivenAndScheduledMessagesGoToTheirKeysPartitions(Setup setup) {
        try (TernMQ mq = open(setup)) {
            mq.admin().putTopic("redriven", 5);
            List<SendReceipt> sent = mq.send(keyed("redriven"));
            Subscription failing = mq.consumer("failing")
                    .on("redriven", message -> {
                        throw new IOException("invalid");
                    })
                    .retry(Retry.every(Duration.ZERO).attempts(1))
                    .start();
            await().until(() -> mq.admin().deadLetters("failing").unresolved() == KEYS);
            failing.close();

            sent.forEach(receipt -> mq.admin().deadLetters("failing").redrive(receipt.id(), same -> same));
            for (Message message : keyed("redriven")) {
                mq.admin().schedules().put(Schedule.every("daily", Duration.ofDays(1), message));
                mq.admin().schedules().run("daily");
                mq.admin().schedules().delete("daily");
            }

            assertThat(misrouted(mq, "redriven", 3 * KEYS)).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "POSTGRESQL"})
    void aChangeBeyondTheLimitIsRejectedUntilOldMessagesAreDeleted(Setup setup) {
        try (TernMQ mq = open(setup)) {
            for (int i = 0; i <= Fences.COUNT_MAX; i++) {
                mq.admin().putTopic("resized", 1 + i % 2);
                mq.send(Message.to("resized").key("k").body("m"));
            }

            assertThatThrownBy(() -> mq.admin().putTopic("resized", 3))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("at most " + Fences.COUNT_MAX);
            assertThat(partitions(mq, "resized")).isEqualTo(1);

            mq.admin().purgeTopic("resized");
            mq.admin().putTopic("resized", 3);
            assertThat(partitions(mq, "resized")).isEqualTo(3);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "SERVER", "POSTGRESQL"})
    void aReducedTopicGrowsAgain(Setup setup) {
        try (TernMQ mq = open(setup)) {
            mq.admin().putTopic("regrown", 2);
            for (int count : List.of(1, 2)) {
                mq.admin().configureTopic("regrown", topic -> topic.partitions(count));

                assertThat(partitions(mq, "regrown")).isEqualTo(count);
                assertThat(mq.send(keyed("regrown")).stream()
                                .map(SendReceipt::partition)
                                .distinct())
                        .hasSize(count);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVER", "POSTGRESQL"})
    void oneWaySendsFollowAChangeByAnotherClient(Setup setup) {
        try (TernMQ mq = open(setup);
                TernMQ operator = open(setup)) {
            operator.admin().putTopic("one-way", 2);
            mq.send(keyed("one-way"));
            operator.admin().purgeTopic("one-way");
            operator.admin().putTopic("one-way", 5);

            keyed("one-way").forEach(mq.producer().timeout(PATIENCE).open()::sendOneWay);

            assertThat(misrouted(operator, "one-way", KEYS)).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "SERVER", "POSTGRESQL", "MARIADB"})
    void aListWithSeveralKeysIsAtomic(Setup setup) {
        try (TernMQ mq = open(setup)) {
            mq.admin().putTopic("atomic", 5);
            mq.admin().putTopic("atomic.once", 5, Map.of("deduplication.window", "10m"));
            for (String topic : List.of("atomic", "atomic.once")) {
                List<Message> messages = new ArrayList<>(keyed(topic));
                messages.add(Message.to(topic).key("large").body(new byte[5 << 20]));
                assertThatThrownBy(() -> mq.send(messages)).isInstanceOf(InvalidRequestException.class);

                List<Message> named = keyed(topic).stream()
                        .map(each -> each.id(each.routingKey().replace(' ', '-')))
                        .toList();
                List<SendReceipt> receipts = mq.send(named);
                assertThat(mq.admin()
                                .messages(topic)
                                .browse(MessageSelection.ALL)
                                .map(each ->
                                        new SendReceipt(each.id(), each.partition(), each.offset(), Optional.empty())))
                        .containsExactlyInAnyOrderElementsOf(receipts);
                assertThat(misrouted(mq, topic, KEYS)).isEmpty();
                assertThat(mq.send(named).equals(receipts)).isEqualTo(topic.endsWith("once"));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "SERVER"})
    void aMessageThatTheBrokerRejectsFailsItsWholeList(Setup setup) {
        try (TernMQ mq = open(setup)) {
            mq.admin().putTopic("compacted", 5, Map.of("cleanup.policy", "COMPACTION"));
            List<Message> messages = new ArrayList<>(keyed("compacted").stream()
                    .map(each -> each.key(each.routingKey()))
                    .toList());
            mq.send(messages);
            messages.add(Message.to("compacted").body("without a key"));

            assertThatThrownBy(() -> mq.send(messages)).isInstanceOf(InvalidRequestException.class);
            assertThat(mq.admin().topic("compacted").orElseThrow().messages()).isEqualTo(KEYS);
        }
    }

    @Test
    void aListThatIsStoredInPartHasAnUnknownOutcome() {
        try (TernMQ mq = open(Setup.SHARDED)) {
            mq.admin().putTopic("partial", 5);
            List<Message> messages = new ArrayList<>(keyed("partial"));
            messages.add(Message.to("partial").key("large").body(new byte[5 << 20]));

            assertThatThrownBy(() -> mq.send(messages)).isInstanceOf(OutcomeUnknownException.class);
        }
    }

    @Test
    void aListStaysInOrderInOnePartitionIfItsKeysSelectNoOther() {
        try (TernMQ mq = open(Setup.MEMORY)) {
            mq.admin().putTopic("one", 1);
            mq.admin().putTopic("many", 5);
            Producer inTurn = mq.producer()
                    .timeout(PATIENCE)
                    .selector(QueueSelectors.inTurn())
                    .open();
            Map.of("one", mq, "many", inTurn)
                    .forEach((topic, producer) -> assertThat(producer.send(Stream.of("a", "b", "a", "c")
                                    .map(Message.to(topic).body("m")::key)
                                    .toList()))
                            .extracting(SendReceipt::offset)
                            .containsExactly(0L, 1L, 2L, 3L));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "SERVER", "POSTGRESQL"})
    void aRetriedDeadLetterStaysAcknowledgedBehindOneOfAnotherTopic(Setup setup) {
        try (TernMQ mq = open(setup)) {
            List<String> ids = Stream.of("invoices", "refunds")
                    .map(topic -> mq.send(Message.to(topic).key("k").body("m")).id())
                    .toList();
            try (Receiver invoices =
                            mq.receiver("booking", "invoices").ordered().open();
                    Receiver refunds =
                            mq.receiver("booking", "refunds").ordered().open()) {
                next(invoices).deadLetter();
                next(refunds).deadLetter();
                await().until(() -> mq.admin().deadLetters("booking").unresolved() == 2);
                ids.forEach(mq.admin().deadLetters("booking")::retry);

                next(refunds).ack();
                next(invoices).ack();

                assertThat(refunds.receive(8, PATIENCE, Duration.ofMillis(500))).isEmpty();
            }
        }
    }

    private static Lease next(Receiver receiver) {
        return receiver.receive(8, PATIENCE, Duration.ofSeconds(20)).get(0);
    }

    @Test
    void aFailureThatNamesNoMessageOfTheBatchAcknowledgesNone() {
        try (TernMQ mq = open(Setup.MEMORY)) {
            mq.send(Message.to("misnamed").body("m"));
            mq.consumer("misnamed")
                    .onBatch("misnamed", Filter.all(), 8, batch -> {
                        throw new PartlyHandledException(Map.of("another id", new IOException("invalid")));
                    })
                    .retry(Retry.every(Duration.ZERO).attempts(1))
                    .start();

            await().until(() -> mq.admin().deadLetters("misnamed").unresolved() == 1);
        }
    }

    private static int partitions(TernMQ mq, String topic) {
        return mq.admin().topicSettings(topic).orElseThrow().partitions();
    }

    /** Returns one message for each key, which is also its body. Half of the keys are ordering groups. */
    private static List<Message> keyed(String topic) {
        return IntStream.range(0, KEYS)
                .mapToObj(i -> {
                    Message message = Message.to(topic).body("key " + i);
                    return i % 2 == 0 ? message.key("key " + i) : message.orderingGroup("key " + i);
                })
                .toList();
    }

    /** Waits for so many messages, and returns the keys of those that are not where a send would put them now. */
    private static List<String> misrouted(TernMQ mq, String topic, int count) {
        List<ReceivedMessage> read = new ArrayList<>();
        try (Reader reader = mq.reader(topic).startAt(StartAt.EARLIEST).open()) {
            await().until(() -> {
                read.addAll(reader.read(count, Duration.ofMillis(100)));
                return read.size() >= count;
            });
        }
        return read.stream()
                .filter(message -> !mq.send(
                                Message.to(topic).key(message.text()).body("probe"))
                        .partition()
                        .equals(message.partition()))
                .map(ReceivedMessage::text)
                .toList();
    }
}

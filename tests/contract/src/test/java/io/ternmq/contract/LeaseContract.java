package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Admin;
import io.ternmq.BlockedKey;
import io.ternmq.BusyException;
import io.ternmq.ConsumerBuilder;
import io.ternmq.DeadLetter;
import io.ternmq.DelayedQueue;
import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.Lag;
import io.ternmq.Lease;
import io.ternmq.LeaseLostException;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.Partition;
import io.ternmq.Producer;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.Retry;
import io.ternmq.RetryLaterException;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The API's guarantees for leases and attempt counts, on every engine. Each test has its own topic and group. */
abstract class LeaseContract extends TopicContract {

    private static final Duration SOON = Duration.ofMillis(20);
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Duration LONG = Duration.ofSeconds(25);

    LeaseContract() {
        super(1);
    }

    /** {@code -Dternmq.backlog=1000000} runs the long form. */
    @Test
    void aStuckKeyWithALongBacklogBlocksNoOtherKey() {
        useOnePartition();
        int backlog = Integer.getInteger("ternmq.backlog", 9_000);
        Duration patience = Duration.ofSeconds(90 + backlog / 2_000);
        Producer producer = mq.producer().timeout(LONG).open();
        for (int from = 0; from < backlog; from += 500) {
            producer.send(IntStream.range(from, from + 500)
                    .mapToObj(i -> Message.to(topic).orderingGroup("hot").body(Integer.toString(i)))
                    .toList());
        }
        mq.send(Message.to(topic).orderingGroup("other").body("other"));
        try (Receiver receiver = mq.receiver(group, topic).ordered().open()) {
            Lease stuck = receiver.receive(1, Duration.ofHours(1), LONG).get(0);
            List<String> handled = Collections.synchronizedList(new ArrayList<>());
            mq.consumer(group)
                    .ordered()
                    .on(topic, message -> handled.add(message.text()))
                    .start();

            await().atMost(patience).until(() -> !handled.isEmpty());
            assertThat(handled).containsExactly("other");
            await().untilAsserted(() ->
                    assertThat(mq.admin().lag(group, topic).messages()).isEqualTo(backlog));
            assertThat(mq.admin().blockedKeys(group))
                    .containsExactly(new BlockedKey("hot", stuck.message().partition(), 0, 1, backlog - 1));

            mq.admin().putTopicWithTotal(topic, 7, Map.of());
            assertThat(producer.send(Message.to(topic).orderingGroup("hot").body(Integer.toString(backlog)))
                            .partition())
                    .as("the key has moved, and must wait for its parked messages")
                    .isNotEqualTo(stuck.message().partition());
            stuck.ack();
            await().atMost(patience).until(() -> handled.size() > backlog);
            assertThat(IntStream.rangeClosed(1, backlog))
                    .allMatch(i -> handled.get(i).equals(Integer.toString(i)));
            await().until(() -> mq.admin().lag(group, topic).equals(Lag.NONE));
        }
    }

    @Test
    void aBlockedKeyIsListedAndContinuesAfterASkip() {
        useOnePartition();
        for (String body : List.of("poison", "second", "third")) {
            // escaped as JSON, this is so large that a database reads it with a separate query
            String padding = "\"".repeat(body.equals("second") ? 17_000 : 1);
            mq.send(Message.to(topic)
                    .orderingGroup("k")
                    .property("padding", padding)
                    .body(body));
        }
        List<String> handled = new CopyOnWriteArrayList<>();
        mq.consumer(group)
                .ordered()
                .retry(Retry.every(Duration.ofHours(1)))
                .on(topic, message -> {
                    handled.add(message.text());
                    if (message.text().equals("poison")) {
                        throw new IllegalStateException("for ever");
                    }
                })
                .start();
        await().until(() -> !handled.isEmpty());
        Partition partition = mq.admin().topic(topic).orElseThrow().partitions().get(0);
        await().untilAsserted(() ->
                assertThat(mq.admin().blockedKeys(group)).containsExactly(new BlockedKey("k", partition, 0, 1, 2)));

        await().ignoreException(BusyException.class)
                .untilAsserted(() -> mq.admin().skip(group, partition, 0));

        await().atMost(Duration.ofMinutes(2))
                .until(() -> mq.admin().lag(group, topic).equals(Lag.NONE));
        assertThat(handled).containsExactly("poison", "second", "third");
        assertThat(mq.admin().blockedKeys(group)).isEmpty();
        assertThatThrownBy(() -> mq.admin().skip(group, partition, 3))
                .as("a message that is not sent yet")
                .isInstanceOf(InvalidRequestException.class);
    }

    @Test
    void lagCountsOnlyUnacknowledgedMessages() {
        for (int i = 0; i < 6; i++) {
            mq.send(Message.to(topic).body("m" + i));
        }
        try (Receiver receiver = mq.receiver(group, topic).open()) {
            for (int i = 0; i < 5; i++) {
                Lease lease = receiver.receive(1, Duration.ofHours(1), LONG).get(0);
                if (i > 1) {
                    lease.ack();
                }
            }
            Admin admin = mq.admin();
            await().untilAsserted(() -> assertThat(Arrays.asList(
                            admin.lag(group, topic),
                            admin.lags(topic).get(group),
                            admin.group(group).orElseThrow().lags().get(topic)))
                    .doesNotContainNull()
                    .extracting(Lag::messages)
                    .containsOnly(3L));
            assertThat(admin.blockedKeys(group)).as("an unordered group").isEmpty();
        }
    }

    @Test
    void messagesBlockedByAnOrderedFailureLoseNoAttempts() {
        for (int i = 0; i < 4; i++) {
            mq.send(Message.to(topic).orderingGroup("k").body("m" + i));
        }
        List<String> handled = new CopyOnWriteArrayList<>();
        mq.consumer(group)
                .on(topic, message -> {
                    if (message.text().equals("m0")) {
                        throw new IllegalStateException("for ever");
                    }
                    handled.add(attempt(message));
                })
                .ordered()
                .retry(Retry.every(SOON))
                .start();
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(handled).containsExactly("m1#1", "m2#1", "m3#1"));
        assertThat(deadLetters()).containsExactly("m0");
    }

    @Test
    void aSlowOrFailingKeyDelaysNoOtherKeyOfAnOrderedBacklog() {
        int keyCount = 40;
        int length = 25;
        List<String> inOrder =
                IntStream.range(0, length).mapToObj(Integer::toString).toList();
        Producer producer = mq.producer().open();
        for (int i = 0; i < keyCount; i++) {
            String key = "k" + i;
            producer.send(inOrder.stream()
                    .map(text -> Message.to(topic).orderingGroup(key).body(text))
                    .toList());
        }
        Map<String, List<String>> handled = new ConcurrentHashMap<>();
        CountDownLatch others = new CountDownLatch((keyCount - 2) * length);
        mq.consumer(group)
                .on(topic, message -> {
                    String key = message.orderingGroup().orElseThrow();
                    if (key.equals("k0") && message.text().equals("10")) {
                        others.await();
                    } else if (key.equals("k1") && message.text().equals("10") && message.attempt() == 1) {
                        throw new RetryLaterException(Duration.ofSeconds(1));
                    }
                    handled.computeIfAbsent(key, any -> new CopyOnWriteArrayList<>())
                            .add(message.text());
                    if (!key.equals("k0") && !key.equals("k1")) {
                        others.countDown();
                    }
                })
                .ordered()
                .concurrency(2)
                .start();

        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(handled)
                        .hasSize(keyCount)
                        .allSatisfy((key, texts) -> assertThat(texts).as(key).isEqualTo(inOrder)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void orderedMembersKeepEveryKeyInOrderWhileHandlersFailAndAMemberLeaves(int batchSize) {
        String keyed = "keyed-" + batchSize;
        mq.admin().putTopic(keyed, 3);
        Random random = new Random(batchSize);
        Map<String, List<String>> sent = new HashMap<>();
        Set<String> failing = ConcurrentHashMap.newKeySet();
        Producer producer = mq.producer().open();
        for (int run = 0; run < 150; run++) {
            String key = "k" + random.nextInt(30);
            List<String> texts = IntStream.range(run * 10, run * 10 + 1 + random.nextInt(10))
                    .mapToObj(Integer::toString)
                    .toList();
            producer.send(texts.stream()
                    .map(text -> Message.to(keyed).orderingGroup(key).body(text))
                    .toList());
            sent.computeIfAbsent(key, any -> new ArrayList<>()).addAll(texts);
            texts.stream().filter(text -> random.nextInt(30) == 0).forEach(failing::add);
        }
        Map<String, List<String>> handled = new ConcurrentHashMap<>();
        Supplier<Subscription> member = () -> mq.consumer(group + batchSize)
                .onBatch(keyed, Filter.all(), batchSize, batch -> {
                    if (batch.stream()
                                    .filter(message -> failing.remove(message.text()))
                                    .count()
                            > 0) {
                        throw new RetryLaterException(SOON);
                    }
                    batch.forEach(message -> handled.computeIfAbsent(
                                    message.orderingGroup().orElseThrow(), any -> new CopyOnWriteArrayList<>())
                            .add(message.text()));
                })
                .ordered()
                .concurrency(4)
                .start();

        Subscription leaving = member.get();
        var unusedStaying = member.get();
        await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(1)).until(() -> handled.size() > 10);
        leaving.close();

        await().atMost(Duration.ofSeconds(90))
                .untilAsserted(() -> assertThat(handled).isEqualTo(sent));
    }

    @Test
    void closingReleasesPrefetchedMessagesWhileAHandlerStillRuns() throws InterruptedException {
        useOnePartition();
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch mayEnd = new CountDownLatch(1);
        for (int i = 0; i < 4; i++) {
            mq.send(Message.to(topic).body("m" + i));
        }
        Subscription first = mq.consumer(group)
                .on(topic, message -> {
                    begun.countDown();
                    mayEnd.await();
                })
                .concurrency(1)
                .start();
        begun.await();
        assertThat(first.close(Duration.ZERO)).isFalse();
        List<String> handled = new CopyOnWriteArrayList<>();
        mq.consumer(group).on(topic, message -> handled.add(attempt(message))).start();
        await().untilAsserted(() -> assertThat(handled).containsExactlyInAnyOrder("m1#1", "m2#1", "m3#1"));
        mayEnd.countDown();
        assertThat(first.close(LONG)).isTrue();
    }

    @Test
    void acknowledgedMessageCannotBeExtendedRetriedOrDeadLettered() {
        mq.send(Message.to(topic).body("x"));
        try (Receiver receiver = mq.receiver(group, topic).open()) {
            Lease lease = receiver.receive(1, LEASE).get(0);
            lease.ack();
            assertThatThrownBy(() -> lease.extend(LEASE)).isInstanceOf(LeaseLostException.class);
            assertThatThrownBy(() -> lease.nack(Duration.ZERO)).isInstanceOf(LeaseLostException.class);
            assertThatThrownBy(lease::deadLetter).isInstanceOf(LeaseLostException.class);
            assertThat(mq.admin().topic(mq.admin().deadLetterTopic(group))).isEmpty();
        }
    }

    @Test
    void staleLeaseCannotDeadLetterAMessage() {
        mq.send(Message.to(topic).body("x"));
        try (Receiver receiver = mq.receiver(group, topic).open()) {
            Lease late = receiver.receive(1, LEASE).get(0);
            late.nack(Duration.ZERO);
            Lease present = receiver.receive(1, LEASE).get(0);
            assertThatThrownBy(late::deadLetter).isInstanceOf(LeaseLostException.class);
            present.deadLetter();
            await().untilAsserted(() -> assertThat(deadLetters()).containsExactly("x"));
        }
    }

    @Test
    void aMessageCanBePutOffForDays() {
        mq.send(Message.to(topic).body("x"));
        try (Receiver receiver = mq.receiver(group, topic).open()) {
            receiver.receive(1, LEASE).get(0).nack(Duration.ofDays(3));
            assertThat(receiver.receive(1, LEASE, Duration.ofMillis(100))).isEmpty();
        }
    }

    @Test
    void aConsumerOfDeadLettersHasAllAttemptsOfItsOwn() {
        Retry three = Retry.every(SOON).attempts(3);
        List<String> attempts = new CopyOnWriteArrayList<>();
        mq.send(Message.to(topic).body("x"));
        mq.consumer(group)
                .on(topic, message -> {
                    throw new IllegalStateException("for ever");
                })
                .retry(three)
                .start();
        mq.consumer(group + "-second")
                .on(mq.admin().deadLetterTopic(group), message -> {
                    attempts.add(attempt(message));
                    throw new IllegalStateException("for ever");
                })
                .retry(three)
                .start();
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(attempts).containsExactly("x#1", "x#2", "x#3"));
        assertThat(mq.admin().topics()).contains(topic).noneMatch(name -> name.startsWith("%"));
    }

    @Test
    void whereAnOperatorSendsAGroupItGoesOnThoughItHoldsMessages() {
        useOnePartition();
        sendEach("m", 5);
        try (Receiver receiver = mq.receiver(group, topic).open();
                Reader operator = mq.reader(topic).group(group).open()) {
            assertThat(receiver.receive(2, LEASE)).hasSize(2);
            operator.seek(operator.partitions().get(0), 3);
            operator.commit();
            assertThat(receiver.receive(8, LEASE))
                    .extracting(lease -> lease.message().text())
                    .containsExactly("m3", "m4");
        }
    }

    /** A filtered-out message counts as consumed, so members must share one filter or each get their own messages. */
    @Test
    void consumersWithDifferentFiltersTakeNothingFromOneAnother() {
        List<String> received = new CopyOnWriteArrayList<>();
        mq.consumer(group)
                .on(topic, Filter.tags("a"), message -> received.add(message.text()))
                .start();
        try {
            mq.consumer(group)
                    .on(topic, Filter.tags("b"), message -> received.add(message.text()))
                    .start();
        } catch (InvalidRequestException refused) {
            assertThat(refused).hasMessageContaining("filter").hasMessageContaining(group);
            return;
        }
        for (int i = 0; i < 20; i++) {
            mq.send(Message.to(topic).tag("a").body("a" + i));
            mq.send(Message.to(topic).tag("b").body("b" + i));
        }
        await().untilAsserted(() -> assertThat(received).hasSize(40));
    }

    @Test
    void newGroupCanStartAtLatest() {
        String later = topic + "-later";
        List<String> handled = new CopyOnWriteArrayList<>();
        ConsumerBuilder consumer = mq.consumer(group)
                .on(topic, message -> handled.add(message.text()))
                .on(later, message -> handled.add(message.text()))
                .startAt(StartAt.LATEST);
        mq.admin().putTopic(topic, 2);
        sendEach("old", 4);
        try (Subscription member = consumer.start()) {
            sendEach("new", 4);
            mq.send(Message.to(later).body("first"));
            await().untilAsserted(() ->
                    assertThat(handled).containsExactlyInAnyOrder("new0", "new1", "new2", "new3", "first"));
            await().untilAsserted(() -> assertThat(member.lag()).isEqualTo(Lag.NONE));
        }
        handled.clear();
        mq.admin().putTopic(topic, 4);
        sendEach("away", 8);
        try (Subscription member = consumer.start()) {
            await().untilAsserted(() -> assertThat(handled).hasSize(8));
            assertThat(handled).allMatch(text -> text.startsWith("away"));
            await().untilAsserted(() -> assertThat(member.lag()).isEqualTo(Lag.NONE));
        }
    }

    @Test
    void receiverOfANewGroupCanStartAtLatest() {
        sendEach("old", 2);
        try (Receiver receiver =
                mq.receiver(group, topic).startAt(StartAt.LATEST).open()) {
            sendEach("new", 1);
            assertThat(receiver.receive(8, LEASE))
                    .extracting(lease -> lease.message().text())
                    .containsExactly("new0");
        }
    }

    private void sendEach(String text, int count) {
        for (int i = 0; i < count; i++) {
            mq.send(Message.to(topic).body(text + i));
        }
    }

    static String attempt(ReceivedMessage message) {
        return message.text() + "#" + message.attempt();
    }

    private List<String> deadLetters() {
        List<String> texts = new ArrayList<>();
        try (Reader dead = mq.reader(mq.admin().deadLetterTopic(group)).open()) {
            for (ReceivedMessage message : dead.read(100, LONG)) {
                texts.add(message.text());
            }
        }
        return texts;
    }

    @Test
    void expiredMessagesAmongOthersBecomeDeadLettersThatDoNotExpireAgain() {
        Message job = Message.to(topic).orderingGroup("k");
        List<Message> kinds = List.of(job, job.expireAfter(Duration.ofHours(1)), job.expireAt(Instant.EPOCH));
        // Similar neighbours are stored as deltas, which a server copies without decoding them.
        mq.send(IntStream.range(0, 36)
                .mapToObj(i -> kinds.get(i / 3 % 3).body("m" + i))
                .toList());
        List<String> live = IntStream.range(0, 36)
                .filter(i -> i / 3 % 3 < 2)
                .mapToObj(i -> "m" + i)
                .toList();

        try (Receiver receiver = mq.receiver(group, topic).ordered().open()) {
            assertThat(acknowledge(receiver, 24)).map(ReceivedMessage::text).isEqualTo(live);
            assertThat(awaitExpired(receiver, 12))
                    .allMatch(dead -> dead.message().expiresAt().equals(Optional.of(Instant.EPOCH)));
            try (Receiver ofDead = mq.receiver(group + "-dead", mq.admin().deadLetterTopic(group))
                    .open()) {
                assertThat(acknowledge(ofDead, 12)).hasSize(12);
            }
            mq.admin().deadLetters(group).retryAll();
            assertThat(acknowledge(receiver, 12))
                    .allMatch(message -> message.expiresAt().isEmpty());
        }
        try (Reader reader = mq.reader(topic).open()) {
            await().until(() -> reader.read(100, SOON).stream()
                    .anyMatch(message -> message.text().equals("m6")));
        }
    }

    @Test
    void oneReceiveLooksPastExpiredMessages() {
        assertOneReceiveLooksPastExpiredMessages();
    }

    private void assertOneReceiveLooksPastExpiredMessages() {
        mq.send(Collections.nCopies(5, Message.to(topic).expireAt(Instant.EPOCH)));
        mq.send(Message.to(topic).body("live"));
        try (Receiver receiver = mq.receiver(group, topic).open()) {
            assertThat(receiver.receive(1, LEASE, LONG))
                    .map(lease -> lease.message().text())
                    .containsExactly("live");
        }
    }

    @Test
    void expiredMessagesDoNotUseUpTheRateOfTheirFairKey() {
        mq.admin().configureGroup(group, settings -> settings.fairBy("tenant").ratePerKey(0.01));
        assertOneReceiveLooksPastExpiredMessages();
    }

    /** A server stores messages with an expiry time singly, and the others as one batch. */
    @Test
    void messagesThatLieScatteredInThePartitionArriveOnceAndInOrder() {
        var random = new Random(1);
        Map<String, List<String>> sent = new HashMap<>();
        for (Message template : List.of(Message.to(topic), Message.to(topic).expireAfter(Duration.ofHours(1)))) {
            List<Message> messages = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                String key = "k" + (i > 150 ? 0 : Integer.numberOfTrailingZeros(random.nextInt()));
                String body = "m" + random.nextLong();
                sent.computeIfAbsent(key, any -> new ArrayList<>()).add(body);
                messages.add(template.orderingGroup(key).body(body));
            }
            mq.send(messages);
        }

        try (Receiver receiver = mq.receiver(group, topic).ordered().open()) {
            Map<String, List<String>> received = new HashMap<>();
            for (ReceivedMessage message : acknowledge(receiver, 400)) {
                received.computeIfAbsent(message.orderingGroup().orElseThrow(), any -> new ArrayList<>())
                        .add(message.text());
            }
            assertThat(received).isEqualTo(sent);
        }
    }

    @Test
    void aTimeToLiveCountsFromTheEndOfTheDelayAndAMoveKeepsIt() {
        Instant due = Instant.ofEpochSecond(Instant.now().getEpochSecond()).plus(Duration.ofDays(1));
        String id = mq.send(Message.to(topic).deliverAt(due).expireAfter(Duration.ofSeconds(5)))
                .id();
        mq.send(Message.to(topic).delay(SOON).expireAt(Instant.EPOCH));
        DelayedQueue delayed = mq.admin().delayed(topic);
        assertThat(delayed.move(delayed.find(id).orElseThrow(), Instant.now().plus(SOON)))
                .isTrue();

        try (Receiver receiver = mq.receiver(group, topic).open()) {
            assertThat(acknowledge(receiver, 1))
                    .map(ReceivedMessage::expiresAt)
                    .containsExactly(Optional.of(due.plusSeconds(5)));
            awaitExpired(receiver, 1);
        }
    }

    @Test
    void neitherARetryNorAPrefetchedMessageStartsAfterItsExpiry() {
        List<String> started = Collections.synchronizedList(new ArrayList<>());
        mq.consumer(group)
                .concurrency(1)
                .on(topic, message -> {
                    started.add(message.text());
                    await().until(() ->
                            Instant.now().isAfter(message.expiresAt().orElseThrow()));
                    throw new RetryLaterException(SOON);
                })
                .start();
        Message job = Message.to(topic).expireAt(Instant.now().plusMillis(700));
        mq.send(List.of(job.body("retried"), job.body("prefetched")));

        await().untilAsserted(() -> assertExpired(2));
        assertThat(started).as("none, if the machine is slow").hasSizeLessThan(2);
    }

    private static List<ReceivedMessage> acknowledge(Receiver receiver, int count) {
        List<ReceivedMessage> received = new ArrayList<>();
        await().atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    for (Lease lease : receiver.receive(32, LEASE, SOON)) {
                        received.add(lease.message());
                        lease.ack();
                    }
                    return received.size() >= count;
                });
        return received;
    }

    private List<DeadLetter> awaitExpired(Receiver receiver, int count) {
        await().untilAsserted(() -> {
            assertThat(receiver.receive(32, LEASE, SOON)).isEmpty();
            assertExpired(count);
        });
        return assertExpired(count);
    }

    private List<DeadLetter> assertExpired(int count) {
        List<DeadLetter> letters =
                mq.admin().deadLetters(group).browse(MessageSelection.ALL).toList();
        assertThat(letters)
                .map(DeadLetter::failure)
                .hasSize(count)
                .containsOnly(Optional.of("the message expired before it was handled"));
        return letters;
    }
}

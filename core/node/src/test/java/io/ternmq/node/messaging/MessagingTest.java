package io.ternmq.node.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.receive.ChangedLease;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Partitioner;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.ShardCountChanges;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.lease.Leases;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MessagingTest {
    private static final TopicConfig ORDERS = TopicConfig.of("orders", 4);

    private static Send send(String body, Map<String, String> properties) {
        return Send.of(
                Profile.HTTP, "orders", List.of(new Outgoing(body.getBytes(StandardCharsets.UTF_8), properties, 0, 1)));
    }

    private static Send sendTo(int shard, String body, Map<String, String> properties) {
        return new Send(
                Profile.HTTP,
                "orders",
                MessagingFixture.brokerName(shard),
                Send.ANY_QUEUE,
                send(body, properties).messages());
    }

    private static CompletableFuture<Sent> start(MessagingFixture node, Send send) {
        return node.run((messaging, caller, callback) -> messaging.send(caller, send, callback));
    }

    private static Receive receive(String tags) {
        return Receive.of(Profile.HTTP, "billing", TopicSubscription.parse("orders", "TAG", tags, 0));
    }

    private static CompletableFuture<Received> start(MessagingFixture node, Receive receive) {
        return node.run((messaging, caller, callback) -> {
            var _ = messaging.receive(caller, receive, callback);
        });
    }

    private static List<String> bodies(Received received) {
        return received.deliveries().stream()
                .map(delivery -> new String(delivery.view().body(), StandardCharsets.UTF_8))
                .toList();
    }

    private static void awaitWatches(MessagingFixture node, String topic, int count) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(2))
                .until(() -> node.count((leases, outcome) -> leases.countWaiting("billing", topic, outcome)) >= count);
    }

    private static void assertFails(CompletableFuture<?> result, ErrorCode code) {
        assertThatThrownBy(result::join)
                .cause()
                .isInstanceOfSatisfying(
                        RejectedException.class, e -> assertThat(e.errorCode()).isEqualTo(code));
    }

    @ParameterizedTest
    @CsvSource({"1,false", "1,true", "3,false", "3,true"})
    void everyMessageIsSpreadDeliveredAndSettledOnce(int shards, boolean isRemote) {
        try (var node = new MessagingFixture(shards, isRemote)) {
            node.topic(ORDERS);
            List<String> sent = IntStream.range(0, 12).mapToObj(i -> "m" + i).toList();
            sent.forEach(body -> start(node, send(body, Map.of())).join());
            assertThat(node.stored("orders")).containsOnly(12L / shards);

            List<String> got = new ArrayList<>();
            for (int i = 0; i < sent.size(); i++) {
                Received received = start(node, receive("*")).join();
                got.addAll(bodies(received));
                assertThat(node.count(Leases::countInFlight))
                        .as("only what was returned is leased")
                        .isOne();
                LeaseId lease = received.deliveries().get(0).lease();
                ChangedLease settled = node.<ChangedLease>run((messaging, caller, callback) ->
                                messaging.settle(caller, lease, Settlement.ACKNOWLEDGED, callback))
                        .join();
                assertThat(settled.status()).isEqualTo(LeaseStatus.DONE);
            }

            assertThat(got).containsExactlyInAnyOrderElementsOf(sent);
            assertThat(start(node, receive("*")).join()).isEqualTo(new Received(List.of(), List.of()));
            CompletableFuture<Received> waiting = start(node, receive("*").waitMs(100));
            Awaitility.await().until(() -> {
                node.nodeTimeMs.addAndGet(100);
                return waiting.isDone();
            });
            assertThat(waiting.join().deliveries()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anIdleReceiveWaitsOnTenShardsAtOnce(boolean isRemote) {
        try (var node = new MessagingFixture(10, isRemote)) {
            var round = new AtomicInteger();
            // A busy machine can make a round slow, but nothing can make polling fast.
            Awaitility.await().pollInSameThread().untilAsserted(() -> {
                List<Long> latenciesMs = IntStream.range(0, 10)
                        .mapToObj(shard -> idleLatencyMs(node, "orders-" + round.incrementAndGet(), shard))
                        .sorted()
                        .toList();
                assertThat(latenciesMs.get(5)).as("median of %s", latenciesMs).isLessThan(50);
            });
        }
    }

    /** @param topic a new one, which has no watches of earlier receives */
    private static long idleLatencyMs(MessagingFixture node, String topic, int shard) {
        node.topic(TopicConfig.of(topic, 4));
        Receive receive = Receive.of(Profile.HTTP, "billing", TopicSubscription.parse(topic, "TAG", "*", 0));
        CompletableFuture<Received> received = start(node, receive.waitMs(60_000));
        awaitWatches(node, topic, 10);
        List<Outgoing> messages = send("m", Map.of()).messages();
        long startNanos = System.nanoTime();
        start(node, new Send(Profile.HTTP, topic, MessagingFixture.brokerName(shard), Send.ANY_QUEUE, messages))
                .join();
        assertThat(bodies(received.join())).containsExactly("m");
        return (System.nanoTime() - startNanos) / 1_000_000;
    }

    @Test
    void competingReceivesGetEachMessageOnce() {
        try (var node = new MessagingFixture(3, true)) {
            node.topic(ORDERS);
            List<CompletableFuture<Received>> all = IntStream.range(0, 30)
                    .mapToObj(i -> start(node, receive("*").waitMs(50_000)))
                    .toList();
            List<String> sent = IntStream.range(0, 30).mapToObj(i -> "m" + i).toList();

            sent.forEach(body -> start(node, send(body, Map.of())).join());

            assertThat(all).flatMap(received -> bodies(received.join())).containsExactlyInAnyOrderElementsOf(sent);
            assertThat(node.count(Leases::countInFlight)).isEqualTo(30);
        }
    }

    @Test
    void aReceiveKeepsWaitingPastFilteredMessagesAndShardsWithoutTheTopic() {
        try (var node = new MessagingFixture(3, true)) {
            node.topic(0, ORDERS);
            CompletableFuture<Received> received = start(node, receive("wanted").waitMs(30_000));
            awaitWatches(node, "orders", 1);

            start(node, sendTo(0, "other", Map.of(PropertyNames.TAGS, "other"))).join();
            node.topic(2, ORDERS);
            start(node, sendTo(2, "late", Map.of(PropertyNames.TAGS, "wanted"))).join();

            assertThat(bodies(received.join())).containsExactly("late");
        }
    }

    @Test
    void aCancelledReceiveLeasesNothing() {
        try (var node = new MessagingFixture(3, true)) {
            node.topic(ORDERS);
            start(node, sendTo(0, "m", Map.of())).join();

            node.<Received>run((messaging, caller, callback) -> {
                        messaging
                                .receive(caller, receive("*").waitMs(30_000), callback)
                                .run();
                        callback.onSuccess(new Received(List.of(), List.of()));
                    })
                    .join();

            Received received = start(node, receive("*").waitMs(30_000)).join();
            assertThat(received.deliveries()).extracting(Delivery::attempt).containsExactly(1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aLeaseWhoseResponseIsLostEndsEarlyAndCountsNoAttempt(int shards) {
        try (var node = new MessagingFixture(shards, true)) {
            node.topic(ORDERS);
            start(node, sendTo(0, "m", Map.of())).join();
            node.responsesToLose.set(1);

            Received received =
                    start(node, receive("*").leaseMs(3_600_000).waitMs(30_000)).join();

            assertThat(node.responsesToLose).hasValue(0);
            assertThat(received.deliveries()).extracting(Delivery::attempt).containsExactly(1);
        }
    }

    @Test
    void aShardWithoutALeaderIsPassedOverAndNamed() {
        try (var node = new MessagingFixture(3, true)) {
            node.topic(ORDERS);
            node.cutOff(1);
            for (int i = 0; i < 3; i++) {
                assertThat(start(node, receive("*")).join().missing()).containsExactly("broker-a-shard-1");
            }

            IntStream.range(0, 6).forEach(i -> start(node, send("m", Map.of())).join());

            assertThat(node.stored("orders")).containsExactly(3L, 0L, 3L);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aReceiveFromAnUnknownTopicIsRejectedAtOnce(int shards) {
        try (var node = new MessagingFixture(shards, true)) {
            assertFails(start(node, receive("*").waitMs(60_000)), ErrorCode.UNKNOWN_TOPIC);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 1_000})
    void aSendWhoseResponsesAreLostStaysInOneShard(int lost) {
        try (var node = new MessagingFixture(3, true)) {
            node.topic(ORDERS);
            node.responsesToLose.set(lost);

            CompletableFuture<Sent> sent = start(node, send("m", Map.of()));

            if (lost < 3) {
                assertThat(sent.join().receipts()).hasSize(1);
            } else {
                assertFails(sent, ErrorCode.OUTCOME_UNKNOWN);
            }
            assertThat(node.stored("orders")).containsExactlyInAnyOrder(1L, 0L, 0L);
        }
    }

    @Test
    void aDirectSendIsRepeatedFromItsRecordAndStoredOnce() {
        try (var node = new MessagingFixture(3, true)) {
            node.topic(ORDERS);
            Sent first =
                    start(node, sendTo(0, "m", Map.of(PropertyNames.TAGS, "t"))).join();
            MessageRecord record =
                    start(node, receive("*")).join().deliveries().get(0).view();

            Sent again = node.<Sent>run((messaging, caller, callback) ->
                            messaging.directSender(caller, Profile.HTTP).afterUnknown(record, "lost", callback))
                    .join();

            assertThat(again).isEqualTo(first);
            assertThat(node.stored("orders")).containsExactly(1L, 0L, 0L);
        }
    }

    @Test
    void aShardThatLacksANewTopicNeitherCreatesItNorFailsASend() {
        try (var node = new MessagingFixture(3, true)) {
            node.topic(0, ORDERS);

            IntStream.range(0, 6).forEach(i -> start(node, send("m", Map.of())).join());

            assertThat(node.stored("orders")).containsExactly(6L, 0L, 0L);
        }
    }

    @Test
    void theFirstMessageOfAKeyWaitsForItsTopicToReachTheKeysShard() {
        try (var node = new MessagingFixture(3, true)) {
            String key = IntStream.range(0, 100)
                    .mapToObj(i -> "order-" + i)
                    .filter(each -> shardOf(each, PartitionMap.over(3), Profile.NEW_TOPIC_PARTITIONS) == 2)
                    .findFirst()
                    .orElseThrow();
            CompletableFuture<Sent> first = start(node, send("m", Map.of(PropertyNames.SHARDING_KEY, key)));

            Topic created = Awaitility.await()
                    .pollInterval(Duration.ofMillis(2))
                    .until(() -> node.brokers.get(0).catalog().topic("orders"), Objects::nonNull);
            node.topic(2, created.config());

            assertThat(first.join().broker()).isEqualTo("broker-a-shard-2");
        }
    }

    private static int shardOf(String key, PartitionMap map, int queues) {
        return map.shard(Partitioner.partition(map, key, queues, true));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTopicKeepsToTheShardsOfItsMap(boolean isRemote) {
        try (var node = new MessagingFixture(3, isRemote)) {
            node.<Boolean>ask(
                    0, outcome -> StateCommand.write(outcome, decision -> ShardCountChanges.set(decision, 2)));
            node.topic(ORDERS);

            for (int i = 0; i < 20; i++) {
                String key = "order-" + i;
                assertThat(start(node, send("m", Map.of(PropertyNames.SHARDING_KEY, key)))
                                .join()
                                .broker())
                        .isEqualTo(MessagingFixture.brokerName(shardOf(key, PartitionMap.over(2), 4)));
                start(node, send("m", Map.of(PropertyNames.UNIQUE_KEY, key))).join();
                start(node, send("m", Map.of())).join();
            }

            assertFails(start(node, sendTo(2, "m", Map.of())), ErrorCode.ILLEGAL);
            assertThat(node.stored("orders").get(2)).isZero();
        }
    }

    @Test
    void aKeyOfAShardThatTheServerHasLostIsRejected() {
        try (var node = new MessagingFixture(2, false)) {
            node.<Boolean>ask(
                    0, outcome -> StateCommand.write(outcome, decision -> ShardCountChanges.set(decision, 3)));
            node.topic(ORDERS);
            String key = IntStream.range(0, 100)
                    .mapToObj(i -> "order-" + i)
                    .filter(each -> shardOf(each, PartitionMap.over(3), 4) == 2)
                    .findFirst()
                    .orElseThrow();

            assertFails(start(node, send("m", Map.of(PropertyNames.SHARDING_KEY, key))), ErrorCode.FAILED);
        }
    }

    @Test
    void anUnknownBrokerIsRejectedWithTheKnownOnes() {
        try (var node = new MessagingFixture(2, false)) {
            assertThatThrownBy(start(node, sendTo(7, "m", Map.of()))::join)
                    .hasRootCauseMessage("broker: broker-a-shard-7 (expected: one of broker-a, broker-a-shard-1)");
        }
    }
}

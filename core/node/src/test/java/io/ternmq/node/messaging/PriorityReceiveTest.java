package io.ternmq.node.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.attribute.Priority;
import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.StateCommands;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PriorityReceiveTest {

    private static final int SHARDS = 3;

    private final MessagingFixture node = new MessagingFixture(SHARDS, true);

    @AfterEach
    void close() {
        node.close();
    }

    private void createTopic(String type) {
        node.topic(new TopicConfig(
                "jobs",
                8,
                8,
                Permission.READ | Permission.WRITE,
                false,
                Map.of(TopicSetting.MESSAGE_TYPE.key(), type)));
    }

    private void send(int shard, int priority, String tag) {
        var message = new Outgoing(
                Integer.toString(priority).getBytes(StandardCharsets.UTF_8),
                Map.of(PropertyNames.PRIORITY, Integer.toString(priority), PropertyNames.TAGS, tag),
                0,
                1);
        var send = new Send(Profile.HTTP, "jobs", MessagingFixture.brokerName(shard), Send.ANY_QUEUE, List.of(message));
        node.<Sent>run((messaging, caller, callback) -> messaging.send(caller, send, callback))
                .join();
    }

    private void send(int shard, int... priorities) {
        IntStream.of(priorities).forEach(priority -> send(shard, priority, "wanted"));
    }

    private CompletableFuture<List<Integer>> receive(int count, long waitMs) {
        Receive receive = Receive.of(Profile.HTTP, "workers", TopicSubscription.parse("jobs", "TAG", "wanted", 0))
                .count(count)
                .waitMs(waitMs);
        return node.<Received>run((messaging, caller, callback) -> {
                    var _ = messaging.receive(caller, receive, callback);
                })
                .thenApply(received -> received.deliveries().stream()
                        .map(delivery ->
                                Integer.valueOf(new String(delivery.view().body(), StandardCharsets.UTF_8)))
                        .toList());
    }

    private List<Integer> receiveEach(int receives, int count) {
        return IntStream.range(0, receives)
                .boxed()
                .flatMap(i -> receive(count, 0).join().stream())
                .toList();
    }

    @Test
    void theHighestPriorityOfAllShardsComesFirst() {
        createTopic("PRIORITY");
        send(0, 0, 1, 7);
        send(1, 2, 6, 6);
        send(2, 3, 5, 7);

        assertThat(receiveEach(10, 1)).containsExactly(7, 7, 6, 6, 5, 3, 2, 1, 0);
    }

    @Test
    void aBatchIsNotFilledWithPrioritiesBelowThoseOfAnotherShard() {
        createTopic("PRIORITY");
        send(0, 0, 1, 7);
        send(1, 4, 4);

        assertThat(receive(10, 0).join()).containsExactly(7);
        assertThat(receive(10, 0).join()).containsExactly(4, 4);
        assertThat(receive(10, 0).join()).containsExactly(1, 0);
    }

    @Test
    void filteredMessagesGiveTheirShardNoPrecedence() {
        createTopic("PRIORITY");
        send(0, 7, "other");
        send(0, 1);
        send(1, 4);

        assertThat(receiveEach(2, 1)).containsExactly(4, 1);
    }

    @ParameterizedTest
    @CsvSource({"100, 0", "50, 2", "0, 4"})
    void thePriorityFactorKeepsLowPrioritiesFromStarving(String factor, int lowOfEight) {
        createTopic("PRIORITY");
        GroupConfig base = GroupConfig.of("workers");
        var group = new GroupConfig(
                base.name(),
                true,
                true,
                false,
                base.retryQueues(),
                base.retryMax(),
                true,
                Map.of(Priority.FACTOR, factor),
                base.retryPolicy());
        IntStream.range(0, SHARDS)
                .forEach(shard -> node.<GroupConfig>ask(shard, outcome -> StateCommands.putGroup(group, outcome)));
        for (int i = 0; i < 8; i++) {
            send(0, 7, 0);
            send(1, 7, 0);
        }

        assertThat(receiveEach(8, 1))
                .hasSize(8)
                .filteredOn(priority -> priority == 0)
                .hasSize(lowOfEight);
    }

    @Test
    void aShardWithoutALeaderIsNotAwaited() {
        createTopic("PRIORITY");
        send(0, 1);
        send(1, 7);
        send(2, 4);
        node.cutOff(1);

        assertThat(receiveEach(3, 1)).containsExactly(4, 1);
    }

    @Test
    void aFrozenShardStallsNoOther() {
        createTopic("PRIORITY");
        send(0, 1, 2);
        send(2, 4);
        node.frozen.add(1);

        for (int priority : List.of(4, 2, 1)) {
            node.priorityResponses.set(0);
            CompletableFuture<List<Integer>> received = receive(1, 0);
            Awaitility.await()
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> node.priorityResponses.get() == SHARDS - 1);
            node.nodeTimeMs.addAndGet(PriorityRanking.RESPONSE_MS_MAX);
            assertThat(received.join()).containsExactly(priority);
        }
    }

    @Test
    void anIdleReceiveWaitsForAMessage() {
        createTopic("PRIORITY");
        CompletableFuture<List<Integer>> received = receive(1, 30_000);
        Awaitility.await()
                .until(() ->
                        node.count((leases, outcome) -> leases.countWaiting("workers", "jobs", outcome)) == SHARDS);

        send(2, 5);

        assertThat(received.join()).containsExactly(5);
    }

    @Test
    void aReceiveFromAnotherTypeOfTopicTakesOneRequest() {
        createTopic("NORMAL");
        IntStream.range(0, SHARDS).forEach(shard -> send(shard, 0));
        node.requests.clear();

        assertThat(receive(1, 0).join()).hasSize(1);
        assertThat(node.requests).singleElement().isInstanceOf(LeaseMessages.class);
    }
}

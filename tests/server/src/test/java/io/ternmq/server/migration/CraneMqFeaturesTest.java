package io.ternmq.server.migration;

import static io.ternmq.server.migration.Features.assertConsumed;
import static io.ternmq.server.migration.Features.await;
import static io.ternmq.server.migration.Features.connect;
import static io.ternmq.server.migration.Features.numbers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.AllocationStrategies;
import io.ternmq.AllocationStrategy;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.Producer;
import io.ternmq.QueueSelectors;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.SendInterceptor;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.server.HttpApi;
import io.ternmq.server.NodePorts;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.registry.RegistryFixture;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** CraneMQ's description, feature by feature, against a server. Its Spring integration is in {@code tests/spring}. */
@SuppressWarnings("try") // a subscription works while it is open, without being referenced
@Tag("soak")
class CraneMqFeaturesTest {
    private static ServerFixture server;
    private static TernMQ mq;

    @BeforeAll
    static void start(@TempDir Path data) {
        server = ServerFixture.start(data);
        mq = connect("tern://" + server.address());
    }

    @AfterAll
    static void stop() {
        mq.close();
        server.close();
    }

    @Test
    void synchronousAsynchronousOneWayAndBatchSends() {
        mq.send(Message.to("sends").body("0"));
        mq.sendAsync(Message.to("sends").body("1")).join();
        mq.sendOneWay(Message.to("sends").body("2"));
        mq.send(List.of(Message.to("sends").body("3"), Message.to("sends").body("4")));
        assertConsumed(mq, "sends", "all-sends", numbers(5));
    }

    @Test
    void orderedAndDelayedMessages() {
        Features.messagesOfOneKeyStayInOrder(mq, 4);
        Features.delayedMessagesWaitFromASecondToAYear(mq);
    }

    @Test
    void sendsTimeOutWhileTheServerIsDownAndDataSurvivesARestart(@TempDir Path data) {
        String address;
        try (var first = ServerFixture.startOnReservedPort(data);
                TernMQ client = connect("tern://" + first.address())) {
            address = first.address();
            client.send(Message.to("kept").body("consumed"));
            assertConsumed(client, "kept", "keeper", List.of("consumed"));
            client.send(Message.to("kept").body("waiting"));
            client.send(Message.to("kept").body("delayed").delay(Duration.ofSeconds(1)));
        }
        try (TernMQ client = connect("tern://" + address)) {
            Producer impatient = client.producer()
                    .timeout(Duration.ofMillis(300))
                    .attempts(2)
                    .open();
            assertThatThrownBy(() -> impatient.send(Message.to("kept").body("lost")))
                    .isInstanceOf(TernMQException.class);
        }
        try (var second = ServerFixture.start(data);
                TernMQ client = connect("tern://" + second.address())) {
            assertConsumed(client, "kept", "keeper", List.of("waiting", "delayed"));
        }
    }

    @Test
    void hooksRunAroundSendsAndHandlers() {
        List<String> events = new CopyOnWriteArrayList<>();
        mq.producer()
                .intercept(new SendInterceptor() {
                    @Override
                    public Message beforeSend(Message message) {
                        return message.tag("hooked");
                    }
                })
                .open()
                .send(Message.to("hooks").body("x"));
        try (var _ = mq.consumer("hooked")
                .intercept((group, messages, next) -> {
                    events.add("before");
                    next.proceed();
                    events.add("after");
                })
                .on("hooks", message -> events.add(message.tag().orElseThrow()))
                .start()) {
            await().untilAsserted(() -> assertThat(events).containsExactly("before", "hooked", "after"));
        }
    }

    @Test
    void selectorsBalanceSendsOverQueues() {
        mq.admin().putTopic("balanced", 4);
        Producer inTurn = mq.producer().selector(QueueSelectors.inTurn()).open();
        Producer byKey = mq.producer().selector(QueueSelectors.byKey()).open();
        assertThat(numbers(4).stream()
                        .map(body ->
                                inTurn.send(Message.to("balanced").body(body)).partition()))
                .doesNotHaveDuplicates();
        assertThat(numbers(4).stream()
                        .map(body -> byKey.send(Message.to("balanced").key("k").body(body))
                                .partition())
                        .distinct())
                .hasSize(1);
    }

    @Test
    void batchPullOfHistoryWithLocalOffsets(@TempDir Path folder) {
        mq.admin().putTopic("history", 1);
        numbers(6).forEach(body -> mq.send(Message.to("history").body(body)));
        Path offsets = folder.resolve("offsets");
        try (Reader reader = mq.reader("history")
                .offsetsIn(offsets)
                .startAt(StartAt.EARLIEST)
                .open()) {
            assertThat(reader.read(4, Features.TIMEOUT))
                    .extracting(ReceivedMessage::text)
                    .isEqualTo(numbers(4));
            reader.commit();
        }
        try (Reader reader = mq.reader("history").offsetsIn(offsets).open()) {
            assertThat(reader.read(4, Features.TIMEOUT))
                    .extracting(ReceivedMessage::text)
                    .containsExactly("4", "5");
            reader.seekToBeginning();
            assertThat(reader.read(1, Features.TIMEOUT))
                    .extracting(ReceivedMessage::text)
                    .containsExactly("0");
        }
    }

    @Test
    void clusteredAndBroadcastConsumption() {
        Features.eachGroupGetsEachMessageOnce(mq);
        Features.broadcastReachesEveryMember(mq);
    }

    @Test
    void filtersRetriesAndDeadLetters() {
        Features.filtersSelectByTagAndProperty(mq);
        Features.failuresAreRetriedAndThenDeadLettered(mq, 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"average", "circular", "consistent-hash"})
    void rebalancingDividesQueuesAndNotifiesMembers(String name) {
        AllocationStrategy strategy = switch (name) {
            case "average" -> AllocationStrategies.average();
            case "circular" -> AllocationStrategies.circular();
            default -> AllocationStrategies.consistentHash();
        };
        mq.admin().putTopic(name, 8);
        Map<TernMQ, Set<Integer>> owned = new ConcurrentHashMap<>();
        Map<TernMQ, Integer> groupSizes = new ConcurrentHashMap<>();
        List<Subscription> members = new ArrayList<>();
        try (TernMQ other =
                PatientClient.at("tern://" + server.address()).instance("other").open()) {
            for (TernMQ client : List.of(mq, other)) {
                members.add(client.consumer(name)
                        .allocate(strategy)
                        .membership((names, partitions) -> {
                            owned.put(
                                    client,
                                    partitions.stream()
                                            .filter(partition ->
                                                    partition.topic().equals(name))
                                            .map(Partition::id)
                                            .collect(Collectors.toSet()));
                            groupSizes.put(client, names.size());
                        })
                        .on(name, message -> {})
                        .start());
            }
            await().untilAsserted(() -> {
                assertThat(groupSizes.values()).containsExactly(2, 2);
                assertThat(owned.values().stream().flatMap(Set::stream))
                        .containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5, 6, 7);
            });
            members.get(1).close();
            await().untilAsserted(() -> assertThat(owned.get(mq)).hasSize(8));
        } finally {
            members.forEach(Subscription::close);
        }
    }

    @Test
    void inactiveConnectionsAreClosed(@TempDir Path data) throws IOException {
        try (var strict = ServerFixture.start(data, "connection.idle-timeout=1s");
                var silent = new Socket(
                        InetAddress.getLoopbackAddress(), strict.server().brokerPort())) {
            silent.setSoTimeout((int) Features.TIMEOUT.toMillis());
            assertThat(silent.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void aGrayReleaseGetsItsMessagesAndLeavesNoneBehind() {
        mq.admin().putTopic("gray", 2);
        List<String> handled = new CopyOnWriteArrayList<>();
        try (var _ = mq.consumer("released")
                .on("gray", message -> handled.add("base " + message.text()))
                .start()) {
            try (var unusedGray = mq.consumer("released")
                    .lane("v2")
                    .on("gray", message -> handled.add("v2 " + message.text()))
                    .start()) {
                mq.send(Message.to("gray").lane("v2").body("1"));
                mq.send(Message.to("gray").body("2"));
                await().untilAsserted(() -> assertThat(handled).containsExactlyInAnyOrder("v2 1", "base 2"));
            }
            mq.send(Message.to("gray").lane("v2").body("3"));
            await().untilAsserted(() -> assertThat(handled).containsExactlyInAnyOrder("v2 1", "base 2", "base 3"));
        }
    }

    @Test
    void severalMastersShareATopic(@TempDir Path data) throws IOException {
        int port = NodePorts.find(1).get(0);
        try (var sharded = ServerFixture.start(
                        data, "server.shards=2", "broker.port=" + port, "grpc.enabled=false", "mqtt.enabled=false");
                TernMQ client = connect("tern://" + sharded.address())) {
            client.admin().putTopic("wide", 2);
            assertThat(numbers(8).stream()
                            .map(body -> client.send(Message.to("wide").body(body))
                                    .partition()
                                    .broker())
                            .distinct())
                    .hasSize(2);
            assertConsumed(client, "wide", "widely", numbers(8));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ZOOKEEPER", "NACOS_2"})
    void otherRegistries(RegistryFixture.Kind kind, @TempDir Path folder) throws Exception {
        Features.clientsFindTheServerInARegistry(kind, folder);
    }

    @Test
    void aPageShowsTheQueues() throws Exception {
        mq.admin().putTopic("shown", 3);
        var http = new HttpApi(server.server().httpPorts().get(0), "");
        assertThat(http.text("GET", "/", "")).contains("<title>TernMQ");
        assertThat(http.get("topics/shown/partitions").get("items")).hasSize(3);
    }
}

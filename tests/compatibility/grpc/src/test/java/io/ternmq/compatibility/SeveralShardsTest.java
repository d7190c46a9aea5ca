package io.ternmq.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.Receiver;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.client.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three shards behave like one for the clients of every protocol. */
@Execution(ExecutionMode.SAME_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("soak")
class SeveralShardsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final List<String> BROKERS = List.of("broker-a", "broker-a-shard-1", "broker-a-shard-2");
    private static final Map<String, String> DEDUPLICATED = Map.of("deduplication.window", "10m");
    private static final Map<String, String> PRIORITIZED = Map.of("message.type", "PRIORITY");
    private static final int KEYS = 12;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final DefaultMQAdminExt admin = new DefaultMQAdminExt(TIMEOUT.toMillis());
    private List<ServerProcess> servers = List.of();
    private GrpcClients clients;
    private DefaultMQProducer remoting;
    private KafkaProducer<String, String> kafka;
    private TernMQ mq;

    /** The protocols whose applications can choose a message's id and shard. */
    enum Sender {
        JAVA,
        REMOTING,
        REST,
        KAFKA
    }

    List<ServerProcess> startServers() {
        return List.of(ServerProcess.start(Map.of("server.shards", "3", "http.port", ServerProcess.OWN_PORT)));
    }

    @BeforeAll
    void start() throws Exception {
        servers = startServers();
        ServerProcess server = servers.get(0);
        clients = new GrpcClients(server);
        remoting = RemotingClients.producer(clients);
        remoting.setSendMsgTimeout((int) TIMEOUT.toMillis());
        admin.setNamesrvAddr(server.address());
        admin.setVipChannelEnabled(false);
        admin.setInstanceName(GrpcClients.unique("admin"));
        admin.start();
        mq = TernMQ.at("tern://" + server.address())
                .set("request.timeout", "30s")
                .transactions("checked", message -> Decision.UNKNOWN)
                .open();
        kafka = new KafkaProducer<>(
                Map.of("bootstrap.servers", server.kafkaAddress()), new StringSerializer(), new StringSerializer());
        Waiting.within(Duration.ofMinutes(2))
                .ignoreExceptions()
                .until(() -> !rest("GET", "topics", "").names().contains("missing"));
    }

    @AfterAll
    void stop() {
        kafka.close(Duration.ZERO);
        mq.close();
        admin.shutdown();
        clients.close();
        servers.forEach(ServerProcess::close);
    }

    @ParameterizedTest
    @EnumSource
    void anIdIsStoredOnceWhicheverShardsReceiveIt(Sender sender) throws Exception {
        String topic = topic(1, DEDUPLICATED);
        for (int first = 0; first < BROKERS.size(); first++) {
            for (int i = 0; i < BROKERS.size(); i++) {
                send(sender, topic, (first + i) % BROKERS.size(), "order-" + first);
            }
        }

        assertThat(stored(topic))
                .extracting(message -> message.text("id", "") + " " + message.text("broker", ""))
                .containsExactlyInAnyOrder("order-0 broker-a", "order-1 broker-a-shard-1", "order-2 broker-a-shard-2");
    }

    private void send(Sender sender, String topic, int shard, String id) throws Exception {
        switch (sender) {
            case JAVA -> producerOf(shard).send(Message.to(topic).id(id).body("m"));
            case REMOTING -> remoting.send(remotingMessage(topic, id), new MessageQueue(topic, BROKERS.get(shard), 0));
            case REST ->
                rest(
                        "POST",
                        "topics/" + topic + "/messages?broker=" + BROKERS.get(shard),
                        "{'id': '" + id + "', 'body': 'm'}");
            case KAFKA -> kafka.send(kafkaRecord(topic, shard, id)).get();
        }
    }

    @Test
    void aTransactionalMessageIsStoredOnceWhicheverShardsCommitIt() throws Exception {
        String topic = topic(1, DEDUPLICATED);
        List<Transaction> transactions = new ArrayList<>();
        for (int key = 0; key < KEYS; key++) {
            transactions.add(
                    mq.prepare(Message.to(topic).id("a").key("key-" + key).body("m")));
        }
        assertThat(transactions.stream().map(each -> each.receipt().partition().broker()))
                .containsAll(BROKERS);

        transactions.forEach(Transaction::commit);

        assertThat(stored(topic)).hasSize(1);
    }

    @Test
    void aDuplicateGetsTheReceiptOfTheOriginalInAnotherShard() throws Exception {
        String topic = topic(1, DEDUPLICATED);
        SendResult original = remoting.send(remotingMessage(topic, "a"), new MessageQueue(topic, BROKERS.get(2), 0));
        SendReceipt delayed =
                producerOf(1).send(Message.to(topic).id("later").body("m").delay(Duration.ofHours(1)));

        assertThat(remoting.send(remotingMessage(topic, "a"), new MessageQueue(topic, BROKERS.get(0), 0))
                        .getOffsetMsgId())
                .isEqualTo(original.getOffsetMsgId());
        assertThat(producerOf(0).send(Message.to(topic).id("later").body("m").delay(Duration.ofHours(2))))
                .isEqualTo(delayed);
        assertThat(producerOf(1)
                        .send(Stream.of("b", "a", "c")
                                .map(id -> Message.to(topic).id(id).body("m"))
                                .toList()))
                .extracting(receipt -> receipt.partition().broker() + "@" + receipt.offset())
                .containsExactly("broker-a-shard-1@0", "broker-a-shard-2@0", "broker-a-shard-1@1");
        assertThat(rest(
                                "POST",
                                "topics/" + topic + "/messages/batch?broker=broker-a",
                                "{'messages': [{'id': 'd', 'body': 'm'}, {'id': 'c', 'body': 'm'}]}")
                        .objects("items"))
                .extracting(receipt -> receipt.text("broker", "") + "@" + receipt.number("offset", -1))
                .containsExactly("broker-a@0", "broker-a-shard-1@1");
    }

    @Test
    void concurrentDuplicatesAreStoredOnceAndEachPartitionKeepsItsOrder() throws Exception {
        String topic = topic(1, DEDUPLICATED);
        int count = 300;
        List<Future<RecordMetadata>> records = new ArrayList<>();
        List<CompletableFuture<SendReceipt>> receipts = new ArrayList<>();
        var producers = List.of(producerOf(0), producerOf(1));
        records.add(kafka.send(kafkaRecord(topic, 2, "0")));
        for (int i = 0; i < count; i++) {
            Message message = Message.to(topic).id(Integer.toString(i)).body("m");
            producers.forEach(producer -> receipts.add(producer.sendAsync(message)));
            records.add(kafka.send(kafkaRecord(topic, 2, Integer.toString(i))));
        }
        for (Future<RecordMetadata> record : records) {
            record.get();
        }

        assertThat(receipts.stream().map(CompletableFuture::join).distinct()).hasSize(count);
        assertThat(stored(topic)).hasSize(count);
        for (String broker : BROKERS) {
            assertThat(stored(topic).stream()
                            .filter(message -> message.text("broker", "").equals(broker))
                            .map(message -> Integer.parseInt(message.text("id", ""))))
                    .isSorted();
        }
    }

    @Test
    void anOrderedMessageIsStoredOnceAfterItsKeyHasMoved() throws Exception {
        String topic = topic(1, DEDUPLICATED);
        for (int partitions = 1; partitions <= 2; partitions++) {
            mq.admin().putTopic(topic, partitions);
            for (int key = 0; key < KEYS; key++) {
                rest(
                        "POST",
                        "topics/" + topic + "/messages",
                        "{'id': 'id-" + key + "', 'orderingKey': 'key-" + key + "', 'body': 'm'}");
            }
        }

        assertThat(stored(topic)).hasSize(KEYS);
    }

    /** Compaction keeps one message for each key and partition. */
    @Test
    void aCompactedTopicHasOnePartitionForEachKey() throws Exception {
        String topic = topic(2, Map.of("cleanup.policy", "COMPACTION"));
        var grpc = clients.producer(topic);
        for (int i = 0; i < 2 * KEYS; i++) {
            String key = "key-" + i / 2;
            mq.producer()
                    .timeout(TIMEOUT)
                    .open()
                    .send(Message.to(topic).key(key).body(key));
            grpc.send(GrpcClients.message(topic, key).setKeys(key).build());
            rest("POST", "topics/" + topic + "/messages", "{'keys': ['" + key + "'], 'body': '" + key + "'}");
            rest("POST", "topics/" + topic + "/messages?key=" + key, key, "text/plain");
        }

        assertOnePartitionForEachBody(topic, 8 * KEYS);
    }

    @Test
    void theFirstOrderedMessagesOfTheJavaClientAreInTheirKeysPartitions() throws Exception {
        String topic = GrpcClients.unique("new");
        var producer = mq.producer().timeout(TIMEOUT).open();
        for (int round = 0; round < 2; round++) {
            List<CompletableFuture<SendReceipt>> sends = IntStream.range(0, 5 * KEYS)
                    .mapToObj(i -> producer.sendAsync(
                            Message.to(topic).orderingGroup("key-" + i % KEYS).body("key-" + i % KEYS)))
                    .toList();
            Map<Partition, Long> offsets = new HashMap<>();
            for (CompletableFuture<SendReceipt> send : sends) {
                SendReceipt receipt = send.join();
                assertThat(receipt.offset()).isGreaterThan(offsets.getOrDefault(receipt.partition(), -1L));
                offsets.put(receipt.partition(), receipt.offset());
            }
            assertThat(mq.admin().topic(topic)).isPresent(); // also refreshes the route
        }
        var grpc = clients.producer(topic);
        for (int i = 0; i < KEYS; i++) {
            grpc.send(GrpcClients.message(topic, "key-" + i)
                    .setMessageGroup("key-" + i)
                    .build());
        }

        assertOnePartitionForEachBody(topic, 11 * KEYS);
    }

    @Test
    void theFirstOrderedMessagesOfARemotingProducerAreInTheirKeysPartitions() throws Exception {
        String topic = GrpcClients.unique("new");
        // The second producer finds the topic's own route.
        for (DefaultMQProducer producer : List.of(remoting, RemotingClients.producer(clients))) {
            for (int key = 2 * KEYS; key > 0; key--) {
                var message = new org.apache.rocketmq.common.message.Message(topic, ("key-" + key).getBytes(UTF_8));
                producer.send(message, new SelectMessageQueueByHash(), key, TIMEOUT.toMillis());
            }
        }

        assertOnePartitionForEachBody(topic, 4 * KEYS);
    }

    @Test
    void aGrpcConsumerGetsEachKeyInOrderAfterPartitionsWereAdded() throws Exception {
        String topic = topic(1, Map.of());
        String group = clients.group("ordered", true, 16);
        var producer = clients.producer(topic);
        List<Integer> partitions = List.of(2, 5, 5);
        for (int round = 0; round < partitions.size(); round++) {
            for (int key = 0; key < KEYS; key++) {
                producer.send(GrpcClients.message(topic, "" + round)
                        .setMessageGroup("key-" + key)
                        .build());
            }
            mq.admin().putTopic(topic, partitions.get(round));
        }

        Map<String, List<String>> handled = new ConcurrentHashMap<>();
        var _ = clients.pushConsumer(group, topic, message -> {
            handled.computeIfAbsent(message.getMessageGroup().orElseThrow(), key -> new CopyOnWriteArrayList<>())
                    .add(UTF_8.decode(message.getBody()).toString());
            return ConsumeResult.SUCCESS;
        });

        Waiting.within(Duration.ofMinutes(1))
                .until(() -> handled.values().stream().mapToInt(List::size).sum() >= KEYS * partitions.size());
        assertThat(handled.values()).hasSize(KEYS).containsOnly(List.of("0", "1", "2"));
    }

    @Test
    void keysKeepTheirOrderWhileATopicOutsideTheFirstShardGrowsUnevenly() throws Exception {
        String topic = topicOutsideTheFirstShard();
        var producer = clients.producer(topic);
        List<Integer> totals = List.of(2, 4, 5, 5);
        for (int round = 0; round < totals.size(); round++) {
            for (int key = 0; key < KEYS; key++) {
                producer.send(GrpcClients.message(topic, "" + 2 * round)
                        .setMessageGroup("key-" + key)
                        .build());
                mq.producer()
                        .timeout(TIMEOUT)
                        .open()
                        .send(Message.to(topic).orderingGroup("key-" + key).body("" + (2 * round + 1)));
            }
            mq.admin().putTopicWithTotal(topic, totals.get(round), Map.of());
        }

        Map<String, List<String>> handled = new ConcurrentHashMap<>();
        var _ = clients.pushConsumer(clients.group("ordered", true, 16), topic, message -> {
            handled.computeIfAbsent(message.getMessageGroup().orElseThrow(), key -> new CopyOnWriteArrayList<>())
                    .add(UTF_8.decode(message.getBody()).toString());
            return ConsumeResult.SUCCESS;
        });

        Waiting.within(Duration.ofMinutes(1))
                .until(() -> handled.values().stream().mapToInt(List::size).sum() >= 2 * KEYS * totals.size());
        assertThat(handled.values()).hasSize(KEYS).containsOnly(List.of("0", "1", "2", "3", "4", "5", "6", "7"));
        assertThat(admin.examineTopicStats(topic).getOffsetTable()).hasSize(5);
        assertThat(kafka.partitionsFor(topic)).hasSize(5);
    }

    /** A gRPC consumer learns only at its start whether its group is ordered. */
    @Test
    void everyShardHasAGroupOnceTheFirstHasConfirmedIt() throws Exception {
        var brokers = admin.examineBrokerClusterInfo().getBrokerAddrTable().values();
        for (int i = 0; i < 5; i++) {
            var config = new SubscriptionGroupConfig();
            config.setGroupName(GrpcClients.unique("ordered"));
            config.setConsumeMessageOrderly(true);

            admin.createAndUpdateSubscriptionGroupConfig(servers.get(0).brokerAddress(), config);

            for (var broker : brokers) {
                assertThat(admin.examineSubscriptionGroupConfig(broker.selectBrokerAddr(), config.getGroupName()))
                        .returns(true, SubscriptionGroupConfig::isConsumeMessageOrderly);
            }
        }
    }

    @Test
    void aRequestToATopicOutsideTheFirstShardGetsItsReply() throws Exception {
        String topic = topicOutsideTheFirstShard();
        var _ = RemotingClients.consumer(
                clients, clients.group("responders", false, 16), topic, (requests, context) -> {
                    try {
                        remoting.send(MessageUtil.createReplyMessage(requests.get(0), "pong".getBytes(UTF_8)));
                    } catch (Exception e) {
                        throw new IllegalStateException(e);
                    }
                    return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                });

        assertThat(RemotingClients.producer(clients)
                        .request(remotingMessage(topic, "ping"), TIMEOUT.toMillis())
                        .getBody())
                .asString(UTF_8)
                .isEqualTo("pong");
    }

    /** Returns a topic with one partition. The topics that land in the first shard make it the fullest. */
    private String topicOutsideTheFirstShard() {
        String topic;
        do {
            topic = GrpcClients.unique("small");
            mq.admin().putTopicWithTotal(topic, 1, Map.of());
        } while (mq.admin()
                .topic(topic)
                .orElseThrow()
                .partitions()
                .get(0)
                .broker()
                .equals(BROKERS.get(0)));
        return topic;
    }

    private void assertOnePartitionForEachBody(String topic, int count) throws Exception {
        List<JsonObject> messages = stored(topic);
        assertThat(messages).hasSize(count);
        assertThat(messages.stream().map(message -> message.text("broker", ""))).containsAll(BROKERS);
        assertThat(messages.stream()
                        .collect(Collectors.groupingBy(
                                message -> message.text("body", ""),
                                Collectors.mapping(
                                        message -> message.text("broker", "") + "/" + message.number("partition", -1),
                                        Collectors.toSet()))))
                .hasSizeGreaterThanOrEqualTo(KEYS)
                .allSatisfy((key, partitions) -> assertThat(partitions).as(key).hasSize(1));
    }

    @Test
    void mqadminChangesTopicsThroughAnyShard() throws Exception {
        String topic = GrpcClients.unique("orders");
        for (int shard = 2; shard >= 1; shard--) {
            int queues = 4 - shard;
            admin.createAndUpdateTopicConfig(address(shard), new TopicConfig(topic, queues, queues));
            for (int each = 0; each < BROKERS.size(); each++) {
                assertThat(admin.examineTopicConfig(address(each), topic).getWriteQueueNums())
                        .isEqualTo(queues);
            }
        }

        admin.deleteTopicInBroker(Set.of(address(1)), topic);

        for (int each = 0; each < BROKERS.size(); each++) {
            String address = address(each);
            assertThatThrownBy(() -> admin.examineTopicConfig(address, topic)).hasMessageContaining(topic);
        }
    }

    @Test
    void mqadminChangesGroupsThroughAnyShard() throws Exception {
        var group = new SubscriptionGroupConfig();
        group.setGroupName(GrpcClients.unique("billing"));
        for (int shard = 2; shard >= 1; shard--) {
            group.setRetryMaxTimes(shard);
            admin.createAndUpdateSubscriptionGroupConfig(address(shard), group);
            for (int each = 0; each < BROKERS.size(); each++) {
                assertThat(admin.examineSubscriptionGroupConfig(address(each), group.getGroupName())
                                .getRetryMaxTimes())
                        .isEqualTo(shard);
            }
        }

        admin.deleteSubscriptionGroup(address(1), group.getGroupName(), true);

        assertThat(mq.admin().groups()).doesNotContain(group.getGroupName());
    }

    @Test
    void aTraceHasTheEventsOfAllShards() throws Exception {
        String topic = topic(1, Map.of());
        String id =
                remoting.send(remotingMessage(topic, GrpcClients.unique("id"))).getMsgId();
        for (int shard = 0; shard < BROKERS.size(); shard++) {
            String event = String.join(
                    "\u0001", "SubBefore", Integer.toString(9 - shard), "region", "group-" + shard, "r", id, "0", "");
            var trace = new org.apache.rocketmq.common.message.Message(
                    "RMQ_SYS_TRACE_TOPIC", "", id, (event + "\u0002").getBytes(UTF_8));
            remoting.send(trace, new MessageQueue(trace.getTopic(), BROKERS.get(shard), 0));
        }

        assertThat(rest("GET", "topics/" + topic + "/messages/" + id + "/trace", "")
                        .objects("reports"))
                .extracting(report -> report.text("group", ""))
                .containsExactly("group-2", "group-1", "group-0");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    void theJavaClientReceivesTheHighestPriorityOfAllShardsFirst(int batchSize) throws Exception {
        // Repeated, because a receive skips a shard that a busy machine has stalled.
        Waiting.within(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(receivedPriorities(batchSize)).containsExactly(7, 7, 6, 6, 5, 3, 2, 1, 0));
    }

    private List<Integer> receivedPriorities(int batchSize) throws Exception {
        String topic = topic(8, PRIORITIZED);
        sendPriorities(topic, 0, 0, 1, 7);
        sendPriorities(topic, 1, 2, 6, 6);
        sendPriorities(topic, 2, 3, 5, 7);
        List<Integer> priorities = new ArrayList<>();
        try (Receiver receiver =
                mq.receiver(clients.group("workers", false, 16), topic).open()) {
            while (priorities.size() < 9) {
                List<Lease> leases = receiver.receive(batchSize, TIMEOUT);
                assertThat(leases).isNotEmpty();
                leases.forEach(lease -> priorities.add(lease.message().priority()));
                leases.forEach(Lease::ack);
            }
        }
        return priorities;
    }

    private void sendPriorities(String topic, int shard, int... priorities) throws Exception {
        for (int priority : priorities) {
            rest(
                    "POST",
                    "topics/" + topic + "/messages?broker=" + BROKERS.get(shard),
                    "{'priority': " + priority + ", 'body': 'm'}");
        }
    }

    @Test
    void onlyTernMqsOwnLagCountsAShardWithoutAnOffset() throws Exception {
        String topic = topic(1, Map.of());
        String group = clients.group("billing", false, 16);
        for (int shard = 0; shard < BROKERS.size(); shard++) {
            producerOf(shard).send(Collections.nCopies(2, Message.to(topic).body("m")));
        }
        var settings =
                Map.<String, Object>of("bootstrap.servers", servers.get(0).kafkaAddress());
        var polled = new TopicPartition(topic, 1);
        try (var kafkaAdmin = org.apache.kafka.clients.admin.Admin.create(settings)) {
            kafkaAdmin
                    .alterConsumerGroupOffsets(group, Map.of(polled, new OffsetAndMetadata(1)))
                    .all()
                    .get();

            assertThat(kafkaAdmin
                            .listConsumerGroupOffsets(group)
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .containsOnlyKeys(polled);
        }
        Waiting.within(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(() -> {
            assertThat(admin.examineConsumeStats(group).getOffsetTable())
                    .containsOnlyKeys(new MessageQueue(topic, BROKERS.get(1), 0));
            assertThat(rest("GET", "groups/" + group, "").number("lagMessages", -1))
                    .isEqualTo(5);
        });
    }

    private String topic(int partitions, Map<String, String> attributes) {
        String topic = GrpcClients.unique("orders");
        mq.admin().putTopic(topic, partitions, attributes);
        return topic;
    }

    private String address(int shard) throws Exception {
        return admin.examineBrokerClusterInfo()
                .getBrokerAddrTable()
                .get(BROKERS.get(shard))
                .selectBrokerAddr();
    }

    private io.ternmq.Producer producerOf(int shard) {
        return mq.producer()
                .timeout(TIMEOUT)
                .selector((message, partitions) -> partitions.get(shard))
                .open();
    }

    private static org.apache.rocketmq.common.message.Message remotingMessage(String topic, String id) {
        var message = new org.apache.rocketmq.common.message.Message(topic, "m".getBytes(UTF_8));
        MessageClientIDSetter.setUniqID(message);
        message.getProperties().put(MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX, id);
        return message;
    }

    private static ProducerRecord<String, String> kafkaRecord(String topic, int partition, String id) {
        var record = new ProducerRecord<String, String>(topic, partition, null, "m");
        record.headers().add("tern-id", id.getBytes(UTF_8));
        return record;
    }

    /** Returns the topic's messages, oldest first. */
    private List<JsonObject> stored(String topic) throws Exception {
        return rest("GET", "topics/" + topic + "/messages?limit=1000&order=oldest", "")
                .objects("items");
    }

    private JsonObject rest(String method, String path, String json) throws Exception {
        return rest(method, path, json.replace('\'', '"'), "application/json");
    }

    private JsonObject rest(String method, String path, String body, String type) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + servers.get(0).httpPort() + "/api/v1/" + path))
                .header("Content-Type", type)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .timeout(TIMEOUT)
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        return JsonObject.read(response.body());
    }
}

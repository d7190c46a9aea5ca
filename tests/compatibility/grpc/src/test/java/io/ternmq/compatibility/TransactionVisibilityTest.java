package io.ternmq.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Lease;
import io.ternmq.ReceiverBuilder;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.client.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What the consumers of each protocol get of Kafka's transactions. Each shard has two partitions of the topic. */
@Tag("slow")
@Execution(ExecutionMode.SAME_THREAD)
class TransactionVisibilityTest {
    private static final int SHARDS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(100);

    private static ServerProcess server;

    private final String topic = GrpcClients.unique("orders");
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final GrpcClients clients = new GrpcClients(server);
    private final List<Poll> polls = new ArrayList<>();
    private TernMQ mq;

    enum Protocol {
        JAVA_READER,
        JAVA_RECEIVER,
        JAVA_ORDERED,
        REMOTING,
        GRPC,
        REST,
        REST_BROWSE,
        KAFKA_READ_COMMITTED,
        KAFKA_SHARE,
        MQTT,
        MQTT_SHARED
    }

    private interface Poll {
        void run() throws Exception;
    }

    @BeforeAll
    static void start() {
        server = ServerProcess.start(Map.of(
                "server.shards",
                "" + SHARDS,
                "http.port",
                ServerProcess.OWN_PORT,
                "mqtt.port",
                ServerProcess.OWN_PORT));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void connect() {
        mq = clients.opened(TernMQ.at("tern://" + server.address())
                .set("request.timeout", "60s")
                .open());
        mq.admin().putTopic(topic, 2);
    }

    @AfterEach
    void disconnect() {
        clients.close();
    }

    @Test
    void everyProtocolGetsOnlyCommittedRecordsAndAllOfThem() throws Exception {
        Map<Protocol, Set<String>> received = new EnumMap<>(Protocol.class);
        for (Protocol protocol : Protocol.values()) {
            received.put(protocol, ConcurrentHashMap.newKeySet());
            subscribe(protocol, received.get(protocol));
        }
        var plain = producer(Map.of());

        begin("aborted").abortTransaction();
        begin("committed").commitTransaction();
        var first = begin("committed later");
        var second = begin("aborted later");
        send(plain, 0, "behind");
        send(plain, 1, "beside");
        await(received, "committed", "beside");

        first.commitTransaction();
        await(received, "committed", "beside", "committed later");

        second.abortTransaction();
        await(received, "committed", "beside", "committed later", "behind");

        begin("aborted last").abortTransaction();
        Waiting.within(TIMEOUT).untilAsserted(() -> {
            assertThat(mq.admin().lag(Protocol.JAVA_RECEIVER.name(), topic).messages())
                    .isZero();
            assertThat(rest("GET", "groups/" + Protocol.REST).number("lagMessages", -1))
                    .isZero();
        });
    }

    @Test
    void anMqttSessionGetsHeldBackMessagesAfterACrash() throws Exception {
        Set<String> received = ConcurrentHashMap.newKeySet();
        mqtt("device", received).subscribe(topic + "/#", 1);
        var plain = producer(Map.of());
        var open = begin("open");
        send(plain, 0, "behind");
        send(plain, 1, "beside");
        await(Map.of(Protocol.MQTT, received), "beside");

        server.kill();
        server.startAgain();
        open.commitTransaction();
        var _ = mqtt("device", received);

        await(Map.of(Protocol.MQTT, received), "beside", "open", "behind");
    }

    @Test
    void aNewSubscriptionGetsRetainedMessagesBehindAnOpenTransaction() throws Exception {
        send(begin("open"), 1, "open");
        Set<String> received = ConcurrentHashMap.newKeySet();
        MqttClient client = mqtt("sensor", received);
        for (int i = 0; i < SHARDS; i++) {
            client.publish(topic + "/" + i, ("retained " + i).getBytes(UTF_8), 1, true);
        }

        client.subscribe(topic + "/#", 1);

        await(Map.of(Protocol.MQTT, received), "retained");
    }

    private void await(Map<Protocol, Set<String>> received, String... kinds) {
        List<String> expected = Stream.of(kinds)
                .flatMap(kind -> IntStream.range(0, SHARDS).mapToObj(shard -> kind + " " + shard))
                .toList();
        Waiting.within(TIMEOUT).untilAsserted(() -> {
            for (Poll poll : polls) {
                poll.run();
            }
            assertThat(received)
                    .allSatisfy((protocol, bodies) -> assertThat(List.copyOf(bodies))
                            .as(protocol.name())
                            .containsExactlyInAnyOrderElementsOf(expected));
        });
    }

    private void subscribe(Protocol protocol, Set<String> bodies) throws Exception {
        String group = protocol.name();
        switch (protocol) {
            case JAVA_READER -> {
                var reader = mq.reader(topic).startAt(StartAt.EARLIEST).open();
                polls.add(() -> reader.read(32, POLL).forEach(message -> bodies.add(message.text())));
            }
            case JAVA_RECEIVER -> receive(mq.receiver(group, topic), bodies);
            case JAVA_ORDERED -> receive(mq.receiver(group, topic).ordered(), bodies);
            case REMOTING ->
                RemotingClients.consumer(clients, group, topic, (messages, context) -> {
                    messages.forEach(message -> bodies.add(new String(message.getBody(), UTF_8)));
                    return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                });
            case GRPC ->
                clients.pushConsumer(clients.group(group, false, 16), topic, message -> {
                    bodies.add(UTF_8.decode(message.getBody()).toString());
                    return ConsumeResult.SUCCESS;
                });
            case REST ->
                polls.add(() -> {
                    for (JsonObject taken : rest("POST", "groups/REST/take?wait=0s&lease=1m&topic=" + topic)
                            .objects("items")) {
                        bodies.add(taken.object("message").text("body", ""));
                        rest("POST", "leases/" + taken.text("lease", "") + "/acknowledge");
                    }
                });
            case REST_BROWSE ->
                polls.add(() -> rest("GET", "topics/" + topic + "/messages?limit=100")
                        .objects("items")
                        .forEach(message -> bodies.add(message.text("body", ""))));
            case KAFKA_READ_COMMITTED -> fetch(bodies);
            case KAFKA_SHARE -> share(group, bodies);
            case MQTT -> mqtt(group, bodies).subscribe(topic + "/#", 1);
            case MQTT_SHARED -> mqtt(group, bodies).subscribe("$share/workers/" + topic + "/#", 1);
        }
    }

    private void receive(ReceiverBuilder builder, Set<String> bodies) {
        var receiver = builder.startAt(StartAt.EARLIEST).open();
        polls.add(() -> {
            for (Lease lease : receiver.receive(32, TIMEOUT.dividedBy(2), POLL)) {
                bodies.add(lease.message().text());
                lease.ack();
            }
        });
    }

    private void fetch(Set<String> bodies) {
        var consumer = clients.opened(new KafkaConsumer<>(
                kafka(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest")),
                new StringDeserializer(),
                new StringDeserializer()));
        consumer.assign(IntStream.range(0, 2 * SHARDS)
                .mapToObj(i -> new TopicPartition(topic, i))
                .toList());
        polls.add(() -> consumer.poll(POLL).forEach(record -> bodies.add(record.value())));
    }

    private void share(String group, Set<String> bodies) throws Exception {
        try (Admin admin = Admin.create(kafka(Map.of()))) {
            var earliest =
                    new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), List.of(earliest)))
                    .all()
                    .get();
        }
        var consumer = clients.opened(new KafkaShareConsumer<>(
                kafka(Map.of("group.id", group)), new StringDeserializer(), new StringDeserializer()));
        consumer.subscribe(List.of(topic));
        polls.add(() -> consumer.poll(POLL).forEach(record -> bodies.add(record.value())));
    }

    private MqttClient mqtt(String id, Set<String> bodies) throws MqttException {
        var client = new MqttClient("tcp://127.0.0.1:" + server.mqttPort(), id, new MemoryPersistence());
        client.setCallback(new MqttCallback() {
            @Override
            public void messageArrived(String name, MqttMessage message) {
                bodies.add(new String(message.getPayload(), UTF_8));
            }

            @Override
            public void connectionLost(Throwable cause) {}

            @Override
            public void deliveryComplete(IMqttDeliveryToken token) {}
        });
        var persistent = new MqttConnectOptions();
        persistent.setCleanSession(false);
        Waiting.within(TIMEOUT).ignoreExceptions().untilAsserted(() -> client.connect(persistent));
        var _ = clients.opened((AutoCloseable) () -> {
            client.disconnectForcibly(0, 1, false);
            client.close(true);
        });
        return client;
    }

    private KafkaProducer<String, String> begin(String kind) throws Exception {
        var producer =
                producer(Map.of("transactional.id", GrpcClients.unique("id"), "transaction.timeout.ms", 600_000));
        producer.initTransactions();
        producer.beginTransaction();
        send(producer, 0, kind);
        return producer;
    }

    private void send(KafkaProducer<String, String> producer, int queueId, String kind) throws Exception {
        for (int shard = 0; shard < SHARDS; shard++) {
            producer.send(new ProducerRecord<>(topic, queueId * SHARDS + shard, null, kind + " " + shard))
                    .get();
        }
    }

    private KafkaProducer<String, String> producer(Map<String, Object> settings) {
        var producer = new KafkaProducer<>(kafka(settings), new StringSerializer(), new StringSerializer());
        var _ = clients.opened((AutoCloseable) () -> producer.close(Duration.ZERO));
        return producer;
    }

    private static Map<String, Object> kafka(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", server.kafkaAddress());
        return all;
    }

    private JsonObject rest(String method, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.httpPort() + "/api/v1/" + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        return JsonObject.read(response.body().isEmpty() ? "{}" : response.body());
    }
}

package io.ternmq.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What MQTT devices get from the senders of each other protocol, on a server with two shards. */
@Tag("slow")
@Execution(ExecutionMode.SAME_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MqttBackEndTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int DEVICES = 4;
    private static final int RETAINED_MAX = 128;
    private static final Map<String, String> SET = Map.of("MQTT_RETAIN", "true");

    private static ServerProcess server;

    private final String topic = GrpcClients.unique("devices");
    private final GrpcClients clients = new GrpcClients(server);
    private TernMQ mq;

    enum Protocol {
        JAVA,
        JAVA_BATCH,
        KAFKA,
        REMOTING,
        GRPC,
        REST
    }

    private interface Sender {
        void send(String tag, String body, Map<String, String> properties) throws Exception;
    }

    @BeforeAll
    static void start() {
        server = ServerProcess.start(Map.of(
                "server.shards",
                "2",
                "http.port",
                ServerProcess.OWN_PORT,
                "mqtt.port",
                ServerProcess.OWN_PORT,
                "mqtt.retain-filters",
                "+/config/#",
                "mqtt.retained-max",
                Integer.toString(RETAINED_MAX)));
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
        mq.admin().putTopic(topic, 1);
    }

    @AfterEach
    void disconnect() {
        clients.close();
    }

    @ParameterizedTest
    @EnumSource
    void aBackEndSetsAndClearsRetainedMessages(Protocol protocol) throws Exception {
        Sender sender = sender(protocol);
        BlockingQueue<String> live = subscribe(device());

        for (int device = 0; device < DEVICES; device++) {
            sender.send("config/" + device, "v1", SET);
            assertThat(next(live)).isEqualTo("config/" + device + " QoS 1 v1");
        }
        sender.send("config/0", "v2", SET);
        sender.send("config/1", "ignored", Map.of("MQTT_RETAIN", "clear"));
        sender.send("config/2", "not retained", Map.of());
        sender.send("other", "outside the filters", SET);

        assertThat(List.of(next(live), next(live), next(live), next(live))).contains("config/1 QoS 1 ");
        assertThat(retained()).containsExactlyInAnyOrder("config/0 QoS 1 v2", "config/2 QoS 1 v1", "config/3 QoS 1 v1");
    }

    @Test
    @Order(Integer.MAX_VALUE) // it leaves the limit full
    void aTopicThatFillsTheLimitOfRetainedMessagesLeavesRoomForOthers() throws Exception {
        String large = GrpcClients.unique("large");
        mq.admin().putTopic(large, 1);
        BlockingQueue<String> live = subscribe(device());
        BlockingQueue<String> filled = new LinkedBlockingQueue<>();
        device().subscribe(large + "/#", 1, (name, message) -> filled.add(name));
        for (int i = 0; i < RETAINED_MAX * 9 / 8; i++) {
            mq.send(Message.to(large).tag("config/" + i).body("v1").withProperties(SET));
            assertThat(next(filled)).endsWith("/" + i);
        }

        sender(Protocol.JAVA).send("config/0", "v1", SET);

        assertThat(next(live)).isEqualTo("config/0 QoS 1 v1");
        assertThat(retained()).containsExactly("config/0 QoS 1 v1");
    }

    @Test
    void anAcknowledgedRequestSurvivesACrash() throws Exception {
        Sender sender = sender(Protocol.JAVA);
        for (int device = 0; device < DEVICES; device++) {
            sender.send("config/" + device, "v1", SET);
        }
        Waiting.within(TIMEOUT).untilAsserted(() -> assertThat(retained()).hasSize(DEVICES));
        for (int device = 0; device < DEVICES; device++) {
            sender.send("config/" + device, "v2", SET);
        }

        server.kill();
        server.startAgain();

        Waiting.within(TIMEOUT)
                .untilAsserted(() -> assertThat(retained()).hasSize(DEVICES).allMatch(each -> each.endsWith("v2")));
    }

    @ParameterizedTest
    @EnumSource
    void copiedPropertiesDoNotMakeAMessageThatOfADevice(Protocol protocol) throws Exception {
        BlockingQueue<String> live = subscribe(device());

        sender(protocol)
                .send("config/7", "reply", Map.of("MQTT_CLIENT", "valve", "MQTT_RETAIN", "true", "MQTT_USER", "valve"));

        assertThat(next(live)).isEqualTo("config/7 QoS 1 reply");
        assertThat(retained()).isEmpty();
        assertThat(headerNames()).contains("MQTT_CLIENT").doesNotContain("MQTT_USER");
    }

    @ParameterizedTest
    @EnumSource(names = {"JAVA_BATCH", "KAFKA"})
    void aCopiedClientIdAloneDoesNotLowerTheQos(Protocol protocol) throws Exception {
        BlockingQueue<String> live = subscribe(device());

        sender(protocol).send("7", "reply", Map.of("MQTT_CLIENT", "valve"));

        assertThat(next(live)).isEqualTo("7 QoS 1 reply");
    }

    @Test
    void aUserAmongBinaryHeadersIsRemovedToo() {
        mq.send(Message.to(topic)
                .body("forged")
                .header("MQTT_USER", "valve".getBytes(UTF_8))
                .header("MQTT_USER", null)
                .header("trace", new byte[] {-1}));

        assertThat(headerNames()).containsExactlyInAnyOrder("trace", "tern-id");
    }

    private Sender sender(Protocol protocol) throws Exception {
        return switch (protocol) {
            case JAVA ->
                (tag, body, properties) ->
                        mq.send(Message.to(topic).tag(tag).body(body).withProperties(properties));
            case JAVA_BATCH -> this::sendAmongOthers;
            case KAFKA -> kafkaSender();
            case REMOTING -> {
                var producer = RemotingClients.producer(clients);
                yield (tag, body, properties) -> {
                    var message = new org.apache.rocketmq.common.message.Message(topic, tag, body.getBytes(UTF_8));
                    properties.forEach(message::putUserProperty);
                    producer.send(message, TIMEOUT.toMillis());
                };
            }
            case GRPC -> {
                var producer = clients.producer(topic);
                yield (tag, body, properties) -> {
                    var message = GrpcClients.message(topic, body).setTag(tag);
                    properties.forEach(message::addProperty);
                    producer.send(message.build());
                };
            }
            case REST -> this::post;
        };
    }

    /** The client packs concurrent sends into a record batch. The subscribers of this test ignore the other ones. */
    private void sendAmongOthers(String tag, String body, Map<String, String> properties) {
        CompletableFuture.allOf(IntStream.range(0, 50)
                        .mapToObj(i -> i == 40
                                ? Message.to(topic).tag(tag).body(body).withProperties(properties)
                                : Message.to(topic).tag("filler").body("filler"))
                        .map(mq::sendAsync)
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    private Sender kafkaSender() {
        var producer = clients.opened(new KafkaProducer<>(
                Map.of("bootstrap.servers", server.kafkaAddress()), new StringSerializer(), new StringSerializer()));
        return (tag, body, properties) -> {
            var record = new ProducerRecord<String, String>(topic, tag, body);
            record.headers().add("tern-tag", tag.getBytes(UTF_8));
            properties.forEach((name, value) -> record.headers().add(name, value.getBytes(UTF_8)));
            producer.send(record).get();
        };
    }

    private void post(String tag, String body, Map<String, String> properties) throws Exception {
        String json = "{\"body\": \"%s\", \"tag\": \"%s\", \"properties\": {%s}}"
                .formatted(
                        body,
                        tag,
                        properties.entrySet().stream()
                                .map(each -> "\"%s\": \"%s\"".formatted(each.getKey(), each.getValue()))
                                .collect(Collectors.joining(",")));
        URI uri = URI.create("http://127.0.0.1:" + server.httpPort() + "/api/v1/topics/" + topic + "/messages");
        HttpResponse<String> response = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(
                        HttpRequest.newBuilder(uri)
                                .header("Content-Type", "application/json")
                                .POST(HttpRequest.BodyPublishers.ofString(json))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
    }

    /** Returns the names of the headers that Kafka's consumer gets with the topic's records. */
    private List<String> headerNames() {
        try (var consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        server.kafkaAddress(),
                        "auto.offset.reset",
                        "earliest",
                        "fetch.max.wait.ms",
                        10),
                new StringDeserializer(),
                new StringDeserializer())) {
            var partitions = List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1));
            consumer.assign(partitions);
            List<String> names = new ArrayList<>();
            consumer.endOffsets(partitions).forEach((partition, end) -> {
                while (consumer.position(partition) < end) {
                    consumer.poll(Duration.ofMillis(100))
                            .forEach(record -> record.headers().forEach(header -> names.add(header.key())));
                }
            });
            return names;
        }
    }

    /** Returns what a new subscriber gets before a message that it publishes itself. */
    private List<String> retained() throws Exception {
        MqttClient device = device();
        BlockingQueue<String> received = subscribe(device);
        device.publish(topic + "/end", new byte[0], 1, false);
        List<String> retained = new ArrayList<>();
        for (String each = next(received); !each.startsWith("end"); each = next(received)) {
            retained.add(each);
        }
        return retained;
    }

    private BlockingQueue<String> subscribe(MqttClient device) throws MqttException {
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        device.subscribe(topic + "/#", 1, (name, message) -> {
            String tag = name.substring(topic.length()).replaceFirst("/", "");
            if (!tag.equals("filler")) {
                received.add(tag + " QoS " + message.getQos() + " " + new String(message.getPayload(), UTF_8));
            }
        });
        return received;
    }

    private MqttClient device() throws MqttException {
        var client = new MqttClient(
                "tcp://127.0.0.1:" + server.mqttPort(), MqttClient.generateClientId(), new MemoryPersistence());
        Waiting.within(TIMEOUT).ignoreExceptions().untilAsserted(client::connect);
        var _ = clients.opened((AutoCloseable) () -> {
            client.disconnectForcibly(0, 1, false);
            client.close(true);
        });
        return client;
    }

    private static String next(BlockingQueue<String> received) throws InterruptedException {
        String next = received.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        return next;
    }
}

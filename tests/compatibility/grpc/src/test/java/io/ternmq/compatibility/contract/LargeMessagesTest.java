package io.ternmq.compatibility.contract;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.compatibility.ServerGroup;
import io.ternmq.compatibility.contract.ProtocolClient.Subscription;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Records beyond 4 MiB, on servers with the least memory that the highest limit needs. */
@Execution(ExecutionMode.SAME_THREAD)
class LargeMessagesTest {
    private static final String TOPIC = "large";
    private static final User USER = new User("anybody", "any-secret", "");
    private static final int LARGEST = 16 << 20;

    /** RocketMQ's remoting client reads frames of at most 16 MiB. */
    private static final int NEARLY_LARGEST = LARGEST - (64 << 10);

    private static final Map<String, String> SETTINGS =
            Map.of("kafka.message-size-max", "16MiB", "TERN_HEAP", "512m", "TERN_DIRECT", "192m");

    private final List<ProtocolClient> clients = new ArrayList<>();
    private ServerGroup servers;

    @AfterEach
    void stop() throws Exception {
        clients.forEach(ProtocolClient::closeInBackground);
        String logs = servers.logs();
        servers.close();
        assertThat(logs).doesNotContain("OutOf");
    }

    @Test
    void kafkasClientsGetTheLimitThatTheServerStates() throws Exception {
        servers = ServerGroup.standalone(SETTINGS);
        assertThat(createTopic()).isEqualTo(LARGEST);

        sendAndReadTheLargest();

        assertThatThrownBy(() -> send(body(LARGEST + 1), "none"))
                .hasCauseInstanceOf(RecordTooLargeException.class)
                .hasMessageContaining("kafka.message-size-max");
    }

    @Test
    @Tag("soak")
    void aClusterReplicatesThem() throws Exception {
        servers = ServerGroup.cluster(3, SETTINGS);
        var _ = createTopic();
        List<Integer> sent = sendAndReadTheLargest();

        servers.restart(Map.of());

        assertThat(read(sent.size())).isEqualTo(sent);
    }

    @Test
    @Tag("soak")
    void otherProtocolsReceiveAndRetryThemAlsoWithALowerLimit(@TempDir Path backups) throws Exception {
        servers = ServerGroup.standalone(SETTINGS);
        var _ = createTopic();
        byte[] body = body(NEARLY_LARGEST);
        send(body, "none");

        servers.restart(Map.of("kafka.message-size-max", "4MiB"));

        // Not MQTT, because Paho applies the server's maximum packet size to the packets that it receives.
        for (Protocol protocol : List.of(Protocol.REMOTING, Protocol.GRPC, Protocol.HTTP, Protocol.JAVA)) {
            List<Integer> attempts = subscribe(protocol);
            patiently().alias(protocol.name()).until(() -> attempts.size() >= 2);
            assertThat(attempts).containsOnly(Arrays.hashCode(body));
        }
        String address = servers.endpoints().get(0).remoting();
        servers.tern(Map.of(), "backup", backups.toString(), "--connect", address);
        servers.tern(Map.of(), "backup", "verify", backups.toString());
    }

    @Test
    @Tag("slow")
    void mqttDevicesPublishThemToEveryShard() throws Exception {
        servers = ServerGroup.standalone(mqttSettings("server.shards"));
        publishAndReceiveTheLargest();
    }

    @Test
    @Tag("soak")
    void mqttDevicesPublishThemInACluster() throws Exception {
        servers = ServerGroup.cluster(3, mqttSettings("cluster.shards"));
        publishAndReceiveTheLargest();
    }

    private static Map<String, String> mqttSettings(String shardsKey) {
        return Map.of("mqtt.packet-size-max", "16448KiB", shardsKey, "2", "TERN_HEAP", "512m", "TERN_DIRECT", "256m");
    }

    /** The client has a persistent session. */
    private void publishAndReceiveTheLargest() throws Exception {
        List<Integer> received = new CopyOnWriteArrayList<>();
        var options = new MqttConnectOptions();
        options.setCleanSession(false);
        var device = new MqttClient("tcp://" + servers.endpoints().get(0).mqtt(), "camera", new MemoryPersistence());
        try {
            device.setTimeToWait(120_000);
            device.connect(options);
            device.subscribe(TOPIC + "/#", 1, (name, message) -> received.add(Arrays.hashCode(message.getPayload())));
            for (int i = 0; i < 4; i++) {
                byte[] body = body(LARGEST - i);
                device.publish(TOPIC + "/" + i, body, i % 3, false);
                patiently().until(() -> received.contains(Arrays.hashCode(body)));
            }
            assertThatThrownBy(() -> device.publish(TOPIC + "/0", body(LARGEST), 1, true))
                    .isInstanceOf(MqttException.class);
            patiently().until(() -> servers.logs().contains("in a retained or delayed message"));
        } finally {
            device.disconnectForcibly(0, 0, false);
            device.close(true);
        }
    }

    /** Returns the limit that the topic shows, after asking for more than any server allows. */
    private int createTopic() throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers.kafkaAddress()))) {
            admin.createTopics(List.of(
                            new NewTopic(TOPIC, 1, (short) 1).configs(Map.of("max.message.bytes", "100000000"))))
                    .all()
                    .get();
            var topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
            return Integer.parseInt(admin.describeConfigs(List.of(topic))
                    .all()
                    .get()
                    .get(topic)
                    .get("max.message.bytes")
                    .value());
        }
    }

    private List<Integer> sendAndReadTheLargest() throws Exception {
        List<Integer> sent = new ArrayList<>();
        for (String compression : List.of("none", "gzip", "lz4", "zstd")) {
            byte[] body = body(LARGEST - sent.size());
            send(body, compression);
            sent.add(Arrays.hashCode(body));
        }
        byte[] delayed = body(LARGEST - sent.size());
        var record = new ProducerRecord<byte[], byte[]>(TOPIC, delayed);
        record.headers().add("tern-delay-ms", "1".getBytes(ISO_8859_1));
        send(record, "none");
        sent.add(Arrays.hashCode(delayed));
        assertThat(read(sent.size())).isEqualTo(sent);
        return sent;
    }

    private void send(byte[] body, String compression) throws Exception {
        send(new ProducerRecord<>(TOPIC, body), compression);
    }

    private void send(ProducerRecord<byte[], byte[]> record, String compression) throws Exception {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                servers.kafkaAddress(),
                "max.request.size",
                2 * LARGEST,
                "compression.type",
                compression);
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.send(record).get();
        }
    }

    /** Returns the hash codes of the bodies. */
    private List<Integer> read(int count) {
        List<Integer> read = new ArrayList<>();
        Map<String, Object> settings =
                Map.of("bootstrap.servers", servers.kafkaAddress(), "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(new TopicPartition(TOPIC, 0)));
            patiently().pollInSameThread().until(() -> {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> read.add(Arrays.hashCode(record.value())));
                return read.size() >= count;
            });
        }
        return read;
    }

    /** Returns a live list of the hash codes of the bodies, of which the consumer fails the first. */
    private List<Integer> subscribe(Protocol protocol) throws Exception {
        String group = protocol.name();
        ServerGroup.Endpoints endpoints = servers.endpoints().get(0);
        new Rest(endpoints.http(), "").call("PUT", "groups/" + group, "{}");
        ProtocolClient client = protocol.client(endpoints, USER);
        clients.add(client);
        List<Integer> received = new CopyOnWriteArrayList<>();
        client.subscribe(new Subscription(TOPIC, group, false, null, null), message -> {
            received.add(Arrays.hashCode(message.body().getBytes(ISO_8859_1)));
            return received.size() > 1;
        });
        return received;
    }

    private static ConditionFactory patiently() {
        return Awaitility.await()
                .dontCatchUncaughtExceptions()
                .atMost(Duration.ofSeconds(Long.getLong("ternmq.contract.timeout", 120)));
    }

    /** The first MiB is random, so that compressing the body is quick. */
    private static byte[] body(int bytes) {
        byte[] random = new byte[1 << 20];
        new Random(bytes).nextBytes(random);
        return Arrays.copyOf(random, bytes);
    }
}

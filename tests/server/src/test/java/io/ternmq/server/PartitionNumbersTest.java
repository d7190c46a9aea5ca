package io.ternmq.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.Reader;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.protocol.legacy.PartitionFormula;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.shard.catalog.Partitioner;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster with three shards takes over the directory of a server with two. */
@Tag("slow")
@SuppressWarnings("try") // servers only have to be open
class PartitionNumbersTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int KEYS = 24;

    /** RocketMQ's version number of a client that sees merged queues. */
    private static final int LEGACY_VERSION = 400;

    private static final int HAS_SUBSCRIPTION = 4;

    @TempDir
    private Path folder;

    private int port;

    @Test
    void aNewShardMovesNoKeyAndGrowingAppendsPartitions() throws Exception {
        port = NodePorts.find(1).get(0);
        List<Partition> numbered;
        try (var server = ServerFixture.start(folder, settings("server.shards=2"))) {
            putTopic("orders", 2);
            numbered = partitionsByNumber("orders");
            assertThat(numbered).hasSize(4);
            assertKeysFollow("2", 2, numbered);
        }

        try (var cluster = ClusteredServer.start(ServerFixture.settings(
                folder,
                settings("cluster.shards=3", "cluster.election-timeout=5s", "cluster.nodes=127.0.0.1:" + port)))) {
            Clusters.awaitLeaders(List.of(cluster));
            var attempt = new AtomicInteger();
            await().atMost(PATIENCE).pollInSameThread().ignoreExceptions().until(() -> {
                String topic = "new-" + attempt.incrementAndGet();
                putTopic(topic, 1);
                return partitionsByNumber(topic).size() == 3;
            });
            assertThat(partitionsByNumber("orders")).isEqualTo(numbered);
            assertKeysFollow("2", 2, numbered);

            putTopic("orders", 3);

            List<Partition> grown = partitionsByNumber("orders");
            assertThat(grown).hasSize(9).doesNotHaveDuplicates().startsWith(numbered.toArray(Partition[]::new));
            assertKeysFollow("2x2,3", 3, grown);
        }
    }

    private String[] settings(String... more) {
        return Stream.concat(
                        Stream.of(
                                "broker.port=" + port,
                                "grpc.enabled=false",
                                "mqtt.enabled=false",
                                "http.port=" + (port - 3),
                                "access=off",
                                "external.address=127.0.0.1:" + (port + 2)),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    private TernMQ open() {
        return PatientClient.open("tern://127.0.0.1:" + port);
    }

    private void putTopic(String topic, int queues) {
        try (TernMQ mq = open()) {
            mq.admin().putTopic(topic, queues);
        }
    }

    /** Checks that TernMQ's client sends each key where the server's key function does. */
    private void assertKeysFollow(String map, int queues, List<Partition> numbered) {
        try (TernMQ mq = open()) {
            var producer = mq.producer().timeout(PATIENCE).open();
            for (int i = 0; i < KEYS; i++) {
                String key = "order-" + i;
                assertThat(producer.send(Message.to("orders").orderingGroup(key).body("m"))
                                .partition())
                        .isEqualTo(numbered.get(Partitioner.partition(
                                PartitionFormula.parse(map).toMap(queues), key, queues, true)));
            }
        }
    }

    /** Sends a message to each merged queue, and returns the partitions in which TernMQ's client finds them. */
    private List<Partition> partitionsByNumber(String topic) throws IOException {
        List<String> bodies = new ArrayList<>();
        byte[] route = call(RequestCode.GET_ROUTEINFO_BY_TOPIC, Map.of("topic", topic), "").body;
        int count = JSON.readTree(route).findValue("writeQueueNums").asInt();
        for (int number = 0; number < count; number++) {
            bodies.add(UUID.randomUUID().toString());
            sendAndPull(topic, number, bodies.get(number));
        }
        Map<String, Partition> found = new HashMap<>();
        try (TernMQ mq = open();
                Reader reader = mq.reader(topic).startAt(StartAt.EARLIEST).open()) {
            await().atMost(PATIENCE).pollInSameThread().until(() -> {
                reader.read(100, Duration.ofMillis(200)).forEach(each -> found.put(each.text(), each.partition()));
                return found.keySet().containsAll(bodies);
            });
        }
        return bodies.stream().map(found::get).toList();
    }

    private void sendAndPull(String topic, int number, String body) throws IOException {
        Map<String, Object> fields = new HashMap<>(Map.of("topic", topic, "queueId", number, "sysFlag", 0));
        fields.putAll(Map.of("producerGroup", "p", "bornTimestamp", 1, "flag", 0));
        fields.putAll(Map.of("defaultTopic", "TBW102", "defaultTopicQueueNums", 4));
        JsonNode sent = call(RequestCode.SEND_MESSAGE, fields, body).fields;
        assertThat(sent.get("queueId").asInt()).isEqualTo(number);

        fields.putAll(Map.of("consumerGroup", "c", "queueOffset", sent.get("queueOffset"), "maxMsgNums", 1));
        fields.putAll(Map.of("sysFlag", HAS_SUBSCRIPTION, "subscription", "*", "subVersion", 0));
        fields.putAll(Map.of("commitOffset", 0, "suspendTimeoutMillis", 0));
        byte[] record = call(RequestCode.PULL_MESSAGE, fields, "").body;
        assertThat(new String(record, UTF_8)).contains(body);
        assertThat(ByteBuffer.wrap(record).getInt(MessageRecordLayout.QUEUE_ID)).isEqualTo(number);
    }

    private static final class Response {
        final JsonNode fields;
        final byte[] body;

        Response(JsonNode fields, byte[] body) {
            this.fields = fields;
            this.body = body;
        }
    }

    private Response call(int code, Map<String, Object> fields, String body) throws IOException {
        byte[] header = JSON.writeValueAsBytes(
                Map.of("code", code, "language", "JAVA", "version", LEGACY_VERSION, "opaque", 1, "extFields", fields));
        byte[] content = body.getBytes(UTF_8);
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port + 2)) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            int length = Integer.BYTES + header.length + content.length;
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Integer.BYTES + length)
                            .putInt(length)
                            .putInt(header.length)
                            .put(header)
                            .put(content)
                            .array());
            var in = new DataInputStream(socket.getInputStream());
            int rest = in.readInt() - Integer.BYTES;
            int headerBytes = in.readInt();
            JsonNode response = JSON.readTree(in.readNBytes(headerBytes));
            if (response.get("code").asInt() != 0) {
                throw new IOException(response.toString());
            }
            return new Response(response.path("extFields"), in.readNBytes(rest - headerBytes));
        }
    }
}

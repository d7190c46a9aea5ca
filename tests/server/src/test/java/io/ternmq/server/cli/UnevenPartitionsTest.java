package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.Reader;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.server.HttpApi;
import io.ternmq.server.NodePorts;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Topics whose partitions three shards cannot share equally, on a server that was upgraded. */
@Tag("slow")
class UnevenPartitionsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int KEYS = 12;
    private static final String BODY = "{\"body\": \"m\"}";

    private static ServerFixture server;
    private static ServerCommands tern;
    private static HttpApi rest;
    private static TernMQ mq;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        server = ServerFixture.start(
                folder, "broker.port=" + NodePorts.find(1).get(0), "grpc.enabled=false", "server.shards=3");
        tern = new ServerCommands(server.address());
        rest = new HttpApi(server.server().httpPorts().get(0), "");
        mq = PatientClient.open("tern://" + server.address());
    }

    @AfterAll
    static void stop() {
        mq.close();
        server.close();
    }

    @ParameterizedTest
    @CsvSource({"one,1", "two,2", "five,5", "thirteen,13"})
    void clientsAgreeOnEachKeysPartitionWhileATopicGrows(String topic, int total) throws Exception {
        tern.succeed("topic create " + topic + " --partitions " + total);
        assertKeysAgree(topic, total);
        rest.json("PUT", "topics/" + topic, "{\"totalPartitions\": " + (total + 1) + "}");
        assertKeysAgree(topic, total + 1);
        mq.admin().putTopicWithTotal(topic, total + 3, Map.of());
        assertKeysAgree(topic, total + 3);

        assertThat(rest.json("POST", "groups/billing/take?wait=20s&topic=" + topic, "")
                        .path("items"))
                .isNotEmpty();
        List<String> bodies = new ArrayList<>();
        try (Reader reader = mq.reader(topic).startAt(StartAt.EARLIEST).open()) {
            await().atMost(PATIENCE).pollInSameThread().until(() -> {
                reader.read(100, Duration.ofMillis(200)).forEach(message -> bodies.add(message.text()));
                return bodies.size() == 3 * 3 * KEYS;
            });
        }
    }

    private static void assertKeysAgree(String topic, int total) throws Exception {
        assertThat(partitionCount(topic)).isEqualTo(total);
        var producer = mq.producer().timeout(PATIENCE).open();
        for (int i = 0; i < KEYS; i++) {
            String key = "order-" + i;
            Partition byClient = producer.send(
                            Message.to(topic).orderingGroup(key).body("m"))
                    .partition();
            JsonNode byServer = rest.json("POST", "topics/" + topic + "/messages?ordering-key=" + key, BODY);
            assertThat(new Partition(
                            topic,
                            byServer.path("broker").asText(),
                            byServer.path("partition").asInt()))
                    .isEqualTo(byClient);
            rest.json("POST", "topics/" + topic + "/messages", BODY);
        }
    }

    private static int partitionCount(String topic) throws Exception {
        return rest.get("topics/" + topic + "/partitions").path("items").size();
    }

    @Test
    void definitionsKeepTheTotal() throws Exception {
        rest.json("POST", "topics", "{\"name\": \"exported\", \"totalPartitions\": 4}");
        String definitions = rest.text("GET", "definitions", "");
        rest.json("DELETE", "topics/exported", "");
        rest.json("POST", "definitions", definitions);

        assertThat(rest.text("GET", "definitions", "")).isEqualTo(definitions);
        await().atMost(PATIENCE).until(() -> partitionCount("exported") == 4);
    }

    @Test
    void anInvalidChangeChangesNothing() throws Exception {
        tern.succeed("topic create fixed --partitions 5");
        String before = rest.text("GET", "definitions", "");
        for (String change : List.of(
                "0",
                "4",
                "65536",
                "7, \"partitions\": 3",
                "7, \"type\": \"priority\"",
                "7, \"attributes\": {\"retention.time\": \"soon\"}")) {
            assertThat(rest.send("PUT", "topics/fixed", "{\"totalPartitions\": " + change + "}")
                            .statusCode())
                    .as(change)
                    .isEqualTo(400);
        }
        tern.misuse("topic set fixed --partitions 6 --queues 2");

        assertThat(rest.text("GET", "definitions", "")).isEqualTo(before);
    }
}

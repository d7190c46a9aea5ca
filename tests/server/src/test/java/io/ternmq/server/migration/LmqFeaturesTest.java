package io.ternmq.server.migration;

import static io.ternmq.server.migration.Features.assertConsumed;
import static io.ternmq.server.migration.Features.await;
import static io.ternmq.server.migration.Features.connect;
import static io.ternmq.server.migration.Features.numbers;
import static io.ternmq.server.migration.Features.stored;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.server.HttpApi;
import io.ternmq.server.TernServer;
import io.ternmq.server.registry.RegistryFixture;
import io.ternmq.server.settings.SettingsReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** LMQ's description, feature by feature, against its minimal deployment: three nodes. */
@Tag("soak")
class LmqFeaturesTest {
    private static Nodes nodes;
    private static TernMQ mq;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        nodes = new Nodes(folder);
        mq = connect("tern://" + nodes.addresses());
    }

    @AfterAll
    static void stop() {
        mq.close();
        nodes.close();
    }

    @Test
    void producerAndConsumerExamples() {
        mq.send(Message.to("test-topic").body("Hello, LMQ!"));
        assertConsumed(mq, "test-topic", "test-group", List.of("Hello, LMQ!"));
    }

    @Test
    void consulHoldsTheServicesAndTheConfiguration(@TempDir Path folder) throws Exception {
        try (RegistryFixture consul = RegistryFixture.Kind.CONSUL.start(folder, null)) {
            String settings = "broker.name=broker-1\nregistry.address=" + consul.address("lmq");
            consul.put("lmq.properties", settings);
            SettingsReader reader = new SettingsReader()
                    .config(consul.address("lmq.properties"))
                    .text("data.dir", folder.resolve("data").toString(), "test");
            List.of("nameserver.port", "broker.port", "grpc.port", "http.port", "mqtt.port", "kafka.port")
                    .forEach(port -> reader.text(port, "0", "test"));
            try (TernServer server = TernServer.start(reader.settings());
                    TernMQ client = connect("tern+" + consul.address("lmq"))) {
                SendReceipt receipt = client.producer()
                        .timeout(Features.TIMEOUT)
                        .open()
                        .send(Message.to("found").body("x"));
                assertThat(receipt.partition().broker()).isEqualTo("broker-1");

                consul.put("lmq.properties", settings + "\nlog.retention-time=99h");
                var http = new HttpApi(server.httpPorts().get(0), "");
                await().untilAsserted(() -> assertThat(http.get("settings").findValuesAsText("value"))
                        .contains("99h"));
            }
        }
    }

    @Test
    void partitionsAreAddedOnline() {
        mq.admin().putTopic("growing", 3);
        mq.send(Message.to("growing").body("before"));
        mq.admin().configureTopic("growing", topic -> topic.partitions(6));
        await().until(() ->
                mq.send(Message.to("growing").body("after")).partition().id() >= 3);
        assertConsumed(mq, "growing", "grown", stored(mq, "growing"));
    }

    @Test
    void transactionsFiltersDelaysAndDeadLetters() {
        Features.onlyCommittedTransactionsAreVisible(mq);
        Features.filtersSelectByTagAndProperty(mq);
        Features.delayedMessagesWaitFromASecondToAYear(mq);
        Features.failuresAreRetriedAndThenDeadLettered(mq, 2);
    }

    @Test
    void batchesAreCompressedAndReadByOffset() throws Exception {
        mq.admin().putTopic("packed", 1);
        String large = "lmq ".repeat(250_000);
        long before = nodes.http().get("stats").get("logBytes").asLong();
        mq.send(List.of(Message.to("packed").body("small"), Message.to("packed").body("batch")));
        SendReceipt receipt = mq.send(Message.to("packed").body(large));
        assertThat(nodes.http().get("stats").get("logBytes").asLong() - before).isLessThan(large.length() / 10);
        try (Reader reader = mq.reader("packed").open()) {
            reader.seek(receipt.partition(), 2);
            assertThat(reader.read(1, Features.TIMEOUT))
                    .extracting(ReceivedMessage::text)
                    .containsExactly(large);
        }
    }

    @Test
    void systemBusinessAndClientMetrics() throws Exception {
        mq.send(Message.to("measured").body("x"));
        assertThat(nodes.http().text("GET", "/metrics", ""))
                .contains("process_cpu_usage", "jvm_memory_used_bytes", "disk_free_bytes")
                .contains(
                        "rocketmq_messages_in_total", "ternmq_send_latency_seconds", "ternmq_follower_behind_batches");
    }

    @Test
    void aNodeJoinsOnlineAndTheLeaderFailsOver() throws Exception {
        mq.admin().putTopic("durable", 3);
        mq.send(Message.to("durable").body("0"));
        String added = nodes.add();
        await().ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(nodes.http().get("cluster/nodes").findValuesAsText("address"))
                                .hasSize(4)
                                .contains(added));
        nodes.stopLeader();
        var _ = nodes.leaderPort();
        mq.producer()
                .timeout(Features.TIMEOUT)
                .attempts(16)
                .open()
                .send(Message.to("durable").body("1"));
        assertConsumed(mq, "durable", "survivors", numbers(2));
    }
}

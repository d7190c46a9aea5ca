package io.ternmq.server.migration;

import static io.ternmq.server.migration.Features.assertConsumed;
import static io.ternmq.server.migration.Features.await;
import static io.ternmq.server.migration.Features.connect;
import static io.ternmq.server.migration.Features.numbers;
import static io.ternmq.server.migration.Features.stored;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.Reader;
import io.ternmq.Schedule;
import io.ternmq.SendReceipt;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.server.HttpApi;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.cli.CommandRun;
import io.ternmq.server.cli.GrpcRoutes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** LiteMQ's description, feature by feature and example by example, against a server and a cluster. */
@Tag("soak")
class LiteMqFeaturesTest {
    private static ServerFixture server;
    private static TernMQ mq;
    private static HttpApi http;

    /** With the equivalents of its {@code broker.toml} and {@code nameserver.toml}. */
    @BeforeAll
    static void start(@TempDir Path data) {
        server = ServerFixture.start(
                data,
                "broker.name=broker-1",
                "flush.mode=async",
                "log.segment-size=1073741824",
                "connection.idle-timeout=90s");
        mq = connect("tern://" + server.address());
        http = new HttpApi(server.server().httpPorts().get(0), "");
    }

    @AfterAll
    static void stop() {
        mq.close();
        server.close();
    }

    @Test
    void producerAndConsumerExamples() {
        SendReceipt receipt = mq.send(Message.to("my_topic").body("Hello LiteMQ!"));
        assertThat(receipt.id()).isNotEmpty();
        assertThat(receipt.offset()).isZero();
        assertThat(receipt.partition().broker()).isEqualTo("broker-1");
        assertConsumed(mq, "my_topic", "my_group", List.of("Hello LiteMQ!"));
    }

    @Test
    void pointToPointPublishSubscribeAndBroadcast() {
        Features.eachGroupGetsEachMessageOnce(mq);
        Features.broadcastReachesEveryMember(mq);
    }

    @Test
    void delayedAndCronMessages() {
        Features.delayedMessagesWaitFromASecondToAYear(mq);
        mq.admin().putTopic("ticks", 1);
        mq.admin()
                .schedules()
                .put(Schedule.cron(
                        "tick",
                        Schedule.CronForm.SPRING,
                        "* * * * * *",
                        Message.to("ticks").body("tick")));
        await().untilAsserted(() -> assertThat(stored(mq, "ticks")).contains("tick"));
        mq.admin().schedules().delete("tick");
    }

    @Test
    void transactionalMessages() {
        Features.onlyCommittedTransactionsAreVisible(mq);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void globalAndPartitionOrder(int partitions) {
        Features.messagesOfOneKeyStayInOrder(mq, partitions);
    }

    @Test
    void filtersRetriesAndDeadLetters() {
        Features.filtersSelectByTagAndProperty(mq);
        Features.failuresAreRetriedAndThenDeadLettered(mq, 3);
    }

    /** RocketMQ's gRPC clients, with their streams, are in {@code tests/compatibility/grpc}. */
    @Test
    void grpcWithProtocolBuffers() {
        mq.admin().putTopic("by-grpc", 1);
        assertThat(new GrpcRoutes(server.server().grpcPort()).takenBy("by-grpc"))
                .isNotEmpty();
    }

    @Test
    void restExamples() throws Exception {
        assertThat(http.get("health").get("status").asText()).isEqualTo("up");
        assertThat(http.get("broker/info").toString()).contains("broker-1");
        http.json("POST", "broker/topics/by_rest", "{\"partitions\": 4}");
        assertThat(mq.admin().topic("by_rest").orElseThrow().partitions()).hasSize(4);
        assertThat(http.get("broker/topics").toString()).contains("by_rest");
        assertThat(http.get("broker/stats").get("topics").asInt()).isPositive();
        assertThat(http.get("nameserver/stats").get("topics").asInt()).isPositive();
        assertThat(http.get("nameserver/brokers").get("items")).hasSize(1);
        http.json("DELETE", "broker/topics/by_rest", "");
        assertThat(mq.admin().topics()).doesNotContain("by_rest");
    }

    @Test
    void consoleMetricsAndHealthCheck() throws Exception {
        assertThat(http.text("GET", "/", "")).contains("<title>TernMQ");
        assertThat(http.text("GET", "/metrics", "")).contains("ternmq_send_latency_seconds");
        assertThat(http.send("GET", "/health", "").statusCode()).isEqualTo(200);
    }

    @Test
    void alertsReachAChannel() throws Exception {
        var received = new CompletableFuture<String>();
        HttpServer webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", exchange -> {
            received.complete(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        webhook.start();
        try {
            var tern = new CommandRun();
            String url = "http://127.0.0.1:" + webhook.getAddress().getPort() + "/";
            assertThat(tern.run(
                            "alert",
                            "channel",
                            "ops",
                            "--kind",
                            "webhook",
                            "--url",
                            url,
                            "--connect",
                            server.address()))
                    .as(tern::err)
                    .isZero();
            assertThat(tern.run("alert", "test", "ops", "--timeout", "60s", "--connect", server.address()))
                    .as(tern::err)
                    .isZero();
            assertThat(received.getNow("")).contains("broker-1");
        } finally {
            webhook.stop(0);
        }
    }

    @Test
    void replicasServeReadsAndTakeOver(@TempDir Path folder) throws Exception {
        try (var nodes = new Nodes(folder, "cluster.follower-reads=true", "cluster.follower-read-lag=10");
                TernMQ client = connect("tern://" + nodes.addresses())) {
            Producer producer =
                    client.producer().timeout(Features.TIMEOUT).attempts(16).open();
            client.admin().putTopic("backlog", 1);
            producer.send(numbers(100).stream()
                    .map(body -> Message.to("backlog").body(body))
                    .toList());
            await().untilAsserted(() -> {
                assertThat(readAll(client, "backlog")).isEqualTo(numbers(100));
                assertThat(nodes.http().text("GET", "/metrics", ""))
                        .containsPattern("ternmq_follower_read_messages_total\\S* [1-9]");
            });

            client.admin().putTopic("replicated", 1);
            producer.send(Message.to("replicated").body("0"));
            nodes.stopLeader();
            producer.send(Message.to("replicated").body("1"));
            assertConsumed(client, "replicated", "survivors", numbers(2));
        }
    }

    private static List<String> readAll(TernMQ client, String topic) {
        List<String> bodies = new ArrayList<>();
        try (Reader reader = client.reader(topic).startAt(StartAt.EARLIEST).open()) {
            while (reader.lag().messages() > 0) {
                reader.read(20, Features.TIMEOUT).forEach(message -> bodies.add(message.text()));
            }
        }
        return bodies;
    }
}

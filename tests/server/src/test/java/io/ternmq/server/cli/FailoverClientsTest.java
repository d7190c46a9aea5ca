package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.ternmq.Message;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.TransactionChecker;
import io.ternmq.fixtures.MockProvider;
import io.ternmq.server.HttpApi;
import io.ternmq.server.MqttPackets;
import io.ternmq.server.NodePorts;
import io.ternmq.server.ServerFixture;
import java.io.IOException;
import java.io.Writer;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * A site with two shards is cut off from its store and then lost, and its standby takes over its ports. Or it is fenced
 * while it runs.
 */
@Tag("slow")
class FailoverClientsTest {
    private static final int PUBLISH_QOS_1 = 0x32;
    private static final int PUBLISH_QOS_2 = 0x34;
    private static final int PUBREC = 0x50;
    private static final int PUBREL = 0x62;
    private static final int PUBCOMP = 0x70;
    private static final int GRPC_BELOW = 1;
    private static final int KAFKA_BELOW = 5;
    private static final MqttPackets.Answer CLOSED = new MqttPackets.Answer(0, 0);

    @TempDir
    private Path folder;

    private int port;
    private ServerFixture server;
    private ServerCommands tern;

    @BeforeEach
    void startFirstSite() throws IOException {
        port = NodePorts.find(1).get(0);
        start("a", true);
        tern = new ServerCommands(server.address());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private void start(String site, boolean isContinuous) {
        server = ServerFixture.start(
                folder.resolve(site),
                "server.shards=2",
                "log.segment-size=2MiB",
                "grpc.enabled=false",
                "http.port=" + (port - 3),
                "broker.port=" + port,
                "mqtt.port=" + (port - 4),
                "kafka.port=" + (port - 5),
                "backup.destination=" + folder.resolve("store"),
                "backup.continuous=" + isContinuous);
    }

    private InProcessStandby standby(String site, String... more) throws IOException {
        Stream<String> usual = Stream.of(
                "log.segment-size=2MiB",
                "grpc.enabled=false",
                "broker.port=" + NodePorts.find(1).get(0));
        return new InProcessStandby(
                folder.resolve(site),
                folder.resolve("store"),
                Stream.concat(usual, Stream.of(more)).toArray(String[]::new));
    }

    /** Waits until the standby has everything so far. */
    private void awaitCurrent(InProcessStandby standby, String... login) {
        Instant after = Instant.now().plusMillis(1);
        DocumentedCluster.patiently().until(() -> Instant.now().isAfter(after));
        tern.succeed("pub marks --body mark", login);
        standby.awaitDataOf(after);
    }

    /** Whatever follows is missing at the standby. */
    private void cutOff() throws IOException {
        try (var standby = standby("b")) {
            awaitCurrent(standby);
        }
        server.close();
        start("a", false);
    }

    private void failOver() throws IOException {
        server.close();
        try (var standby = standby("b")) {
            assertThat(standby.promote("")).isFalse();
        }
        start("b", true);
    }

    private List<String> bodies(String topic) {
        tern.succeed("list " + topic + " --json");
        return tern.bodies();
    }

    private KafkaProducer<String, String> producer(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.putIfAbsent("bootstrap.servers", "127.0.0.1:" + (port - 5));
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static void sendToBoth(KafkaProducer<String, String> producer, String topic, String body) throws Exception {
        for (int partition = 0; partition < 2; partition++) {
            producer.send(new ProducerRecord<>(topic, partition, null, body)).get();
        }
    }

    private MqttPackets connect(String clientId) throws IOException {
        var client = new MqttPackets(port - 4, 30_000);
        client.send(MqttPackets.packet(0x10, "MQTT", 4, 0, 0, 0, clientId));
        assertThat(client.answer()).isEqualTo(new MqttPackets.Answer(0x20, 0));
        return client;
    }

    private void exchange(String clientId, byte[] packet, int expected) throws IOException {
        try (MqttPackets client = connect(clientId)) {
            client.send(packet);
            assertThat(client.answer().type()).isEqualTo(expected);
        }
    }

    @Test
    void clientsContinueAndNoNewSendIsTakenForADuplicate() throws Exception {
        tern.succeed("topic create events --partitions 2");
        tern.succeed("topic create orders --partitions 2 --deduplicate 10m");
        try (TernMQ mq = TernMQ.open("tern://" + server.address());
                var idempotent = producer(Map.of())) {
            sendToBoth(idempotent, "events", "kept");
            mq.send(Message.to("orders").id("1").body("kept"));
            exchange("display", MqttPackets.packet(0x82, 0, 1, "meters/#", 1), 0x90);
            exchange("meter", MqttPackets.packet(PUBLISH_QOS_2, "meters/1", 0, 7, 1), PUBREC);

            cutOff();
            sendToBoth(idempotent, "events", "lost");
            DocumentedCluster.patiently()
                    .untilAsserted(() -> mq.send(Message.to("orders").id("2").body("lost")));
            exchange("meter", MqttPackets.packet(PUBREL, 0, 7), PUBCOMP);

            failOver();
            sendToBoth(idempotent, "events", "new");
            for (String id : List.of("1", "2")) {
                DocumentedCluster.patiently()
                        .untilAsserted(() -> mq.send(Message.to("orders").id(id).body("again-" + id)));
            }
            exchange("meter", MqttPackets.packet(PUBLISH_QOS_2, "meters/1", 0, 7, 2), PUBREC);
        }

        assertThat(bodies("events")).containsExactlyInAnyOrder("kept", "kept", "new", "new");
        assertThat(bodies("orders")).containsExactlyInAnyOrder("kept", "again-2");
        try (MqttPackets display = connect("display")) {
            for (int count = 0; count < 2; count++) {
                assertThat(display.answer().type() & ~0x08).isEqualTo(PUBLISH_QOS_1); // with or without DUP
            }
        }
    }

    @Test
    void aFencedSiteSendsItsClientsToTheOtherSiteAndStillServesAdministration() throws Exception {
        int other = NodePorts.find(1).get(0);
        String both = "tern://" + server.address() + ",127.0.0.1:" + other;
        var http = new HttpApi(port - 3, "");
        tern.succeed("topic create orders --partitions 2");
        tern.succeed("topic create quiet --partitions 2");
        Set<String> received = ConcurrentHashMap.newKeySet();
        try (var standby = standby("b", "broker.port=" + other, "kafka.port=" + (other - 5));
                TernMQ sender = TernMQ.open(both);
                TernMQ consumer = TernMQ.open(both);
                TernMQ administrator = TernMQ.open(both);
                var kafka =
                        producer(Map.of("bootstrap.servers", "127.0.0.1:" + (port - 5) + ",127.0.0.1:" + (other - 5)));
                MqttPackets device = connect("device")) {
            var _ = consumer.consumer("billing")
                    .startAt(StartAt.EARLIEST)
                    .on("orders", message -> received.add(message.text()))
                    .start();
            sender.send(Message.to("orders").body("java-before"));
            sendToBoth(kafka, "orders", "kafka-before");
            assertThat(administrator.admin().topics()).contains("orders");
            var poll = new FutureTask<>(() -> http.send("POST", "groups/idle/take?topic=quiet&wait=60s", ""));
            new Thread(poll).start();
            awaitCurrent(standby);

            assertThat(standby.promote(" --planned")).isTrue();

            assertThat(poll.get().body()).contains("site-fenced");
            assertThat(device.answer()).isEqualTo(CLOSED);
            administrator.admin().putTopic("refunds", 1);
            DocumentedCluster.patiently()
                    .untilAsserted(() -> sender.send(Message.to("orders").body("java-after")));
            sendToBoth(kafka, "orders", "kafka-after");
            DocumentedCluster.patiently()
                    .untilAsserted(() -> assertThat(received).contains("java-after", "kafka-after"));
            assertSendsAwayAndServesAdministration(http, "first");

            server.close();
            start("a", true);
            assertSendsAwayAndServesAdministration(http, "second");
            try (TernMQ late = TernMQ.open(both)) {
                assertThat(late.admin().topics()).contains("refunds");
                late.send(Message.to("orders").body("late"));
            }
        }
    }

    private void assertSendsAwayAndServesAdministration(HttpApi http, String backup) throws Exception {
        assertSendIsRejected(server.address());
        assertThat(untilClosed(port - 3, "POST /api/v1/topics/orders/messages HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n"))
                .contains(" 503 ", "site-fenced");
        assertThat(http.send("POST", "groups/audit/take?topic=orders", "").statusCode())
                .isEqualTo(503);
        assertThat(untilClosed(port - 4, "")).isEmpty();
        assertThat(untilClosed(port - 5, "")).isEmpty();

        assertThat(bodies("orders")).containsExactlyInAnyOrder("java-before", "kafka-before", "kafka-before");
        tern.succeed("group describe billing");
        tern.succeed("backup " + folder.resolve(backup));
        for (String command : List.of("health", "doctor")) {
            DocumentedCluster.patiently().untilAsserted(() -> {
                var _ = tern.alone(command, "--connect", server.address());
                assertThat(tern.out()).contains("a standby was promoted").doesNotContain("connect to the other site");
            });
        }
        assertThat(http.text("GET", "topics/orders/messages", "")).contains("java-before");
    }

    private void assertSendIsRejected(String address) {
        DocumentedCluster.patiently()
                .untilAsserted(
                        () -> { // on a busy machine, the second can pass without a response
                            assertThat(tern.alone(
                                            "pub",
                                            "orders",
                                            "--body",
                                            "rejected",
                                            "--timeout",
                                            "1s",
                                            "--connect",
                                            address))
                                    .isOne();
                            assertThat(tern.err()).contains("fenced");
                        });
    }

    private static String untilClosed(int port, String request) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void aDirectStandbyFencesAClusterWhoseNodesAllSendTheirClientsAway() throws Exception {
        server.close();
        try (var cluster = new DocumentedCluster(folder.resolve("cluster"), 2)) {
            cluster.follow("## Start a cluster");
            Instant begin = Instant.now();
            cluster.send(1);
            List<Socket> open = new ArrayList<>();
            try (var standby = new InProcessStandby(
                    folder.resolve("b"),
                    "tern://127.0.0.1:" + cluster.port(2),
                    "grpc.enabled=false",
                    "broker.port=" + port)) {
                standby.awaitDataOf(begin);
                for (int node = 1; node <= 3; node++) {
                    for (int below : List.of(GRPC_BELOW, KAFKA_BELOW)) {
                        open.add(new Socket(InetAddress.getLoopbackAddress(), cluster.port(node) - below));
                    }
                }

                assertThat(standby.promote(" --planned")).isTrue();

                for (Socket socket : open) {
                    socket.setSoTimeout(60_000);
                    assertThat(socket.getInputStream().readAllBytes()).isEmpty();
                }
            } finally {
                CloseHelper.closeAll(open);
            }
            for (int node = 1; node <= 3; node++) {
                var atNode = new ServerCommands("127.0.0.1:" + cluster.port(node));
                assertSendIsRejected("127.0.0.1:" + cluster.port(node));
                assertThat(cluster.request(node, "POST", "/api/v1/groups/audit/take?topic=orders", "")
                                .body())
                        .contains("site-fenced");
                atNode.succeed("list orders --json");
                assertThat(atNode.bodies()).isNotEmpty();
            }
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    void theClientPassesOverTheAddressesOfANameThatAreDownOrAStandbys() throws Exception {
        Path hosts =
                Files.writeString(folder.resolve("hosts"), "127.0.0.3 mq.test\n127.0.0.2 mq.test\n127.0.0.1 mq.test\n");
        List<String> command = new ArrayList<>(TestNode.Forked.java());
        command.add(1, "-Djdk.net.hosts.file=" + hosts);
        command.addAll(List.of("pub", "orders", "--body", "one", "--timeout", "30s", "--connect", "mq.test:" + port));
        try (var standby = standby("b", "server.host=127.0.0.2", "broker.port=" + port)) {
            awaitCurrent(standby);
            Process pub = new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(pub.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(pub.waitFor()).as(output).isZero();
        }
        assertThat(bodies("orders")).containsExactly("one");
    }

    @Test
    void aStandbyTellsItsStatusOverTheNetworkWhileClientsIdleOnItsPorts() throws Exception {
        int other = NodePorts.find(1).get(0);
        List<String> addresses = List.of("127.0.0.1:" + other, "http://127.0.0.1:" + (other - 3));
        List<Socket> idle = new ArrayList<>();
        try (var standby = standby("b", "broker.port=" + other, "http.port=" + (other - 3))) {
            awaitCurrent(standby);
            for (int count = 0; count < 600; count++) {
                idle.add(new Socket(InetAddress.getLoopbackAddress(), other - 3 * (count % 2)));
            }
            assertThat(untilClosed(other - 3, "GET /health/live HTTP/1.1\r\n\r\n"))
                    .contains(" 200 ");
            for (String address : addresses) {
                tern.succeedAlone("standby", "status", "--connect", address, "--json");
                assertThat(tern.json().text("state", "")).isEqualTo("following");
            }

            server.close();
            Files.move(folder.resolve("store"), folder.resolve("away"));
            Files.createFile(folder.resolve("store"));
            for (String address : addresses) {
                DocumentedCluster.patiently().until(() -> tern.alone("standby", "status", "--connect", address) == 1);
                assertThat(tern.out()).doesNotContain(folder.toString());
            }
        } finally {
            CloseHelper.closeAll(idle);
        }

        start("a", false);
        for (String address : List.of(server.address(), "http://127.0.0.1:" + (port - 3))) {
            assertThat(tern.alone("standby", "status", "--connect", address)).isOne();
            assertThat(tern.err()).contains("never a standby");
        }
    }

    @Test
    void librdkafkasIdempotentProducerContinues() throws Exception {
        String python = "/usr/bin/python3";
        assumeTrue(
                Files.exists(Path.of(python))
                        && new ProcessBuilder(python, "-c", "import confluent_kafka")
                                        .start()
                                        .waitFor()
                                == 0,
                "python3-confluent-kafka is not installed");
        tern.succeed("topic create events --partitions 1");
        Process client = new ProcessBuilder(python, "-uc", """
                        import sys, confluent_kafka
                        producer = confluent_kafka.Producer({'bootstrap.servers': sys.argv[1], 'enable.idempotence': True,
                            'reconnect.backoff.max.ms': 200, 'message.timeout.ms': 60000})
                        for line in sys.stdin:
                            producer.produce('events', line.strip(), on_delivery=lambda error, message: print(error))
                            producer.flush()
                        """, "127.0.0.1:" + (port - 5))
                .redirectError(folder.resolve("python.log").toFile())
                .start();
        try (Writer in = client.outputWriter(StandardCharsets.UTF_8);
                var out = client.inputReader(StandardCharsets.UTF_8)) {
            for (String body : List.of("kept", "lost", "new")) {
                if (body.equals("lost")) {
                    cutOff();
                } else if (body.equals("new")) {
                    failOver();
                }
                in.append(body).append('\n').flush();
                assertThat(out.readLine())
                        .as(Files.readString(folder.resolve("python.log")))
                        .isEqualTo("None");
            }
        } finally {
            client.destroyForcibly().waitFor();
        }
        assertThat(bodies("events")).containsExactly("kept", "new");
    }

    @Test
    void theTailHasAWholeTransactionAndNamesWhatItLeavesOut() throws Exception {
        tern.succeed("topic create payments --partitions 2");
        try (var producer = producer(Map.of("transactional.id", "shop", "transaction.timeout.ms", 600_000))) {
            producer.initTransactions();
            producer.beginTransaction();
            sendToBoth(producer, "payments", "kept");
            producer.commitTransaction();
            producer.beginTransaction();
            sendToBoth(producer, "payments", "begun");
            cutOff();
            sendToBoth(producer, "payments", "ended");
            producer.commitTransaction();
            try (TernMQ mq = TernMQ.at("tern://" + server.address())
                            .transactions("shop", prepared -> TransactionChecker.Decision.UNKNOWN)
                            .open();
                    var billing = mq.receiver("billing", "payments")
                            .startAt(StartAt.EARLIEST)
                            .open()) {
                billing.receive(1, Duration.ofMinutes(1)).get(0).deadLetter();
                mq.prepare(Message.to("payments").body("undecided"));
            }

            failOver();
            assertThatThrownBy(() -> {
                producer.beginTransaction();
                sendToBoth(producer, "payments", "fenced");
            });
        }
        tern.succeed("sub payments --group audit --from earliest --count 2 --json");
        assertThat(tern.bodies()).containsExactly("kept", "kept");

        try (var old = standby("a")) {
            awaitCurrent(old);
            assertThat(old.run("tail --append --timeout 30s --connect " + server.address()))
                    .as(old.output())
                    .isZero();
            assertThat(old.output())
                    .contains(
                            "Messages appended: 4",
                            "\"topic\":\"%DLQ%billing\"",
                            "Dead letters and retries, which are only listed: 1",
                            "not recovered: 1 undecided transactional messages in 'payments'");
        }
        tern.succeed("sub payments --group audit --count 4 --json");
        assertThat(tern.bodies()).containsExactlyInAnyOrder("begun", "begun", "ended", "ended");
    }

    @Test
    void aPromotionNeedsTheUsersKeyAndHasTheProvidersKeys() throws Exception {
        String[] login = {"--credentials", folder.resolve("admin.credentials").toString()};
        tern.succeed("user create admin --role admin --save " + login[1]);
        try (var provider = new MockProvider()) {
            String keys = new JWKSet(new ECKeyGenerator(Curve.P_256).keyID("k").generate()).toString();
            provider.on("/keys", request -> new MockProvider.Reply(200, keys));
            try (var standby = standby("b", "oidc.issuer=" + provider.issuer() + "/", "oidc.audience=ternmq")) {
                DocumentedCluster.patiently()
                        .until(() ->
                                standby.run("status") == 1 && standby.output().contains("access.key"));
                assertThat(standby.run("promote --planned")).isOne();
                assertThat(standby.output()).contains("access.key");
                tern.succeed("pub orders --body one", login);
                DocumentedCluster.patiently().until(() -> Files.exists(folder.resolve("b/oidc-keys")));

                Files.copy(folder.resolve("a/access.key"), folder.resolve("b/access.key"));
                assertThat(standby.promote(" --planned")).isTrue();
                var promoted = new ServerCommands(standby.server().address());
                promoted.fail("pub orders --body anonymous");
                promoted.succeed("list orders --json", login);
                assertThat(promoted.bodies()).containsExactly("one");
            }
        }

        // The way out of a fence that was a mistake.
        tern.succeed("backup " + folder.resolve("undo"), login);
        tern.succeedAlone(
                "restore",
                folder.resolve("undo").toString(),
                "--data",
                folder.resolve("c").toString(),
                "--key",
                folder.resolve("a/access.key").toString());
        server.close();
        start("c", false);
        tern.succeed("pub orders --body two", login);
    }

    @Test
    void aStandbyWithALoginFetchesTheKeyAndThePromotedServerGrowsIntoACluster() throws Exception {
        String credentials = folder.resolve("admin.credentials").toString();
        tern.succeed("user create admin --role admin --save " + credentials);
        try (var cluster = new DocumentedCluster(folder, 1)) {
            try (var standby = new InProcessStandby(
                    folder.resolve("data"),
                    "tern://" + server.address(),
                    "standby.credentials=" + credentials,
                    "grpc.enabled=false",
                    "broker.port=" + cluster.port(1))) {
                tern.succeed("pub orders --body one", "--credentials", credentials);
                awaitCurrent(standby, "--credentials", credentials);
                server.close();
                assertThat(standby.promote("")).isFalse();
            }
            for (int node = 2; node <= 3; node++) {
                Files.copy(
                        folder.resolve("data/access.key"),
                        Files.createDirectories(cluster.data(node)).resolve("access.key"));
            }
            cluster.follow("**From one server to a cluster.**");
            cluster.transferTo(2);

            String login = " --credentials admin.credentials --connect " + DocumentedCluster.address(2);
            cluster.succeed("tern pub orders --body two" + login);
            cluster.succeed("tern list orders --json" + login);
            assertThat(cluster.output()).contains("\"one\"", "\"two\"");
        }
    }
}

package io.ternmq.server.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.Partition;
import io.ternmq.Producer;
import io.ternmq.QueueSelectors;
import io.ternmq.Reader;
import io.ternmq.SendReceipt;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.junit.TestClock;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.server.HttpApi;
import io.ternmq.server.NodePorts;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an operator does after a mistake or a loss. */
@Tag("soak")
class RecoveryCommandsTest {
    private final ServerCommands alone = new ServerCommands("");

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aDeletedTopicIsRecoveredIntoTheRunningServerOnceOrUnderAnotherName(int shards) throws Exception {
        Path backups = folder.resolve("backups");
        int port = NodePorts.find(1).get(0);
        try (var server = ServerFixture.start(
                        folder.resolve("data"),
                        "server.shards=" + shards,
                        "broker.port=" + port,
                        "grpc.enabled=false",
                        "mqtt.enabled=false");
                TernMQ mq = PatientClient.open("tern://" + server.address())) {
            var tern = new ServerCommands(server.address());
            mq.admin().putTopic("orders", 2, Map.of("retention.time", "365d"));
            IntStream.range(0, 20).forEach(i -> mq.send(Message.to("orders").body("old " + i)));
            tern.succeed("pub orders --body later --delay 1h");
            tern.succeed("schedule put report --every 1h --topic orders --body tick");
            tern.succeed("backup " + backups + " --json");
            String restore = "restore " + backups + " --topic orders --json --work-dir " + folder + " --until "
                    + tern.json().text("time", "");
            mq.admin().deleteTopic("orders");
            tern.succeed("backup " + backups);
            tern.fail("restore " + backups + " --topic orders --work-dir " + folder);
            assertThat(tern.err()).contains("has no topic 'orders'", "before the deletion");
            tern.fail(restore.replace("--topic orders", "--topic ordres"));
            assertThat(tern.err()).contains("did you mean 'orders'?");
            mq.admin().putTopic("orders", 1);
            tern.succeed("pub orders --body new");
            tern.succeed("backup " + backups);

            tern.fail(restore + " --keep all");
            assertThat(tern.err()).contains("expected: the source's " + 2 * shards, "--as", "--keep");
            tern.succeed(restore);
            assertThat(tern.err()).contains("their partition numbers change");
            tern.succeed(restore + " --keep keys");
            assertThat(tern.out()).contains("\"messages\":21", "\"missing\":0");
            assertThat(tern.err())
                    .contains("retention.time is not set, but was 365d")
                    .contains("has " + shards + " partitions, but had " + 2 * shards);
            assertThat(mq.admin().topic("orders").orElseThrow().messages()).isEqualTo(21);
            tern.succeed("timer list orders");
            assertThat(tern.out().lines().filter(line -> line.contains("orders")))
                    .hasSize(1);

            tern.succeed(restore + " --as recovered");
            assertThat(mq.admin().topic("recovered").orElseThrow().messages()).isEqualTo(20);
            assertThat(folder.toFile().list()).containsExactlyInAnyOrder("data", "backups");
        }
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, true"})
    void aRecoveryLeavesOutTheTimersThatWereCancelledSince(int shards, boolean deletes) throws Exception {
        Path backups = folder.resolve("backups");
        try (var server = start("data", shards);
                TernMQ mq = PatientClient.open("tern://" + server.address())) {
            var tern = new ServerCommands(server.address());
            mq.admin().putTopic("orders", 1);
            List<SendReceipt> timers = IntStream.range(0, 6)
                    .mapToObj(i -> mq.send(Message.to("orders").body("t" + i).delay(Duration.ofHours(1))))
                    .toList();
            tern.succeed("backup " + backups + " --json");
            String restore = "restore " + backups + " --topic orders --until "
                    + tern.json().text("time", "");
            mq.admin().purgeTopic("orders");
            timers.subList(1, 5).forEach(mq::recall);
            if (deletes) {
                mq.admin().deleteTopic("orders");
            }
            tern.succeed("backup " + backups);

            tern.succeed(restore);
            assertThat(mq.admin().delayed("orders").next(10))
                    .map(timer -> timer.message().text())
                    .containsExactlyInAnyOrder("t0", "t5");
            assertThat(tern.err()).contains("4 delayed messages were cancelled");
            assertThat(tern.err().contains("2 delayed messages are pending again"))
                    .isEqualTo(deletes);
            tern.succeed(restore + " --as all");
            assertThat(mq.admin().delayed("all").next(10)).hasSize(6);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "2, 2"})
    void aSalvageRebuildsATopicWhoseCreationIsLost(int shards, int damagedShards) throws Exception {
        Path backups = folder.resolve("backups");
        try (var server = start("old", shards);
                TernMQ mq = PatientClient.open("tern://" + server.address())) {
            mq.send(Message.to("deleted").body("gone"));
            mq.admin().deleteTopic("deleted");
            mq.admin().putTopic("invoices", 2);
            IntStream.range(0, 8).forEach(i -> mq.send(Message.to("invoices").body("intact")));
            new ServerCommands(server.address()).succeed("backup " + backups);
        }
        try (var parts = Files.newDirectoryStream(backups, "*-log-[0-" + (damagedShards - 1) + "]-*.part")) {
            for (Path part : parts) {
                Files.writeString(
                        part,
                        Files.readString(part, ISO_8859_1).replaceAll("invoices(?=\0\0\0\2)", "XXXXXXXX"),
                        ISO_8859_1);
            }
        }
        alone.succeedAlone(
                "restore", backups.toString(), "--data", folder.resolve("new").toString(), "--salvage");

        try (var server = start("new", shards);
                TernMQ mq = PatientClient.open("tern://" + server.address())) {
            mq.admin().putTopic("later", 8);
            assertThat(mq.admin().topic("later").orElseThrow().messages()).isZero();
            assertThat(mq.admin().messages("invoices").browse(MessageSelection.ALL))
                    .hasSize(8);
            assertThat(mq.admin().topic("deleted")).isEmpty();
        }
        assertThat(alone.err()).contains("the settings of topic invoices");
    }

    @Test
    void theTimeInABackupDoesNotCountTowardsTheAlertForExpiringMessages() throws Exception {
        String backups = folder.resolve("backups").toString();
        TestClock clock = TestClock.standing();
        try (TernMQ mq = TernMQ.at("file:" + folder.resolve("old"))
                .set("backup.destination", backups)
                .using(clock)
                .open()) {
            mq.admin().putTopic("orders", 1, Map.of("retention.time", "4d"));
            mq.send(Message.to("orders").body("unread"));
            var engine = EngineMQ.engineOf(mq);
            engine.commit("billing", Map.of(engine.writable("orders").get().get(0), 0L))
                    .get();
            clock.advance(Duration.ofDays(1));
            mq.send(Message.to("orders").body("unread"));
            mq.admin().backup();
        }
        alone.succeedAlone("restore", backups, "--data", folder.resolve("new").toString());
        clock.advance(Duration.ofDays(10));

        try (TernMQ mq = TernMQ.at("file:" + folder.resolve("new")).using(clock).open()) {
            var reading = EngineMQ.engineOf(mq).serverAdmin().monitor().reading(Set.of(AlertMetric.EXPIRING));
            assertThat(reading.lags().get("billing").retentionPercent()).isBetween(24, 26);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, false", "3, true"})
    void aGroupContinuesInARecoveredTopicAndSkipsNothingNew(int shards, boolean deletes) throws Exception {
        Path backups = folder.resolve("backups");
        try (var server = start("data", shards);
                TernMQ mq = PatientClient.open("tern://" + server.address())) {
            var tern = new ServerCommands(server.address());
            var engine = EngineMQ.engineOf(mq);
            engine.serverAdmin().topics().createWithTotal("orders", 5, TopicAdmin.Change.NONE);
            Producer producer = mq.producer().selector(QueueSelectors.inTurn()).open();
            IntStream.range(0, 20)
                    .forEach(i -> producer.send(Message.to("orders").body("old")));
            engine.serverAdmin().groups().put("billing", GroupAdmin.Change.NONE);
            engine.commit(
                            "billing",
                            engine.writable("orders").get().stream()
                                    .collect(Collectors.toMap(partition -> partition, partition -> 3L)))
                    .get();
            engine.serverAdmin().offsets().copy("billing", "billing", null); // makes them durable
            tern.succeed("backup " + backups);
            if (deletes) {
                mq.admin().deleteTopic("orders");
            } else {
                mq.admin().purgeTopic("orders");
                producer.send(Message.to("orders").body("new"));
            }

            tern.succeed("restore " + backups + " --topic orders");
            tern.succeed("restore " + backups + " --topic orders");

            assertThat(mq.admin().lag("billing", "orders").messages()).isEqualTo(deletes ? 5 : 4 + 1 + 4);
        }
    }

    private ServerFixture start(String directory, int shards) throws Exception {
        return ServerFixture.start(
                folder.resolve(directory),
                "server.shards=" + shards,
                "broker.port=" + NodePorts.find(1).get(0),
                "grpc.enabled=false",
                "mqtt.enabled=false");
    }

    /** Kafka's and RocketMQ's producers map keys to partitions by rules of their own. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aRecoveredKeyReturnsToThePartitionThatItsProducerChose(int shards) throws Exception {
        Path backups = folder.resolve("backups");
        try (var server = ServerFixture.start(
                        folder.resolve("data"),
                        "server.shards=" + shards,
                        "broker.port=" + NodePorts.find(1).get(0),
                        "grpc.enabled=false",
                        "mqtt.enabled=false");
                TernMQ mq = PatientClient.open("tern://" + server.address())) {
            var tern = new ServerCommands(server.address());
            mq.admin().putTopic("orders", 3);
            Producer producer = mq.producer().selector(QueueSelectors.inTurn()).open();
            Map<String, Partition> chosen = new HashMap<>();
            for (int key = 0; key < 12; key++) {
                Message message = Message.to("orders").key("key-" + key).body("key-" + key);
                chosen.put("key-" + key, producer.send(message).partition());
            }
            tern.succeed("backup " + backups);
            mq.admin().deleteTopic("orders");

            tern.succeed("restore " + backups + " --topic orders --work-dir " + folder);

            assertThat(mq.admin().messages("orders").browse(MessageSelection.ALL))
                    .hasSameSizeAs(chosen.keySet())
                    .allSatisfy(message -> assertThat(message.partition()).isEqualTo(chosen.get(message.text())));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void aRunningReaderGetsTheMessagesThatReuseOffsetsAfterARestoreAndNoneTwiceAfterARestart(int newCount)
            throws Exception {
        String backups = folder.resolve("backups").toString();
        int port = NodePorts.find(1).get(0);
        String[] settings = {"broker.port=" + port, "grpc.enabled=false", "mqtt.enabled=false"};
        List<String> read = new ArrayList<>();
        try (TernMQ mq = PatientClient.open("tern://127.0.0.1:" + port)) {
            Reader reader;
            try (var server = ServerFixture.start(folder.resolve("old"), settings)) {
                mq.admin().putTopic("orders", 1);
                reader = mq.reader("orders").startAt(StartAt.EARLIEST).open();
                readUntil(reader, read, publish(server, "kept", 2));
                new ServerCommands(server.address()).succeed("backup " + backups);
            }
            try (var server = ServerFixture.start(folder.resolve("old"), settings)) {
                readUntil(reader, read, publish(server, "lost", 3));
                assertThat(read).containsExactly("kept0", "kept1", "lost0", "lost1", "lost2");
            }
            alone.succeedAlone(
                    "restore", backups, "--data", folder.resolve("new").toString());
            try (var server = ServerFixture.start(folder.resolve("new"), settings)) {
                readUntil(reader, read, publish(server, "new", newCount));
            }
        }
    }

    private static List<String> publish(ServerFixture server, String prefix, int count) {
        List<String> bodies =
                IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
        bodies.forEach(body -> new ServerCommands(server.address()).succeed("pub orders --body " + body));
        return bodies;
    }

    private static void readUntil(Reader reader, List<String> read, List<String> expected) {
        await().pollInSameThread().ignoreException(UnavailableException.class).untilAsserted(() -> {
            reader.read(10, Duration.ZERO).forEach(message -> read.add(message.text()));
            assertThat(read).containsAll(expected);
        });
    }

    @Test
    void aCopyNamesCorruptMessagesAsTheCauseOfItsDifference() throws Exception {
        Path backups = folder.resolve("backups");
        try (var server = ServerFixture.start(folder.resolve("old"))) {
            var _ = publish(server, "body-", 3);
            new ServerCommands(server.address()).succeed("backup " + backups);
        }
        try (var parts = Files.newDirectoryStream(backups, "*-log-*.part")) {
            for (Path part : parts) {
                Files.writeString(part, Files.readString(part, ISO_8859_1).replace("body-1", "body-X"), ISO_8859_1);
            }
        }
        Path restored = folder.resolve("restored");
        alone.succeedAlone("restore", backups.toString(), "--data", restored.toString(), "--salvage");

        assertThat(alone.alone("copy", "file:" + restored, "file:" + folder.resolve("copy")))
                .isOne();
        assertThat(alone.err()).contains("the source could not return 1 of its messages");
        assertThat(count("copy")).isEqualTo(2);
    }

    @Test
    void aBackupOfTheReleasedVersionIsRestoredAndItsTopicAppendedToAnEmbeddedQueue() throws Exception {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        try (var zip =
                new ZipInputStream(RecoveryCommandsTest.class.getResourceAsStream("/released/backups-d2330f2a.zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Files.copy(zip, backups.resolve(entry.getName()));
            }
        }
        alone.succeedAlone("backup", "verify", backups.toString());
        alone.succeedAlone(
                "restore", backups.toString(), "--data", folder.resolve("all").toString());
        alone.succeedAlone(
                "restore",
                backups.toString(),
                "--data",
                folder.resolve("first").toString(),
                "--until",
                "2026-12-28T07:43:12.442Z",
                "--log-time");
        assertThat(count("all")).isEqualTo(2);
        assertThat(count("first")).isOne();

        alone.succeedAlone(
                "copy",
                "file:" + folder.resolve("all"),
                "file:" + folder.resolve("first"),
                "--topic",
                "orders",
                "--append");
        assertThat(count("first")).isEqualTo(2);
    }

    private long count(String directory) {
        try (TernMQ mq = TernMQ.at("file:" + folder.resolve(directory))
                .set("retention.time", "36500d")
                .open()) {
            return mq.admin().topic("orders").orElseThrow().messages();
        }
    }

    @Test
    void aRestoredServerSilencesItsAlertsUntilTheSilenceIsRemoved() throws Exception {
        try (var server = ServerFixture.start(folder.resolve("old"))) {
            var tern = new ServerCommands(server.address());
            tern.succeed("alert channel on-call --kind webhook --url " + "http://127.0.0.1:"
                    + server.server().httpPorts().get(0) + "/hook");
            tern.succeed("backup " + folder.resolve("backups"));
        }
        alone.succeedAlone(
                "restore",
                folder.resolve("backups").toString(),
                "--data",
                folder.resolve("new").toString(),
                "--key",
                folder.resolve("old/access.key").toString());
        assertThat(alone.out()).contains("tern alert delete silence restore");

        try (var server = ServerFixture.start(folder.resolve("new"))) {
            var tern = new ServerCommands(server.address());
            tern.succeed("alert silences --json");
            assertThat(tern.out()).contains("\"id\":\"restore\"", "\"rule\":\"*\"", "\"subject\":\"*\"");
            alone.alone("doctor", "--timeout", "30s", "--connect", server.address());
            assertThat(alone.out()).contains("silenced since the restore");
            tern.succeed("alert delete silence restore");
        }
    }

    @Test
    void aFailedBackupToAnyDestinationShowsInTheMetricsAndTheDoctor() throws Exception {
        try (var server = ServerFixture.start(folder.resolve("data"))) {
            var tern = new ServerCommands(server.address());
            tern.fail("backup " + Files.createFile(folder.resolve("file")));

            assertThat(new HttpApi(server.server().httpPorts().get(0), "").text("GET", "/metrics", ""))
                    .containsPattern("ternmq_backup_failed\\{.*} 1");
            tern.fail("doctor");
            assertThat(tern.out()).contains("expected: a writable directory");
        }
    }

    @Test
    void filesWrittenAsRootBelongToTheDirectorysOwner() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "not running as root");
        Path owned = Files.createDirectory(folder.resolve("owned"));
        Files.setAttribute(owned, "unix:uid", 65_534);
        try (var server = ServerFixture.start(folder.resolve("data"))) {
            new ServerCommands(server.address()).succeed("backup " + owned.resolve("new/backups"));
        }
        alone.succeedAlone(
                "restore",
                owned.resolve("new/backups").toString(),
                "--data",
                owned.resolve("restored").toString());

        try (Stream<Path> files = Files.walk(owned)) {
            assertThat(files)
                    .allSatisfy(file -> assertThat(Files.getAttribute(file, "unix:uid"))
                            .as("%s", file)
                            .isEqualTo(65_534));
        }
    }

    @Test
    void aCopyResetsAClockThatWasFarAhead() throws Exception {
        Path old = folder.resolve("old");
        TestClock wrong = TestClock.standing();
        wrong.advance(Duration.between(wrong.now(), Instant.now().plus(Duration.ofDays(3_000))));
        try (TernMQ mq = TernMQ.at("file:" + old).using(wrong).open()) {
            mq.send(Message.to("orders").body("while the clock is wrong"));
        }
        try (var ahead = ServerFixture.start(old);
                var fresh = ServerFixture.start(folder.resolve("new"))) {
            new ServerCommands(ahead.address()).succeed("pub orders --body later --delay 1h");

            alone.succeedAlone("copy", "tern://" + ahead.address(), "tern://" + fresh.address());

            var tern = new ServerCommands(fresh.address());
            tern.succeed("timer list orders");
            assertThat(tern.out()).containsPattern("\\(in (5\\d min|1 h).*orders");
            tern.succeed("health");
        }
        assertThat(count("new")).isOne();
    }
}

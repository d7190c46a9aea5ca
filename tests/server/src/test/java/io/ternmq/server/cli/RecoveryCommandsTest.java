package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.junit.TestClock;
import io.ternmq.server.HttpApi;
import io.ternmq.server.NodePorts;
import io.ternmq.server.ServerFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an operator does after a mistake or a loss. */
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
                TernMQ mq = TernMQ.at("tern://" + server.address()).open()) {
            var tern = new ServerCommands(server.address());
            mq.admin().putTopic("orders", 2);
            IntStream.range(0, 20).forEach(i -> mq.send(Message.to("orders").body("old " + i)));
            tern.succeed("pub orders --body later --delay 1h");
            tern.succeed("schedule put report --every 1h --topic orders --body tick");
            tern.succeed("backup " + backups + " --json");
            String restore = "restore " + backups + " --topic orders --json --work-dir " + folder + " --until "
                    + tern.json().text("time", "");
            mq.admin().deleteTopic("orders");
            mq.admin().putTopic("orders", 3);
            tern.succeed("pub orders --body new");
            tern.succeed("backup " + backups);

            tern.succeed(restore);
            tern.succeed(restore);
            assertThat(tern.out()).contains("\"messages\":21", "\"missing\":0");
            assertThat(mq.admin().topic("orders").orElseThrow().messages()).isEqualTo(21);
            tern.succeed("timer list orders");
            assertThat(tern.out().lines().filter(line -> line.contains("orders")))
                    .hasSize(1);

            tern.succeed(restore + " --as recovered");
            assertThat(mq.admin().topic("recovered").orElseThrow().messages()).isEqualTo(20);
            assertThat(folder.toFile().list()).containsExactlyInAnyOrder("data", "backups");
        }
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
    void aRestoredServerSilencesItsAlertsUntilItIsTold() throws Exception {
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
            alone.alone("doctor", "--timeout", "30", "--connect", server.address());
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
    void whatRootWritesBelongsToTheOwnerOfTheDirectory() throws Exception {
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

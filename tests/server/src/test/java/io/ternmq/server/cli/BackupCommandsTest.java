package io.ternmq.server.cli;

import static io.ternmq.server.cli.DocumentedCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Backup;
import io.ternmq.JobResult;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.TernMQ;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.embedded.EmbeddedNode;
import io.ternmq.server.ClusteredServer;
import io.ternmq.server.HttpApi;
import io.ternmq.server.NodePorts;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import io.ternmq.web.WebOptions;
import io.ternmq.web.WebServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackupCommandsTest {
    private final ServerCommands alone = new ServerCommands("");

    @TempDir
    private Path folder;

    @Test
    void messagesOffsetsDelaysUsersAndSchedulesComeBackAsTheyWere() throws Exception {
        Path backups = folder.resolve("backups");
        String asAdmin = " --credentials " + folder.resolve("admin");
        String asOperator = " --credentials " + folder.resolve("operator");
        Instant until;
        try (var server = ServerFixture.start(folder.resolve("old"))) {
            var tern = new ServerCommands(server.address());
            tern.succeed("user create root --role admin --save " + folder.resolve("admin"));
            tern.succeed("user create ops --role operator --save " + folder.resolve("operator") + asAdmin);
            tern.succeed("pub orders --body consumed" + asAdmin);
            tern.succeed("sub orders --group billing --from earliest --count 1" + asAdmin);
            tern.succeed("pub orders --body waiting" + asAdmin);
            tern.succeed("pub orders --body later --delay 1h" + asAdmin);
            tern.succeed("schedule put report --every 1h --topic orders --body tick" + asAdmin);

            tern.fail("backup " + backups + asOperator);
            assertThat(tern.err()).contains("'ops' may not take backups");
            tern.fail("backup" + asAdmin);
            assertThat(tern.err()).contains("backup.destination: not set");
            tern.succeed("backup " + backups + " --json" + asAdmin);
            until = Instant.parse(tern.json().text("time", ""));

            tern.succeed("user delete ops" + asAdmin);
            tern.succeed("schedule delete report" + asAdmin);
            tern.succeed("topic delete orders" + asAdmin);
            tern.succeed("backup " + backups + " --keep 1" + asAdmin);
            assertThat(tern.out()).contains("Deleted 2", "does not include the server's access.key");
            tern.succeed("backup " + encryptedDestination() + asAdmin);
            assertThat(tern.out()).doesNotContain("access.key");
            tern.succeed("audit" + asAdmin);
            assertThat(tern.out()).contains("root  backup read", "root  backup complete");
        }

        assertThat(run("restore " + encryptedDestination() + " --data " + folder.resolve("whole")))
                .as(alone.err())
                .isZero();
        assertThat(alone.out()).contains("  root (admin, secret)");
        assertThat(folder.resolve("whole/access.key")).hasSameTextualContentAs(folder.resolve("old/access.key"));

        Path data = folder.resolve("new");
        String restore = "restore " + backups + " --data " + data + " --until " + until;
        Path otherKey = Files.writeString(folder.resolve("other.key"), "A".repeat(43) + "=");
        assertThat(run(restore)).isEqualTo(ExitStatus.USAGE);
        assertThat(alone.err()).contains("--key: missing");
        assertThat(run(restore + " --key " + otherKey)).isEqualTo(ExitStatus.USAGE);
        assertThat(alone.err()).contains("is another key");
        assertThat(data).doesNotExist();
        assertThat(run(restore + " --key " + folder.resolve("old/access.key")))
                .as(alone.err())
                .isZero();
        assertThat(run("restore " + backups + " --without-key --data " + folder.resolve("old")))
                .isOne();
        assertThat(alone.err()).contains("never overwrites data");

        try (var server = ServerFixture.start(data)) {
            var tern = new ServerCommands(server.address());
            tern.succeed("sub orders --group billing --from earliest --count 1 --json" + asOperator);
            assertThat(tern.bodies()).containsExactly("waiting");
            tern.succeed("timer list orders" + asOperator);
            assertThat(tern.out()).containsPattern("\\(in \\d+ min.*orders");
            tern.succeed("schedule list" + asOperator);
            assertThat(tern.out()).contains("report");
        }
    }

    @Test
    void aServerWithSeveralShardsBacksItselfUpOnAScheduleAndOnRequest() throws Exception {
        Path backups = folder.resolve("backups");
        int port = NodePorts.find(1).get(0);
        String[] shards = {"server.shards=2", "broker.port=" + port, "grpc.enabled=false", "mqtt.enabled=false"};
        try (var server = ServerFixture.start(
                folder.resolve("old"),
                with(shards, "backup.destination=" + backups, "backup.interval=1h", "backup.keep=2"))) {
            var api = new HttpApi(server.server().httpPorts().get(0), "");
            var tern = new ServerCommands(server.address());
            patiently()
                    .until(() -> isIdle(api) && api.get("backups").get("items").size() == 1);
            api.text("PUT", "topics/orders", "{\"partitions\": 1}");
            api.text("POST", "topics/orders/messages?broker=broker-a-shard-1", "{\"body\": \"second shard\"}");

            assertThat(api.send("POST", "backups?destination=/tmp", "").statusCode())
                    .isEqualTo(400);
            assertThat(api.send("POST", "backups", "").statusCode()).isEqualTo(202);
            patiently().until(() -> isIdle(api));
            tern.succeed("backup");
            assertThat(tern.out()).contains("written by the server");
            try (TernMQ mq = PatientClient.open("tern://" + server.address())) {
                Backup backup = mq.admin().backup();
                assertThat(mq.admin().backups()).hasSize(2).startsWith(backup);
                assertThat(mq.admin().lastBackup()).contains(backup);
            }
            tern.succeed("backup list");
            assertThat(tern.out().lines()).hasSize(3);
            assertThat(api.text("GET", "/metrics", ""))
                    .containsPattern("ternmq_backup_age_seconds\\{.*} \\d")
                    .containsPattern("ternmq_backup_failed\\{.*} 0");

            Files.move(backups, folder.resolve("moved"));
            Files.writeString(backups, "not a directory");
            tern.fail("backup");
            assertThat(tern.err()).contains("the backup failed", "expected: a writable directory");
            assertThat(api.text("GET", "/metrics", "")).containsPattern("ternmq_backup_failed\\{.*} 1");
        }

        assertThat(run("restore " + folder.resolve("moved") + " --data " + folder.resolve("new")))
                .isZero();
        assertThat(alone.out()).contains("tern server --data").doesNotContain("server.shards");
        try (var server = ServerFixture.start(folder.resolve("new"), shards)) {
            assertThat(new HttpApi(server.server().httpPorts().get(0), "").text("GET", "topics/orders/messages", ""))
                    .contains("second shard");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anEmbeddedQueueIsBackedUpByItsAdminOrThroughItsConsole(boolean isInMemory) throws Exception {
        Path backups = folder.resolve("backups");
        byte[] large = new byte[3 << 20];
        new Random(1).nextBytes(large);
        try (TernMQ mq = TernMQ.at(isInMemory ? "mem:" : "file:" + folder.resolve("old"))
                .set("backup.destination", backups.toString())
                .set("backup.rate", "0")
                .open()) {
            Producer producer = mq.producer().open();
            for (int i = 0; i < 4; i++) {
                producer.send(Message.to("orders").body(large));
            }
            assertThat(mq.admin().backup().copiedBytes()).isGreaterThan(4L * large.length);

            producer.send(Message.to("orders").body("small"));
            EmbeddedNode queue = EmbeddedNode.of(mq).orElseThrow();
            var options = new WebOptions("127.0.0.1", 0, folder, Set.of(), "test", null);
            try (WebServer web = WebServer.start(options, queue)) {
                new ServerCommands("http://127.0.0.1:" + web.port()).succeed("backup " + folder.resolve("pulled"));
            }
        }

        assertThat(run("restore " + folder.resolve("pulled") + " --data " + folder.resolve("new")))
                .isZero();
        try (TernMQ mq = TernMQ.at("file:" + folder.resolve("new")).open()) {
            assertThat(mq.admin().topic("orders").orElseThrow().messages()).isEqualTo(5);
        }
    }

    @Test
    void nothingOpensADirectoryWhoseRestoreHasNotFinished() throws IOException {
        Files.createFile(folder.resolve("restore.incomplete"));

        assertThatThrownBy(() -> ServerFixture.start(folder)).hasMessageContaining("its restore has not finished");
        assertThatThrownBy(() -> TernMQ.at("file:" + folder).open())
                .hasMessageContaining("its restore has not finished");
        assertThat(folder.toFile().list()).containsExactly("restore.incomplete");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "backup ftp://x/y | 2 | destination: ftp://... (expected: a directory, or s3+https",
                "backup s3://bucket/x | 2 | not a bucket's URL (expected: s3+https://HOST/BUCKET/PREFIX",
                "backup DIR --rate 1k | 2 | --rate: '1k' (expected: a size, 1MiB..",
                "backup DIR --keep 0 | 2 | --keep: '0' (expected",
                "backup --keep 3 | 2 | without DEST",
                "backup list DIR/none | 1 | not found (expected: a directory with backups)",
                "backup verify DIR | 1 | no backup (expected",
                "backup prune DIR/none --keep 1 | 1 | not found",
                "restore DIR --data DIR/new --until soon | 2 | --until: 'soon' (expected",
                "restore DIR --data DIR/new | 1 | no backup (expected"
            })
    void aMistakeIsExplainedAndCreatesNothing(String command, int status, String message) {
        assertThat(run(command.replace("DIR", folder.toString()))).isEqualTo(status);
        assertThat(alone.err()).contains(message);
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aScheduleWithoutADestinationIsRejectedAtTheStart() {
        assertThatThrownBy(() -> ServerFixture.start(folder, "backup.interval=1h"))
                .hasMessageStartingWith("backup.destination: not set");
    }

    @Test
    @SuppressWarnings("try") // the nodes are only held
    void aClusterThatRestartsOnEmptyDisksDoesNotBuryItsBackups() throws Exception {
        int port = NodePorts.find(1).get(0);
        String[] settings = {"broker.port=" + port, "cluster.nodes=127.0.0.1:" + port, "cluster.election-timeout=5s"};
        var tern = new ServerCommands("127.0.0.1:" + port);
        String backup = "backup " + folder.resolve("backups");
        try (var lost = ClusteredServer.start(ServerFixture.settings(folder.resolve("lost"), settings))) {
            patiently().untilAsserted(() -> tern.succeed("pub orders --body kept"));
            tern.succeed(backup);
            tern.succeed(backup);
        }

        try (var empty = ClusteredServer.start(ServerFixture.settings(folder.resolve("empty"), settings))) {
            patiently().untilAsserted(() -> tern.succeed("pub other --body new"));
            tern.fail(backup);
            assertThat(tern.err()).contains("data that this server has lost");
            tern.succeed(backup + " --add-history");
        }

        assertThat(run("restore " + folder.resolve("backups") + " --without-key --data " + folder.resolve("new")))
                .isOne();
        assertThat(alone.err()).contains("2 histories");
    }

    private int run(String command) {
        return alone.alone(command.split(" ", -1));
    }

    private static boolean isIdle(HttpApi api) throws Exception {
        return !api.get("backups/status").has("running");
    }

    private static String[] with(String[] settings, String... more) {
        return Stream.concat(Stream.of(settings), Stream.of(more)).toArray(String[]::new);
    }

    @Test
    void withoutUsersABackupStillHasTheKeyOfTheAlertChannels() throws Exception {
        try (var server = ServerFixture.start(folder.resolve("data"))) {
            var tern = new ServerCommands(server.address());
            tern.succeed("alert channel ops --kind webhook --url http://127.0.0.1:1/hook --off");
            tern.succeed("backup " + encryptedDestination());
            tern.succeed("backup " + folder.resolve("plain"));
        }

        alone.succeedAlone("restore", encryptedDestination(), "--data=" + folder.resolve("restored"));
        assertThat(folder.resolve("restored/access.key")).hasSameTextualContentAs(folder.resolve("data/access.key"));
        assertThat(alone.alone("restore", folder.resolve("plain").toString(), "--data=" + folder.resolve("other")))
                .isEqualTo(ExitStatus.USAGE);
        assertThat(alone.err()).contains("--key: missing");
    }

    @Test
    void restoredJobsKeepTheirKeysAndReplaceNoJobSentSince() throws Exception {
        Path backups = folder.resolve("backups");
        try (var server = ServerFixture.start(folder.resolve("data"));
                TernMQ mq = PatientClient.open("tern://" + server.address())) {
            var tern = new ServerCommands(server.address());
            Producer producer = mq.producer().open();
            Message timeout = Message.to("timeouts").delay(Duration.ofHours(1));
            Stream.of("paid", "extended", "fired", "untouched")
                    .forEach(key -> producer.send(timeout.replacing(key).body(key + " (old)")));
            tern.succeed("backup " + backups);
            mq.admin().deleteTopic("timeouts");
            mq.admin().putTopic("timeouts", 1);
            producer.send(timeout.replacing("extended").body("extended (new)"));
            producer.send(Message.to("timeouts")
                    .delay(Duration.ofMillis(1))
                    .replacing("fired")
                    .body("fired (new)"));
            patiently().untilAsserted(() -> {
                tern.succeed("list timeouts --json");
                assertThat(tern.bodies()).containsExactly("fired (new)");
            });

            tern.succeed("restore " + backups + " --topic timeouts");

            assertThat(tern.err()).contains("2 jobs were left out");
            assertThat(producer.cancel("timeouts", "paid")).isEqualTo(JobResult.CANCELLED);
            assertThat(mq.admin().delayed("timeouts").next(10))
                    .map(timer -> timer.message().text())
                    .containsExactlyInAnyOrder("extended (new)", "untouched (old)");
        }
    }

    private String encryptedDestination() throws IOException {
        return folder.resolve("encrypted") + "?encryption-key="
                + Files.writeString(folder.resolve("backup.key"), "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=");
    }
}

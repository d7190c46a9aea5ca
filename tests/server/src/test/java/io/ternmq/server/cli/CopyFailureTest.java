package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.runtime.EngineMQ;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code tern copy} when it fails, retries or is run again. */
@Tag("soak")
class CopyFailureTest {
    private static final Map<String, String> WINDOW = Map.of("deduplication.window", "10m");

    private final CommandRun tern = new CommandRun();

    @TempDir
    private Path directory;

    private String file(String name) {
        return "file:" + directory.resolve(name);
    }

    private static String postgres(String name) {
        return DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase(name);
    }

    private static ServerAdmin admin(TernMQ mq) {
        return EngineMQ.engineOf(mq).serverAdmin();
    }

    private void copy(int status, String from, String to) {
        assertThat(tern.run("copy", from, to)).as(() -> tern.out() + tern.err()).isEqualTo(status);
    }

    @Test
    void aSourceLoginThatCannotSeeAttributesIsRejected() {
        DatabaseServer database = DatabaseServer.shared(DatabaseKind.MARIADB);
        String url = database.createDatabase("noexecute");
        try (TernMQ mq = TernMQ.open(url)) {
            mq.admin().putTopic("a", 1, WINDOW);
        }
        database.execute(
                "CREATE USER noexecute@'%'", "GRANT SELECT, INSERT, UPDATE, DELETE ON noexecute.* TO noexecute@'%'");
        String from = url.replace("user=root", "user=noexecute");

        assertThat(tern.run("copy", from, file("to"))).isNotZero();
        assertThat(tern.err()).contains("execute command denied", "EXECUTE privilege");

        database.execute("GRANT EXECUTE ON noexecute.* TO noexecute@'%'");
        copy(ExitStatus.OK, from, file("to"));
    }

    @Test
    void aSendThatStallsIsNotRepeated() throws Exception {
        String to = postgres("stalled");
        for (String address : new String[] {file("from"), to}) {
            try (TernMQ mq = TernMQ.open(address)) {
                mq.admin().putTopic("a", 1);
                if (!address.equals(to)) {
                    mq.send(Message.to("a").body("once"));
                }
            }
        }
        CompletableFuture<Integer> copy;
        try (Connection blocker = DriverManager.getConnection(to);
                Statement statement = blocker.createStatement()) {
            blocker.setAutoCommit(false);
            statement.execute("LOCK TABLE tern_log_0, tern_log_1, tern_log_2, tern_log_3, tern_log_4, tern_log_5,"
                    + " tern_log_6, tern_log_7 IN EXCLUSIVE MODE");
            copy = CompletableFuture.supplyAsync(() -> tern.run("copy", file("from"), to, "--timeout", "1s"));
            // long enough for the first retry
            await().atMost(Duration.ofMinutes(1))
                    .during(Duration.ofMillis(2_500))
                    .until(() -> tern.err().contains("no response within"));
        }
        assertThat(copy.get()).as(() -> tern.out() + tern.err()).isEqualTo(ExitStatus.OK);
        try (TernMQ mq = TernMQ.open(to)) {
            assertThat(CopyCommandTest.all(mq, "a")).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSecondTimerForTheSameCopyIsCancelled(boolean isDatabase) {
        String to = isDatabase ? postgres("timers") : file("to");
        Message later =
                Message.to("a").id("later").body("x").deliverAt(Instant.now().plus(Duration.ofHours(1)));
        try (TernMQ mq = TernMQ.open(file("from"))) {
            mq.send(later);
        }
        copy(ExitStatus.OK, file("from"), to);
        try (TernMQ mq = TernMQ.open(to)) {
            var timer = admin(mq).timers().next("", "", 10).messages().get(0);
            var engine = EngineMQ.engineOf(mq);
            var repeated = new OutgoingMessage(
                    "later",
                    later,
                    timer.message().body(),
                    Map.of("COPIED_FROM", timer.message().properties().get("COPIED_FROM")),
                    0,
                    new OutgoingMessage.Original(timer.message().sent().toEpochMilli(), 0));
            engine.send(engine.writable("a").join().get(0), repeated).join();
            assertThat(mq.admin().topic("a").orElseThrow().waiting()).isEqualTo(2);
        }

        copy(ExitStatus.OK, file("from"), to);

        try (TernMQ mq = TernMQ.open(to)) {
            assertThat(mq.admin().topic("a").orElseThrow().waiting()).isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sent_at = 1",
                "props = replace(props, 'bAA', 'bAQ')",
                "props = replace(props, '\"77\"', '\"78\"')"
            })
    void aChangeOfAHiddenFieldFailsTheComparison(String change) throws Exception {
        String to = postgres("hidden" + Integer.toHexString(change.hashCode()));
        try (TernMQ mq = TernMQ.open(file("from"))) {
            mq.admin().putTopic("a", 1);
            var engine = EngineMQ.engineOf(mq);
            var message = new OutgoingMessage(
                    "first",
                    Message.to("a"),
                    new byte[1],
                    Map.of("__TERN_KEY", "bAA"),
                    0,
                    new OutgoingMessage.Original(5, 77));
            engine.send(engine.writable("a").get().get(0), message).get();
            mq.send(Message.to("a").body("last"));
        }
        copy(ExitStatus.OK, file("from"), to);
        try (Connection connection = DriverManager.getConnection(to);
                Statement statement = connection.createStatement()) {
            for (int table = 0; table < 8; table++) {
                statement.execute("UPDATE tern_log_" + table + " SET " + change + " WHERE id = 'first'");
            }
        }
        copy(ExitStatus.FAILED, file("from"), to);
        assertThat(tern.out()).contains("DIFFERENT");
    }

    @Test
    void aRunThatIsRejectedLeavesTheSettingsOfOtherTopics() {
        String from = file("from");
        String to = file("to");
        try (TernMQ mq = TernMQ.open(from)) {
            mq.admin().putTopic("a", 1);
            mq.admin().putTopic("b", 1);
            mq.send(Message.to("a").id("same").body("first"));
            mq.admin().putTopic("a", 1, WINDOW);
        }
        copy(ExitStatus.OK, from, to);
        try (TernMQ mq = TernMQ.open(from)) {
            mq.admin().putTopic("a", 1, Map.of("deduplication.window", ""));
            mq.send(Message.to("a").id("same").body("second"));
            mq.send(Message.to("a").id("same").body("third"));
            mq.admin().putTopic("a", 1, WINDOW);
        }
        copy(ExitStatus.OK, from, to);
        try (TernMQ mq = TernMQ.open(to)) {
            assertThat(CopyCommandTest.all(mq, "a")).as("not deduplicated").hasSize(3);
            mq.send(Message.to("b").body("live"));
        }

        copy(ExitStatus.FAILED, from, to);

        assertThat(tern.err()).contains("topic 'b' in the target");
        try (TernMQ mq = TernMQ.open(to)) {
            assertThat(admin(mq).topics().get("a").attributes()).containsKey("deduplication.window");
        }
    }
}

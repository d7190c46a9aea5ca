package io.ternmq.server.problem;

import static io.ternmq.admin.problem.ProblemKind.DEAD_LETTERS;
import static io.ternmq.admin.problem.ProblemKind.DELIVERY_LATE;
import static io.ternmq.admin.problem.ProblemKind.IDLE_PROCESSES;
import static io.ternmq.admin.problem.ProblemKind.MIXED_VERSIONS;
import static io.ternmq.admin.problem.ProblemKind.RETENTION_BLOCKED;
import static io.ternmq.admin.problem.ProblemKind.UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Health;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.server.DatabaseServers;
import io.ternmq.server.cli.CommandRun;
import io.ternmq.server.problem.ProblemViews.Entry;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** {@code tern server --store} shows the HTTP views. The commands and the Java API go to the database itself. */
@Tag("soak")
@Execution(ExecutionMode.CONCURRENT)
class DatabaseProblemsTest {
    @TempDir
    private Path folder;

    @Test
    void aLongTransactionHoldsUpDeliveryAndRetention() throws Exception {
        try (var lines = new ProblemLines();
                var webhook = new Webhook();
                var servers = new DatabaseServers(DatabaseServer.shared(DatabaseKind.POSTGRESQL), folder)) {
            var views =
                    new ProblemViews(servers.url(), servers.start().httpPorts().get(0), null).notifying(webhook);
            try (TernMQ first = TernMQ.open(servers.url());
                    TernMQ second = TernMQ.open(servers.url());
                    Connection holding = DriverManager.getConnection(servers.url());
                    Statement statement = holding.createStatement()) {
                first.admin().putTopic("jobs", 1);
                first.consumer("shop.workers").on("jobs", message -> {}).start();
                second.consumer("shop.workers").on("jobs", message -> {}).start();
                first.send(Message.to("jobs").body("later").delay(Duration.ofHours(1)));
                holding.setAutoCommit(false);
                statement.execute("SELECT FROM tern_chore WHERE name = 'move' FOR UPDATE");
                statement.execute("LOCK TABLE tern_log_0 IN ACCESS SHARE MODE");
                letDaysPass(servers.url());

                views.awaitBegin(DELIVERY_LATE, RETENTION_BLOCKED, IDLE_PROCESSES);

                holding.rollback();
                first.admin().putTopic("jobs", 2);
                views.awaitEnd(DELIVERY_LATE, RETENTION_BLOCKED, IDLE_PROCESSES);
                assertThat(lines.text()).contains("delivery-late began", "delivery-late ended");
            }
        }
    }

    /** The database's clock cannot be set, so this writes the times of a full week of retention. */
    private static void letDaysPass(String url) {
        DatabaseServer.executeAt(
                url,
                "UPDATE tern_waiting SET due = tern_now() - 120000",
                "UPDATE tern_logs SET began = began - 9 * 86400000",
                "INSERT INTO tern_logs SELECT n, tern_now() - (2 + (7 - n) * 28) * 3600000::bigint"
                        + " FROM generate_series(1, 7) n");
    }

    @Test
    void aConsumerOfAnUnsupportedReleaseStarts() throws Exception {
        try (var servers = new DatabaseServers(DatabaseServer.shared(DatabaseKind.POSTGRESQL), folder)) {
            var views =
                    new ProblemViews(servers.url(), servers.start().httpPorts().get(0), null);
            DatabaseServer.executeAt(
                    servers.url(), "INSERT INTO tern_process VALUES ('shop+r0123456789a', tern_now() + 600000, '')");
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(views.http().text("GET", "problems", ""))
                            .contains(MIXED_VERSIONS.code(), "shop+r0123456789a", "upgrade them to 0.5"));

            DatabaseServer.executeAt(servers.url(), "DELETE FROM tern_process WHERE id = 'shop+r0123456789a'");
            views.awaitEnd(MIXED_VERSIONS);
        }
    }

    @Test
    void theDatabaseFailsAndReturns() throws Exception {
        try (var lines = new ProblemLines();
                var webhook = new Webhook();
                var database = DatabaseServer.own(DatabaseKind.POSTGRESQL);
                var servers = new DatabaseServers(database, folder)) {
            var views =
                    new ProblemViews(servers.url(), servers.start().httpPorts().get(0), null).notifying(webhook);
            try (TernMQ mq = TernMQ.open(servers.url())) {
                ServerProblemsTest.deadLetter(mq);
                views.awaitBegin(DEAD_LETTERS);
                mq.admin().deadLetters("billing").purge();
                // Its alert resolves only after 15 minutes.
                new ProblemViews(servers.url(), views.http().port(), null).awaitEnd(DEAD_LETTERS);

                database.kill();
                webhook.awaitFiring(List.of(new Entry(UNAVAILABLE.code(), "critical", "", "")));
                assertThat(views.http().send("GET", "health", "").statusCode()).isEqualTo(503);
                assertThat(views.http().text("GET", "problems", "")).contains(UNAVAILABLE.code());
                assertThat(mq.admin().health().status()).isEqualTo(Health.Status.DOWN);
                assertThat(mq.admin().problems()).map(Health.Problem::kind).contains(UNAVAILABLE.code());
                var tern = new CommandRun();
                for (boolean overHttp : List.of(false, true)) {
                    assertThat(views.run(tern, "health --json", overHttp)).isOne();
                    assertThat(tern.out()).contains(UNAVAILABLE.code());
                }
                assertThat(views.run(tern, "doctor", false)).isOne();

                database.start();
                views.awaitEnd(UNAVAILABLE);
                assertThat(lines.text()).contains("unavailable began", "unavailable ended");
            }
        }
    }
}

package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Health;
import io.ternmq.Message;
import io.ternmq.Reader;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.jdbc.retention.RetentionRows;
import io.ternmq.jdbc.schema.PrintSchema;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import io.ternmq.jdbc.server.Sessions;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.MySqlDialect;
import io.ternmq.jdbc.sql.PostgresDialect;
import io.ternmq.jdbc.sql.Session;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A DBA makes the tables, and the application has no more rights than docs/operate/databases.md says. */
class FewRightsTest {

    private static final Duration KEPT = Duration.ofMillis(600);

    @ParameterizedTest
    @EnumSource(value = DatabaseKind.class, mode = EnumSource.Mode.EXCLUDE, names = "PGBOUNCER")
    void anApplicationThatMayOnlyReadAndWriteDoesAllAndDeletesOldMessagesRowByRow(DatabaseKind kind) throws Exception {
        DatabaseServer database = DatabaseServer.shared(kind);
        boolean isPostgres = kind.isPostgres();
        grant(database, isPostgres);
        String url = isPostgres
                ? database.url().replace("/postgres?user=postgres", "/few?user=few")
                : database.url().replace("/mysql?user=root", "/few?user=few");
        assertThatThrownBy(() -> TernMQ.at(url).set("schema", "check").open())
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("schema " + (isPostgres ? "postgresql" : "mysql"));
        makeTables(database, isPostgres);

        Dialect dialect = isPostgres ? new PostgresDialect("tern_") : MySqlDialect.of("tern_");
        JdbcRetention jdbcRetention = new JdbcRetention(new RetentionRows(dialect, KEPT), true, System::nanoTime);
        List<String> handled = new CopyOnWriteArrayList<>();
        try (TernMQ mq = TernMQ.at(url).set("schema", "check").open();
                Session session = Sessions.dedicated(
                        "retention", () -> DriverManager.getConnection(url), dialect, System::nanoTime)) {
            mq.consumer("readers")
                    .on("news", message -> handled.add(message.text()))
                    .start();
            mq.send(Message.to("news").body("old"));
            mq.send(Message.to("news").body("later").delay(Duration.ofMillis(1)));
            await().atMost(Duration.ofSeconds(25)).until(() -> handled.size() == 2);
            // Retention keeps a message until the group's checkpoint has passed it.
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Queries.number(url, dialect.sql("SELECT sum(done) FROM $progress")) == 2);
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                session.submit("keeping", jdbcRetention::enforce).join();
                return read(mq) == 0;
            });
            mq.send(Message.to("news").body("new"));
            await().atMost(Duration.ofSeconds(25)).until(() -> handled.contains("new"));
            assertThat(mq.admin().health()).isEqualTo(Health.UP);
        }
    }

    /** As docs/operate/databases.md has it. */
    private static void grant(DatabaseServer database, boolean isPostgres) {
        if (isPostgres) {
            database.execute("CREATE DATABASE few", "CREATE ROLE few LOGIN");
            execute(
                    database.url().replace("/postgres?", "/few?"),
                    "ALTER DEFAULT PRIVILEGES GRANT SELECT, INSERT, UPDATE, DELETE ON TABLES TO few");
        } else {
            database.execute(
                    "CREATE DATABASE few",
                    "CREATE USER few@'%'",
                    "GRANT SELECT, INSERT, UPDATE, DELETE, EXECUTE ON few.* TO few@'%'");
        }
    }

    private static void makeTables(DatabaseServer database, boolean isPostgres) {
        database.runClient("few", PrintSchema.script("schema", isPostgres ? "postgresql" : "mysql"));
    }

    private static void execute(String url, String script) {
        try (var connection = DriverManager.getConnection(url);
                var statement = connection.createStatement()) {
            statement.execute(script);
        } catch (java.sql.SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static int read(TernMQ mq) {
        try (Reader reader = mq.reader("news").open()) {
            return reader.read(10, Duration.ZERO).size();
        }
    }
}

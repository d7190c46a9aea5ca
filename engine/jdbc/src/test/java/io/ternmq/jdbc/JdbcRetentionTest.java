package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.retention.RetentionRows;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Sessions;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.MySqlDialect;
import io.ternmq.jdbc.sql.PostgresDialect;
import io.ternmq.jdbc.sql.Session;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Messages move on through all log tables, twice around, and the old ones go. */
@Tag("soak")
class JdbcRetentionTest {

    private static final Duration KEPT = Duration.ofMillis(600);
    private static final int LOGS = 2 * Dialect.LOG_TABLES;

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, false", "PGBOUNCER, true", "MARIADB, true", "MYSQL, false"})
    void oldMessagesGoAndNoneIsMissedWhileTablesAreUsedInTurn(DatabaseKind kind, boolean truncates) {
        String url = DatabaseServer.shared(kind).url();
        Dialect dialect = kind.isPostgres() ? new PostgresDialect("kept_") : MySqlDialect.of("kept_");
        JdbcRetention jdbcRetention = new JdbcRetention(new RetentionRows(dialect, KEPT), truncates, System::nanoTime);
        List<String> handled = new CopyOnWriteArrayList<>();
        List<String> sent = new ArrayList<>();
        try (TernMQ mq = TernMQ.at(url).set("prefix", "kept_").open();
                Session session = Sessions.dedicated(
                        "retention", () -> DriverManager.getConnection(url), dialect, System::nanoTime)) {
            mq.admin().putTopic("news", 2);
            mq.consumer("readers")
                    .on("news", message -> handled.add(message.text()))
                    .start();
            long log = 0;
            while (log < LOGS) {
                // Schema 2 holds nothing for a starved consumer. This round's table is rolled over but not emptied.
                await().atMost(Duration.ofMinutes(1))
                        .pollInSameThread()
                        .pollDelay(Duration.ZERO)
                        .pollInterval(Duration.ofMillis(5))
                        .until(() -> handled.size() >= sent.size());
                for (int i = 0; i < 5; i++) {
                    sent.add(Integer.toString(sent.size()));
                    mq.send(Message.to("news").body(sent.get(sent.size() - 1)));
                }
                log = session.submit(
                                "keeping", connection -> jdbcRetention.enforce(connection) ? newest(connection) : -1L)
                        .join();
            }
            await().atMost(Duration.ofSeconds(25)).until(() -> handled.size() >= sent.size());
            assertThat(handled).containsExactlyInAnyOrderElementsOf(sent);

            List<String> left = new ArrayList<>();
            try (Reader reader = mq.reader("news").open()) {
                for (List<ReceivedMessage> some = reader.read(100, Duration.ofSeconds(1));
                        !some.isEmpty();
                        some = reader.read(100, Duration.ofSeconds(1))) {
                    some.forEach(message -> left.add(message.text()));
                }
            }
            assertThat(left).hasSizeLessThan(sent.size()).doesNotHaveDuplicates();
            assertThat(Set.copyOf(sent)).containsAll(left);
            assertThat(left).contains(sent.get(sent.size() - 1)).doesNotContain(sent.get(0));
            assertThat(mq.admin().topic("news").orElseThrow().messages()).isEqualTo(left.size());
        }
    }

    private static long newest(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var row = statement.executeQuery("SELECT max(number) FROM kept_logs")) {
            row.next();
            return row.getLong(1);
        }
    }
}

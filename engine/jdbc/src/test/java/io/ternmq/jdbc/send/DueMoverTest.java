package io.ternmq.jdbc.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Sessions;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.PostgresDialect;
import io.ternmq.jdbc.sql.Session;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DueMoverTest {
    private static final Duration POLL = Duration.ofMillis(200);

    private final Dialect dialect = new PostgresDialect("relay_");
    private final List<Duration> scheduled = new ArrayList<>();

    @AutoClose
    private final Session session = Sessions.dedicated(
            "unused",
            () -> {
                throw new SQLException("no pass runs on the session");
            },
            dialect,
            () -> 0);

    private final DueMover mover = new DueMover(
            session,
            dialect,
            new DatabaseClock(() -> 0, 0),
            _ -> {},
            (delay, task) -> {
                scheduled.add(delay);
                return () -> {};
            },
            () -> 0,
            POLL);

    /** No pass is scheduled while one runs, as before the start. */
    @Test
    void aMessageWithALongDelayDoesNotPostponeTheNextPass() {
        mover.expect(Duration.ofHours(1).toMillis());

        assertThat(scheduled).containsExactly(POLL);
    }

    /** The plans are cached while the table is empty, and no vacuum follows the burst. */
    @Tag("slow")
    @Test
    void aPassAfterABurstDoesNotScanItsDeadRows() throws SQLException {
        DatabaseServer server = DatabaseServer.shared(DatabaseKind.POSTGRESQL);
        server.execute("CREATE DATABASE mover"); // another test's snapshot would keep the rows visible
        String url = server.url().replaceFirst("/\\w+\\?", "/mover?");
        try (TernMQ mq = TernMQ.at(url).set("prefix", "relay_").open()) {
            mq.admin().putTopic("orders", 1);
        }
        try (Connection connection = DriverManager.getConnection(url)) {
            dialect.update(connection, "ALTER TABLE tern_waiting SET (autovacuum_enabled = false)");
            dialect.update(connection, "VACUUM ANALYZE tern_waiting");
            for (int i = 0; i < 12; i++) {
                blocksOfPass(connection);
            }
            insert(connection, 5_000);
            dialect.update(connection, "DELETE FROM tern_waiting");

            await().atMost(Duration.ofSeconds(20))
                    .pollInSameThread()
                    .untilAsserted(() -> assertThat(blocksOfPass(connection)).isBetween(1L, 50L));
            assertThat(dialect.number(connection, "SELECT count(*) FROM tern_waiting"))
                    .contains(0L);
            assertThat(dialect.first(connection, "SHOW enable_seqscan", row -> row.getString(1)))
                    .contains("on");
        }
    }

    private void insert(Connection connection, int count) throws SQLException {
        dialect.update(
                connection,
                "INSERT INTO tern_waiting (part, due, id, sent_at, props, body)"
                        + " SELECT (SELECT min(id) FROM tern_part), 0, i, 0, '{}', ? FROM generate_series(1, ?) i",
                new byte[1_000],
                count);
    }

    /** Returns how many blocks of the table are read to move one message. */
    private long blocksOfPass(Connection connection) throws SQLException {
        String blocks = "SELECT pg_stat_get_xact_blocks_fetched('tern_waiting'::regclass)";
        insert(connection, 1);
        connection.setAutoCommit(false);
        long before = dialect.number(connection, blocks).orElseThrow();
        mover.move(connection);
        long after = dialect.number(connection, blocks).orElseThrow();
        connection.setAutoCommit(true);
        return after - before;
    }
}

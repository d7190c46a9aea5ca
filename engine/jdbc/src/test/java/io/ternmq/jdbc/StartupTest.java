package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.jdbc.schema.Schema;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import io.ternmq.jdbc.sql.PostgresDialect;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The first start on an empty database. */
class StartupTest {

    private static final int PROCESSES = 4;

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void processesThatStartTogetherAllWorkAndLeaveNoLock(DatabaseKind kind) throws Exception {
        DatabaseServer database = DatabaseServer.shared(kind);
        CyclicBarrier together = new CyclicBarrier(PROCESSES);
        Callable<Long> process = () -> {
            together.await();
            try (TernMQ mq =
                    TernMQ.at(database.defaultUrl()).set("prefix", "start_").open()) {
                return mq.producer()
                        .timeout(Delivered.TIMEOUT)
                        .open()
                        .send(Message.to("started").key("k"))
                        .offset();
            }
        };
        ExecutorService threads = Executors.newFixedThreadPool(PROCESSES);
        try {
            List<Long> offsets = new ArrayList<>();
            for (Future<Long> each : threads.invokeAll(Collections.nCopies(PROCESSES, process))) {
                offsets.add(each.get());
            }
            assertThat(offsets).containsExactlyInAnyOrder(0L, 1L, 2L, 3L);
        } finally {
            threads.shutdownNow();
        }
        try (TernMQ mq =
                TernMQ.at(database.defaultUrl()).set("prefix", "start_").open()) {
            mq.admin().putTopic("widest", 1_024);
            long lastId = Queries.number(database.url(), "SELECT max(id) FROM start_topic");
            mq.admin().putTopic("widest", 1_024);
            mq.admin().putTopic("next", 1);
            assertThat(Queries.number(database.url(), "SELECT max(id) FROM start_topic"))
                    .as("a repeated declaration uses up no id")
                    .isEqualTo(lastId + 1);
            assertThat(mq.admin().topic("widest").orElseThrow().partitions()).hasSize(1_024);
        }
        if (kind.isPostgres()) {
            assertThat(Queries.number(database.url(), "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'"))
                    .isZero();
        }
    }

    /** PostgreSQL caches that a table is missing, and waiting for an advisory lock does not refresh that cache. */
    @Test
    void aProcessThatWaitedForTheLockSeesTheTablesCreatedMeanwhile() throws Exception {
        String url = DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("waited");
        try (Connection waiting = DriverManager.getConnection(url);
                Connection creating = DriverManager.getConnection(url);
                Statement statement = creating.createStatement()) {
            schema("first_").prepare(waiting, true);
            try (Statement earlier = waiting.createStatement()) {
                // as on a pooled connection; loading another cache would refresh that of tables too
                earlier.execute("SELECT 1 WHERE to_regclass('other') IS NOT NULL");
            }
            statement.execute("SELECT pg_advisory_lock(" + 0x7465726eL + ")");
            var preparation = CompletableFuture.runAsync(() -> schema("late_").prepare(waiting, true));
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Queries.number(url, "SELECT count(*) FROM pg_locks WHERE NOT granted") > 0);

            statement.execute("CREATE TABLE late_version AS TABLE first_version");
            statement.execute("SELECT pg_advisory_unlock_all()");

            assertThat(preparation).succeedsWithin(Duration.ofMinutes(1));
        }
    }

    private static Schema schema(String prefix) {
        return new Schema(new PostgresDialect(prefix), prefix);
    }

    @Test
    void behindPgBouncerNoStatementStaysPreparedOnAServerConnection() throws SQLException {
        DatabaseServer database = DatabaseServer.shared(DatabaseKind.PGBOUNCER);
        String url = database.createDatabase("unnamed");
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url.replace("&prepareThreshold=0", ""));
            try (TernMQ mq = TernMQ.at("jdbc:").using(pool).open()) {
                Delivered delivered = new Delivered(mq, "orders");
                IntStream.range(0, 20).forEach(i -> mq.send(Message.to("orders").body("paid")));
                delivered.awaitCount(20);
            }
        }
        assertThat(Queries.number(url, "SELECT count(*) FROM pg_prepared_statements"))
                .isZero();
    }

    @Test
    void anotherIsolationLevelBehindPgBouncerIsRejected() {
        DatabaseServer database = DatabaseServer.shared(DatabaseKind.PGBOUNCER);
        String url = database.createDatabase("strict");
        database.execute("ALTER DATABASE strict SET default_transaction_isolation = 'serializable'");
        assertThatThrownBy(() -> TernMQ.open(url))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("default_transaction_isolation: 'serializable'");
    }

    @Test
    void anUnknownRetentionMethodIsNamed() {
        assertThatThrownBy(() -> JdbcSettings.of(Map.of("retention.method", "drop")))
                .hasMessage("retention.method: 'drop' (expected: delete or truncate)");
    }
}

package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.ternmq.Health;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.support.TransactionTemplate;

/** The queue on a connection pool that it shares with the application. */
class PoolTest {

    private static HikariDataSource pool(String url, int size) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(size);
        return pool;
    }

    private static TernMQ open(DataSource source, String prefix) {
        return TernMQ.at("jdbc:")
                .using(source)
                .set("prefix", prefix)
                .set("beat", "1s")
                .open();
    }

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void aPoolOfTwoWithoutAutoCommitServesTheApplicationAndTheQueue(DatabaseKind kind) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try (HikariDataSource pool = pool(DatabaseServer.shared(kind).url(), 2)) {
            pool.setAutoCommit(false);
            try (TernMQ mq = open(pool, "pool_")) {
                Delivered delivered = new Delivered(mq, "orders");
                Producer patient = mq.producer().timeout(Delivered.TIMEOUT).open();
                Callable<SendReceipt> request = () -> {
                    try (Connection connection = pool.getConnection()) {
                        mq.joining(connection).send(Message.to("orders").body("joined"));
                        connection.commit();
                        // As an after-commit listener does: it waits for the engine while it holds a connection.
                        return patient.send(Message.to("orders").body("plain"));
                    }
                };
                for (Future<SendReceipt> each : threads.invokeAll(Collections.nCopies(20, request))) {
                    assertThat(each.get().offset()).isNotNegative();
                }
                delivered.awaitCount(40);
                await().atMost(Delivered.TIMEOUT)
                        .until(() -> pool.getHikariPoolMXBean().getActiveConnections() == 1);
            }
            await().atMost(Delivered.TIMEOUT)
                    .until(() -> pool.getHikariPoolMXBean().getActiveConnections() == 0);
        } finally {
            threads.shutdownNow();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB", "MYSQL"})
    void connectionsAreReturnedAsTheyWereBorrowed(DatabaseKind kind) {
        String settings = kind.isPostgres()
                ? "SELECT concat(current_setting('transaction_isolation'), current_setting('lock_timeout'))"
                : "SELECT concat(@@autocommit, @@sql_mode, @@lock_wait_timeout)";
        List<String> changes = new CopyOnWriteArrayList<>();
        List<Connection> returned = new CopyOnWriteArrayList<>();
        try (HikariDataSource pool = pool(DatabaseServer.shared(kind).url(), 3)) {
            pool.setAutoCommit(false);
            pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
            // The pool resets some state itself, so the state is compared before the pool gets a connection back.
            DataSource checking = new DelegatingDataSource(pool) {
                @Override
                public Connection getConnection() throws SQLException {
                    Connection connection = super.getConnection();
                    String before = state(connection, settings);
                    return intercept(connection, method -> {
                        if (method.equals("close")) {
                            returned.add(connection);
                            String after = state(connection, settings);
                            if (!after.equals(before)) {
                                changes.add(before + " became " + after);
                            }
                        }
                    });
                }
            };
            try (TernMQ mq = open(checking, "conn_state_")) {
                mq.send(Message.to("orders").body("paid"));
                new Delivered(mq, "orders").awaitAll("paid");
                int before = returned.size();
                await("the idle connection is exchanged")
                        .atMost(Delivered.TIMEOUT)
                        .until(() -> returned.size() > before);
            }
        }
        assertThat(changes).isEmpty();
    }

    private static String state(Connection connection, String settings) throws SQLException {
        String state = List.of(
                        connection.getAutoCommit(),
                        connection.getTransactionIsolation(),
                        connection.getNetworkTimeout(),
                        Queries.text(connection, settings))
                .toString();
        if (!connection.getAutoCommit()) {
            connection.rollback();
        }
        return state;
    }

    @FunctionalInterface
    private interface Interceptor {
        void before(String method) throws SQLException;
    }

    private static Connection intercept(Connection connection, Interceptor interceptor) {
        return (Connection) Proxy.newProxyInstance(
                PoolTest.class.getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                    interceptor.before(method.getName());
                    try {
                        return method.invoke(connection, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static DataSource intercept(DataSource source, Interceptor interceptor) {
        return new DelegatingDataSource(source) {
            @Override
            public Connection getConnection() throws SQLException {
                return intercept(super.getConnection(), interceptor);
            }
        };
    }

    @Test
    void openingWithinATransactionDoesNotCommitIt() throws SQLException {
        DatabaseServer database = DatabaseServer.shared(DatabaseKind.POSTGRESQL);
        database.execute("CREATE TABLE rolled_back (n int)");
        try (HikariDataSource pool = pool(database.url(), 3)) {
            new TransactionTemplate(new DataSourceTransactionManager(pool)).executeWithoutResult(status -> {
                new JdbcTemplate(pool).execute("INSERT INTO rolled_back VALUES (1)");
                open(new TransactionAwareDataSourceProxy(pool), "pool_").close();
                status.setRollbackOnly();
            });
        }
        assertThat(Queries.number(database.url(), "SELECT count(*) FROM rolled_back"))
                .isZero();
    }

    @Test
    void aPoolOfOneIsRejectedAtStartup() {
        try (HikariDataSource pool = new HikariDataSource()) {
            // Given a URL, Hikari would make the short timeout the login timeout of every driver in this JVM.
            pool.setDataSource(new DriverManagerDataSource(
                    DatabaseServer.shared(DatabaseKind.POSTGRESQL).url()));
            pool.setMaximumPoolSize(1);
            pool.setConnectionTimeout(1_000);
            assertThatThrownBy(() -> open(pool, "pool_"))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining("a pool of at least 2");
        }
    }

    @Test
    void backgroundTasksSurviveUncheckedExceptionsAndHealthReportsThem() {
        AtomicBoolean isBroken = new AtomicBoolean();
        Set<String> failedThreads = ConcurrentHashMap.newKeySet();
        try (HikariDataSource pool =
                        pool(DatabaseServer.shared(DatabaseKind.POSTGRESQL).url(), 4);
                TernMQ mq = open(
                        intercept(pool, method -> {
                            String thread = Thread.currentThread().getName();
                            if (isBroken.get() && method.equals("prepareStatement") && !thread.equals("ternmq-pool")) {
                                failedThreads.add(thread);
                                throw new IllegalStateException("driver bug");
                            }
                        }),
                        "broken_")) {
            Delivered delivered = new Delivered(mq, "orders");
            Message message = Message.to("orders").body("lost");
            assertThat(mq.admin().health()).isEqualTo(Health.UP);
            isBroken.set(true);
            assertThatThrownBy(() -> mq.send(message)).isInstanceOf(TernMQException.class);
            assertThatThrownBy(() -> mq.send(message.delay(Duration.ofMillis(1))))
                    .isInstanceOf(TernMQException.class);
            await().atMost(Delivered.TIMEOUT)
                    .until(() ->
                            failedThreads.containsAll(List.of("ternmq-append", "ternmq-read", "ternmq-checkpoint")));
            isBroken.set(false);

            mq.send(message.body("plain"));
            mq.send(message.body("delayed").delay(Duration.ofMillis(1)));
            delivered.awaitAll("plain", "delayed");
            assertThat(mq.admin().health().toString()).contains("background task failed", "driver bug");
            assertThat(mq.admin().problems()).map(Health.Problem::kind).contains("task-failed");
        }
    }

    @Test
    void startingAConsumerCostsTheSameHoweverManyAreRunning() {
        var statements = new AtomicInteger();
        List<Integer> costs = new ArrayList<>();
        try (HikariDataSource pool =
                        pool(DatabaseServer.shared(DatabaseKind.POSTGRESQL).url(), 4);
                TernMQ mq = TernMQ.at("jdbc:")
                        .using(intercept(
                                pool, method -> statements.addAndGet(method.equals("prepareStatement") ? 1 : 0)))
                        .set("prefix", "starts_")
                        .open()) {
            for (int i = 0; i < 40; i++) {
                mq.admin().putTopic("topic" + i, 1);
                statements.set(0);
                mq.consumer("group" + i).on("topic" + i, message -> {}).start();
                costs.add(statements.get());
            }
        }
        // The minimum leaves out the periodic work.
        assertThat(Collections.min(costs.subList(30, 40)))
                .as("%s", costs)
                .isLessThan(2 * Collections.min(costs.subList(0, 10)));
    }

    /** As a proxy does that closes the connection for a statement that it does not accept. */
    @Test
    void aSendThatAlwaysCostsTheConnectionFailsAlone() {
        DatabaseServer database = DatabaseServer.shared(DatabaseKind.POSTGRESQL);
        try (HikariDataSource pool = pool(database.url(), 4);
                TernMQ mq = open(pool, "fatal_")) {
            database.execute(
                    "CREATE FUNCTION fatal_end() RETURNS trigger LANGUAGE plpgsql AS"
                            + " $$ BEGIN PERFORM pg_terminate_backend(pg_backend_pid()); RETURN NEW; END $$",
                    "CREATE TRIGGER fatal BEFORE INSERT ON fatal_log_0 FOR EACH ROW WHEN (NEW.body = 'fatal')"
                            + " EXECUTE FUNCTION fatal_end()");
            Delivered delivered = new Delivered(mq, "orders");
            Producer patient =
                    mq.producer().timeout(Delivered.TIMEOUT).attempts(1).open();
            CompletableFuture<SendReceipt> fatal =
                    patient.sendAsync(Message.to("orders").body("fatal"));
            patient.send(Message.to("orders").body("small"));
            assertThatThrownBy(fatal::join).hasCauseInstanceOf(UnavailableException.class);
            delivered.awaitAll("small");
        }
    }
}

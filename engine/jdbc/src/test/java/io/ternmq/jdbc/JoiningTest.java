package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.Reader;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.SendReceipt;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Messages and effects within the transactions of an application. */
class JoiningTest {

    private static TernMQ open(DatabaseServer database) {
        return TernMQ.at(database.url()).set("prefix", "join_").open();
    }

    private static List<String> handled(TernMQ mq, String topic) {
        List<String> handled = new CopyOnWriteArrayList<>();
        mq.consumer("g-" + topic)
                .on(topic, message -> handled.add(message.key().orElse("none") + " " + message.text()))
                .ordered()
                .start();
        return handled;
    }

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void aMessageIsThereWhenItsTransactionCommitsAndOnlyThen(DatabaseKind kind) throws SQLException {
        DatabaseServer database = DatabaseServer.shared(kind);
        try (TernMQ mq = open(database);
                Connection connection = database.connect()) {
            List<String> handled = handled(mq, "joined");
            assertThatThrownBy(() ->
                            mq.joining(connection).send(Message.to("joined").body("at once")))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("setAutoCommit(false)");

            connection.setAutoCommit(false);
            mq.joining(connection).send(Message.to("joined").body("never"));
            connection.rollback();
            SendReceipt receipt =
                    mq.joining(connection).send(Message.to("joined").key("42").body("paid"));
            mq.joining(connection).send(Message.to("joined").key("42").body("sent"));
            assertThat(receipt.offset()).isEqualTo(-1);
            mq.send(Message.to("joined").key("7").body("others go on"));
            await().atMost(Duration.ofSeconds(25))
                    .untilAsserted(() -> assertThat(handled).containsExactly("7 others go on"));
            connection.commit();
            await().atMost(Duration.ofSeconds(25))
                    .untilAsserted(() -> assertThat(handled).containsExactly("7 others go on", "42 paid", "42 sent"));
        }
    }

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void anEffectHappensOnce(DatabaseKind kind) throws SQLException {
        DatabaseServer database = DatabaseServer.shared(kind);
        try (TernMQ mq = open(database);
                Connection connection = database.connect()) {
            mq.send(Message.to("once").body("x"));
            connection.setAutoCommit(false);
            try (Receiver receiver = mq.receiver("g-once", "once").open()) {
                ReceivedMessage message =
                        receiver.receive(1, Duration.ofMinutes(1)).get(0).message();
                assertThat(mq.once(message, connection)).isTrue();
                connection.rollback();
                assertThat(mq.once(message, connection))
                        .as("what was rolled back had no effect")
                        .isTrue();
                connection.commit();
                assertThat(mq.once(message, connection)).isFalse();
                connection.commit();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void anyLanguageSendsByAFunctionOfTheSchema(DatabaseKind kind) throws SQLException {
        DatabaseServer database = DatabaseServer.shared(kind);
        String call = kind.isPostgres() ? "SELECT" : "CALL";
        try (TernMQ mq = open(database);
                Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            List<String> handled = handled(mq, "called");
            connection.setAutoCommit(false);
            statement.execute(call + " join_send('called', 'grüße', 'ü1')");
            statement.execute(call + " join_send('called', '', 'ü2')");
            connection.commit();
            await().atMost(Duration.ofSeconds(25))
                    .untilAsserted(() -> assertThat(handled).containsExactlyInAnyOrder("grüße ü1", "none ü2"));
            assertThatThrownBy(() -> statement.execute(call + " join_send('no-such', '', 'x')"))
                    .isInstanceOf(SQLException.class)
                    .hasMessageContaining("topic");
            connection.rollback();
            assertThat(partition(mq, "grüße")).as("the same key from Java").isEqualTo(partitionOf(database, "grüße"));
        }
    }

    private static int partition(TernMQ mq, String key) {
        return mq.send(Message.to("called").key(key).body("x")).partition().id();
    }

    private static int partitionOf(DatabaseServer database, String key) throws SQLException {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                var rows = statement.executeQuery("SELECT p.no FROM join_log_0 l JOIN join_part p ON p.id = l.part"
                        + " WHERE l.props LIKE '%" + key + "%' ORDER BY l.stored_at")) {
            rows.next();
            return rows.getInt(1);
        }
    }

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void springsTransactionIsJoinedByItsDataSource(DatabaseKind kind) {
        DatabaseServer database = DatabaseServer.shared(kind);
        DriverManagerDataSource source = new DriverManagerDataSource(database.url());
        TransactionTemplate transaction = new TransactionTemplate(new DataSourceTransactionManager(source));
        try (TernMQ mq = TernMQ.at("jdbc:").using(source).set("prefix", "join_").open()) {
            List<String> handled = handled(mq, "spring");
            Message message = Message.to("spring").key("k");
            assertThatThrownBy(() -> mq.joining(source).send(message))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("@Transactional");
            transaction.executeWithoutResult(status -> {
                mq.joining(source).send(message.body("rolled back"));
                status.setRollbackOnly();
            });
            transaction.executeWithoutResult(status -> mq.joining(source).send(message.body("committed")));
            await().atMost(Duration.ofSeconds(25))
                    .untilAsserted(() -> assertThat(handled).containsExactly("k committed"));
        }
    }

    private static List<String> read(TernMQ mq, String topic, int count) {
        List<String> bodies = new ArrayList<>();
        try (Reader reader = mq.reader(topic).startAt(StartAt.EARLIEST).open()) {
            await().atMost(Duration.ofSeconds(25)).until(() -> {
                reader.read(32, Duration.ofSeconds(1)).forEach(message -> bodies.add(message.text()));
                return bodies.size() >= count;
            });
        }
        return bodies;
    }

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void aBatchIsJoinedInOrder(DatabaseKind kind) throws SQLException {
        DatabaseServer database = DatabaseServer.shared(kind);
        try (TernMQ mq = open(database);
                Connection connection = database.connect()) {
            Message message = Message.to("batch");
            connection.setAutoCommit(false);
            mq.joining(connection).send(List.of(message.body("never"), message.body("nor this")));
            connection.rollback();
            assertThat(mq.joining(connection).send(List.of(message.body("a"), message.body("b"), message.body("c"))))
                    .hasSize(3);
            connection.commit();
            assertThat(read(mq, "batch", 3)).containsExactly("a", "b", "c");
        }
    }

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void handleOnceCommitsOnlyWorkThatReturnsWithItsTransactionIntact(DatabaseKind kind) throws Exception {
        DatabaseServer database = DatabaseServer.shared(kind);
        try (TernMQ mq = open(database);
                Receiver receiver = mq.receiver("g-owned", "owned").open()) {
            mq.send(Message.to("owned").body("x"));
            ReceivedMessage message =
                    receiver.receive(1, Duration.ofMinutes(1)).get(0).message();

            assertThatThrownBy(() -> mq.handleOnce(message, database::connect, connection -> {
                        connection.commit();
                        connection.setAutoCommit(true);
                        connection.close();
                        throw new IOException("the carrier is down");
                    }))
                    .isInstanceOf(IOException.class);
            assertThatThrownBy(() -> mq.handleOnce(message, database::connect, Connection::rollback))
                    .hasMessageContaining("rolled back");
            assertThatThrownBy(() -> mq.handleOnce(message, database::connect, connection -> {
                        try (Statement statement = connection.createStatement()) {
                            // what a swallowed error leaves behind: an aborted transaction, or none after a deadlock
                            var _ = catchThrowable(
                                    () -> statement.execute(kind.isPostgres() ? "SELECT 1/0" : "ROLLBACK"));
                        }
                    }))
                    .isInstanceOf(RuntimeException.class);

            assertThat(mq.handleOnce(message, database::connect, connection -> {}))
                    .isTrue();
            assertThat(mq.handleOnce(message, database::connect, Connection::rollback))
                    .isFalse();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB", "MYSQL"})
    void everyJoinedOperationReachesTheQueueFromATenantsSchema(DatabaseKind kind) throws SQLException {
        DatabaseServer database = DatabaseServer.shared(kind);
        database.execute("CREATE SCHEMA join_tenant");
        try (TernMQ mq = open(database);
                Connection connection = database.connect();
                Receiver receiver = mq.receiver("g-tenant", "tenant").open()) {
            mq.admin().putTopic("tenant", 8, Map.of("deduplication.window", "10m"));
            selectTenant(connection, kind, "join_tenant");
            connection.setAutoCommit(false);
            Producer joined = mq.joining(connection);
            joined.send(Message.to("tenant").body("now"));
            SendReceipt later = joined.send(Message.to("tenant").body("later").delay(Duration.ofHours(1)));
            connection.commit();

            ReceivedMessage message =
                    receiver.receive(1, Duration.ofMinutes(1)).get(0).message();
            assertThat(message.text()).isEqualTo("now");
            assertThat(mq.once(message, connection)).isTrue();
            assertThat(joined.recall(later)).isEqualTo(RecallResult.CANCELLED);
        }
    }

    private static void selectTenant(Connection connection, DatabaseKind kind, String name) throws SQLException {
        if (kind.isPostgres()) {
            connection.setSchema(name);
        } else {
            connection.setCatalog(name);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void theQueueStaysInItsSchemaWhenThePoolHandsOutATenants(DatabaseKind kind) {
        DatabaseServer database = DatabaseServer.shared(kind);
        database.execute("CREATE SCHEMA join_stale");
        AtomicBoolean isStale = new AtomicBoolean();
        DataSource source = new DelegatingDataSource(new DriverManagerDataSource(database.url())) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                if (isStale.get()) {
                    selectTenant(connection, kind, "join_stale");
                }
                return connection;
            }
        };
        try (TernMQ mq = TernMQ.at("jdbc:").using(source).set("prefix", "join_").open()) {
            isStale.set(true);
            mq.send(Message.to("stale").body("x"));
            assertThat(read(mq, "stale", 1)).containsExactly("x");
        }
    }

    @Test
    void aConnectionToACopyOfTheQueuesDatabaseIsRejected() throws SQLException {
        DatabaseServer database = DatabaseServer.shared(DatabaseKind.POSTGRESQL);
        String original = database.createDatabase("join_original");
        TernMQ.open(original).close();
        database.execute("CREATE DATABASE join_copy TEMPLATE join_original");
        try (TernMQ mq = TernMQ.open(original);
                Connection copy = DriverManager.getConnection(original.replace("join_original", "join_copy"));
                Connection alias = DriverManager.getConnection(original + "&ApplicationName=alias")) {
            copy.setAutoCommit(false);
            alias.setAutoCommit(false);
            assertThatThrownBy(() -> mq.joining(copy).send(Message.to("orders").body("stranded")))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContainingAll("join_copy", "join_original");
            mq.joining(alias).send(Message.to("orders").body("x"));
            alias.commit();
            assertThat(read(mq, "orders", 1)).containsExactly("x");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL"})
    void aConnectionToAnotherServerIsRejected(DatabaseKind other) throws SQLException {
        try (TernMQ mq = open(DatabaseServer.shared(DatabaseKind.MARIADB));
                Connection connection = DatabaseServer.shared(other).connect()) {
            connection.setAutoCommit(false);
            assertThatThrownBy(() -> mq.joining(connection).send(Message.to("elsewhere")))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("but the queue is in the server");
        }
    }

    @ParameterizedTest
    @CsvSource({"MARIADB, MYSQL", "MYSQL, MARIADB"})
    void anotherServerWithTheSameHostNameAndPortIsRejected(DatabaseKind own, DatabaseKind other) throws SQLException {
        String url = DatabaseServer.shared(own).url();
        try (TernMQ mq = TernMQ.at("jdbc:")
                        .using(onUsualPort(url).dataSource())
                        .set("prefix", "join_")
                        .open();
                Connection tenant =
                        onUsualPort(DatabaseServer.shared(other).url()).connect();
                Connection alias = onUsualPort(url + "&connectTimeout=61000").connect()) {
            tenant.setAutoCommit(false);
            alias.setAutoCommit(false);

            assertThatThrownBy(() -> mq.joining(tenant).send(Message.to("twins").body("stranded")))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("another server of the same name and port");
            mq.joining(alias).send(Message.to("twins").body("x"));
            alias.commit();
            assertThat(read(mq, "twins", 1)).containsExactly("x");
        }
    }

    private static SqlProxy onUsualPort(String url) {
        return new SqlProxy(url).replacing("@@port", "3306");
    }
}

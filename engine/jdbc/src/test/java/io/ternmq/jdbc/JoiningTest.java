package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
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
}

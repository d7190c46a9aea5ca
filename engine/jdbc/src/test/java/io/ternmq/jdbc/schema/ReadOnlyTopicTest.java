package io.ternmq.jdbc.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.UnsupportedException;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Closing a topic to sends, which migrates the schema from version 3 to 4. */
@Tag("slow")
class ReadOnlyTopicTest {
    private static final Message SCAN = Message.to("scans").body("late");

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB", "MYSQL"})
    void rejectsEverySendOfEveryProcessUntilItIsWritableAgain(DatabaseKind kind) throws SQLException {
        String url = DatabaseServer.shared(kind).createDatabase("closed");
        try (TernMQ operator = queue(url).open();
                TernMQ forgotten = queue(url).open();
                Connection connection = DriverManager.getConnection(url)) {
            operator.admin().putTopic("scans", 1);
            operator.admin().putTopic("others", 1);
            forgotten.send(SCAN);
            sendBySql(kind, connection, "scans");
            await().until(() -> countProcesses(connection) == 2);

            operator.admin().configureTopic("scans", topic -> topic.writable(false));

            connection.setAutoCommit(false);
            List<ThrowingCallable> sends = List.of(
                    () -> forgotten.send(SCAN),
                    () -> forgotten.send(List.of(SCAN, SCAN)),
                    () -> forgotten.send(SCAN.delay(Duration.ofHours(1))),
                    () -> forgotten.send(SCAN.delay(Duration.ofHours(1)).replacing("job")),
                    () -> forgotten.joining(connection).send(SCAN));
            assertThat(sends)
                    .allSatisfy(send -> assertThatThrownBy(send)
                            .isInstanceOf(InvalidRequestException.class)
                            .hasMessageContaining("'scans' is not writable"));
            connection.setAutoCommit(true);
            assertThatThrownBy(() -> sendBySql(kind, connection, "scans")).hasMessageContaining("is read-only");
            sendBySql(kind, connection, "others");

            operator.admin().configureTopic("scans", topic -> topic.writable(true));

            forgotten.send(SCAN);
            sendBySql(kind, connection, "scans");
            await().until(() -> operator.admin().topic("scans").orElseThrow().messages() == 4);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void aSchemaThatADbaManagesNeedsItsScriptOnlyForThis(DatabaseKind kind) throws SQLException {
        String url = DatabaseServer.shared(kind).createDatabase("managed");
        queue(url).open().close();
        try (TernMQ mq = queue(url).set("schema", "check").open();
                Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            mq.admin().putTopic("scans", 1);
            assertThatThrownBy(() -> mq.admin().configureTopic("scans", topic -> topic.writable(false)))
                    .isInstanceOf(UnsupportedException.class)
                    .hasMessageContainingAll("(expected: 4", "--from 3");
            mq.send(SCAN);

            for (String text : SchemaScripts.statements(kind.isPostgres() ? "postgresql" : "mysql", 4, "tern_")) {
                statement.execute(text);
            }
            mq.admin().configureTopic("scans", topic -> topic.writable(false));

            assertThatThrownBy(() -> sendBySql(kind, connection, "scans")).hasMessageContaining("is read-only");
        }
    }

    @Test
    void staysClosedIfTheRoutinesAreRestored() throws SQLException {
        String url = DatabaseServer.shared(DatabaseKind.MARIADB).createDatabase("dumped");
        try (TernMQ mq = queue(url).open()) {
            mq.admin().putTopic("scans", 1);
            mq.admin().configureTopic("scans", topic -> topic.writable(false));
        }
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute("DROP PROCEDURE tern_append_0");
            statement.execute("DROP PROCEDURE tern_send");

            queue(url).open().close();

            assertThatThrownBy(() -> sendBySql(DatabaseKind.MARIADB, connection, "scans"))
                    .hasMessageContaining("is read-only");
        }
    }

    private static TernMQBuilder queue(String url) {
        return TernMQ.at(url).set("beat", "1s");
    }

    private static void sendBySql(DatabaseKind kind, Connection connection, String topic) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute((kind.isPostgres() ? "SELECT" : "CALL") + " tern_send('" + topic + "', 'P1', 'late')");
        }
    }

    private static int countProcesses(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT count(*) FROM tern_process")) {
            row.next();
            return row.getInt(1);
        }
    }
}

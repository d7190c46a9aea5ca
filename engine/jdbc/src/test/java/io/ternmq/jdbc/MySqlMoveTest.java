package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.DueMessage;
import io.ternmq.jdbc.sql.MySqlDialect;
import io.ternmq.jdbc.sql.TopicSize;
import io.ternmq.jdbc.sql.WaitingKey;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How due messages get from {@code tern_waiting} to the log on MySQL and MariaDB. */
@Tag("slow")
class MySqlMoveTest {

    private static final int PARTITIONS = 8;

    /** Creates a topic with the id 1, whose partitions have the ids 1 to 8. No mover runs afterwards. */
    private static Dialect create(DatabaseServer database, String prefix) {
        try (TernMQ mq = TernMQ.at(database.url()).set("prefix", prefix).open()) {
            mq.admin().putTopic("orders", PARTITIONS);
        }
        return MySqlDialect.of(prefix);
    }

    private static Connection connect(DatabaseServer database) throws SQLException {
        Connection connection = database.connect();
        connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        return connection;
    }

    private static List<DueMessage> insert(Connection connection, Dialect dialect, int firstSeq, int count)
            throws SQLException {
        dialect.update(
                connection,
                "INSERT INTO tern_waiting (seq, part, due, id, sent_at, props, body) VALUES "
                        + IntStream.range(firstSeq, firstSeq + count)
                                .mapToObj(
                                        seq -> "(%d, %d, 1, 'id', %1$d, '{}', '')".formatted(seq, seq % PARTITIONS + 1))
                                .collect(Collectors.joining(", ")));
        return dialect.query(
                connection,
                "SELECT seq, " + dialect.waitingStamp("w") + ", part FROM tern_waiting w ORDER BY seq",
                row -> new DueMessage(
                        new WaitingKey(row.getLong(1), row.getLong(2)), row.getInt(3), new TopicSize(1, PARTITIONS)));
    }

    /** Counts the statements of procedures too. */
    private static long writeStatements(Connection connection, Dialect dialect) throws SQLException {
        String show = "SHOW SESSION STATUS WHERE Variable_name REGEXP '^Com_(insert|update|delete)'";
        return dialect.query(connection, show, row -> row.getLong(2)).stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    private static long number(Connection connection, Dialect dialect, String select) throws SQLException {
        return dialect.number(connection, select).orElseThrow();
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL", "MARIADB"})
    void threeStatementsWriteAnyNumberOfMessagesInOrder(DatabaseKind kind) throws SQLException {
        DatabaseServer database = DatabaseServer.shared(kind);
        Dialect dialect = create(database, "bulk_");
        try (Connection connection = connect(database)) {
            int seq = PARTITIONS;
            for (int count : new int[] {1, 500, 11}) {
                List<DueMessage> messages = insert(connection, dialect, seq, count);
                seq += count;
                long before = writeStatements(connection, dialect);

                assertThat(dialect.move(connection, 0, messages)).isEqualTo(count);
                assertThat(writeStatements(connection, dialect) - before).isEqualTo(3);
            }

            String inPlace = "SELECT count(*) FROM tern_log_0 WHERE sent_at = 8 * (pos + 1) + part - 1";
            assertThat(number(connection, dialect, inPlace)).isEqualTo(512);
            assertThat(number(connection, dialect, "SELECT count(*) FROM tern_part WHERE `next` = 64"))
                    .isEqualTo(PARTITIONS);
            assertThat(number(connection, dialect, "SELECT count(*) FROM tern_waiting"))
                    .isZero();
            assertThatThrownBy(() -> Queries.text(connection, "SELECT 1; SELECT 2"))
                    .as("the connection takes single statements again")
                    .isInstanceOf(SQLException.class);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL", "MARIADB"})
    void aMoveThatCannotFinishChangesNothingAndKeepsNoLock(DatabaseKind kind) throws SQLException {
        DatabaseServer database = DatabaseServer.shared(kind);
        Dialect dialect = create(database, "whole_");
        try (Connection connection = connect(database);
                Connection other = connect(database)) {
            List<DueMessage> messages = insert(connection, dialect, 1, 20);
            other.setAutoCommit(false);
            for (String lock : List.of("tern_chore WHERE name = 'move'", "tern_waiting WHERE seq = 7")) {
                number(other, dialect, "SELECT 1 FROM " + lock + " FOR UPDATE");
                assertThat(dialect.move(connection, 0, messages)).as(lock).isEqualTo(-1);
                other.rollback();
            }
            assertThat(dialect.move(connection, 1, messages)).as("another log").isEqualTo(-1);
            assertThat(dialect.move(
                            connection,
                            0,
                            List.of(new DueMessage(messages.get(0).key(), 2, new TopicSize(1, 4)))))
                    .as("another partition count")
                    .isEqualTo(-1);

            dialect.update(connection, "INSERT INTO tern_log_0 VALUES (5, 1, 'in the way', 0, 0, '{}', '')");
            assertThatThrownBy(() -> dialect.move(connection, 0, messages)).hasMessageContaining("Duplicate entry");

            assertThat(number(other, dialect, "SELECT sum(`next`) FROM tern_part FOR UPDATE NOWAIT"))
                    .isZero();
            assertThat(number(other, dialect, "SELECT count(*) FROM tern_waiting FOR UPDATE NOWAIT"))
                    .isEqualTo(20);
            assertThat(dialect.update(other, "DELETE FROM tern_log_0")).isOne();
            other.commit();
            assertThat(dialect.move(connection, 0, messages)).isEqualTo(20);
        }
    }
}

package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.retention.RetentionRows;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import io.ternmq.jdbc.server.Sessions;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.MySqlDialect;
import io.ternmq.jdbc.sql.PostgresDialect;
import io.ternmq.jdbc.sql.Session;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An open transaction of the application delays nobody else. InnoDB's plans, and so its locks, depend on the size of a table. */
class OpenTransactionTest {

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void sendsDeliveryAndMaintenanceContinue(DatabaseKind kind) throws SQLException {
        DatabaseServer database = DatabaseServer.shared(kind);
        Dialect dialect = kind.isPostgres() ? new PostgresDialect("open_") : MySqlDialect.of("open_");
        try (TernMQ mq = TernMQ.at(database.url()).set("prefix", "open_").open();
                Connection slow = database.connect();
                Connection quick = database.connect();
                Statement statement = slow.createStatement();
                Session session = Sessions.dedicated("retention", database::connect, dialect, System::nanoTime)) {
            Delivered delivered = new Delivered(mq, "orders");
            mq.admin().putTopic("dropped", 1);
            mq.send(Message.to("dropped").delay(Duration.ofHours(1)));
            slow.setAutoCommit(false);
            quick.setAutoCommit(false);
            mq.joining(slow).send(Message.to("orders").body("slow"));
            statement.execute((kind.isPostgres() ? "SELECT" : "CALL") + " open_send('orders', '', 'called')");
            statement.execute("INSERT INTO open_once VALUES (-1, 3, 0, 0)");

            int count = 0;
            for (int batch : new int[] {1, 2, 5, 20, 600}) {
                for (int i = 0; i < batch; i++) {
                    mq.joining(quick).send(Message.to("orders").body("joined"));
                }
                quick.commit();
                mq.send(Message.to("orders").body("plain"));
                count += batch + 1;
                delivered.awaitCount(count);
            }

            database.execute("INSERT INTO open_once VALUES "
                    + String.join(
                            ", ",
                            IntStream.range(1, 1_200)
                                    .mapToObj(i -> "(-1, " + i % 7 + ", " + i + ", 0)")
                                    .toList()));
            JdbcRetention jdbcRetention =
                    new JdbcRetention(new RetentionRows(dialect, Duration.ofDays(1)), false, System::nanoTime);
            session.submit("tidying", jdbcRetention::enforce).join();
            assertThat(Queries.number(database.url(), "SELECT count(*) FROM open_once"))
                    .isZero();
            assertThat(mq.admin().deleteTopic("dropped")).isTrue();
            assertThat(Queries.number(database.url(), "SELECT count(*) FROM open_waiting"))
                    .isZero();

            slow.commit();
            delivered.awaitAll("slow", "called");
        }
    }
}

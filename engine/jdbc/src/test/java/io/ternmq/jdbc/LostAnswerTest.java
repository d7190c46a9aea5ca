package io.ternmq.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Sessions;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.PostgresDialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopics;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A send whose answer was lost is looked for before it is repeated, however long its commit took. */
class LostAnswerTest {

    @Test
    void aMessageIsFoundThoughAFullDiskHeldItsCommitUpForMinutes() {
        DatabaseServer database = DatabaseServer.shared(DatabaseKind.POSTGRESQL);
        Dialect dialect = new PostgresDialect("lost_");
        try (TernMQ mq = TernMQ.at(database.url()).set("prefix", "lost_").open();
                Session session = Sessions.dedicated("finding", database::connect, dialect, System::nanoTime)) {
            Message message = Message.to("orders").key("42").id("order-42");
            mq.send(message.body("an earlier message with the same id"));
            SendReceipt receipt = mq.send(message.body("paid"));
            for (int i = 0; i < 8; i++) {
                database.execute("UPDATE lost_log_" + i + " SET stored_at = stored_at - 120000");
            }
            JdbcTopics jdbcTopics = new JdbcTopics(session, dialect, 8, System::nanoTime);
            jdbcTopics.find("orders").join();
            long found = session.submit("finding", connection -> {
                        JdbcPartition part = jdbcTopics.part(receipt.partition());
                        long sentMs = new LogTableReader(dialect)
                                .one(connection, part, receipt.offset())
                                .sentMs();
                        var appendPosition = new LogTableReader(dialect)
                                .find(
                                        connection,
                                        part,
                                        new NewMessage(receipt.id(), sentMs, "{}", "paid".getBytes(UTF_8)),
                                        Long.MAX_VALUE,
                                        () -> TimeUnit.MINUTES.toMillis(3));
                        return appendPosition == null ? -1L : appendPosition.first();
                    })
                    .join();
            assertThat(found).isEqualTo(receipt.offset());
        }
    }
}

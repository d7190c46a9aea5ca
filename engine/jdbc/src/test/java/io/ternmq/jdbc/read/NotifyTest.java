package io.ternmq.jdbc.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import io.ternmq.jdbc.server.Sessions;
import io.ternmq.jdbc.sql.BorrowedConnection;
import io.ternmq.jdbc.sql.PostgresDialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopics;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** On PostgreSQL, an idle consumer learns of another process's messages without a poll. */
@Tag("slow")
class NotifyTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final DatabaseServer server = DatabaseServer.shared(DatabaseKind.POSTGRESQL);

    @Test
    void anotherProcessReadsEachMessageAlthoughItsTimerNeverFires() throws Exception {
        var dialect = new PostgresDialect("notified_");
        NotifyChannel channel = NotifyChannel.of("public.notified_", "reader");
        try (TernMQ sender = TernMQ.at(server.url()).set("prefix", "notified_").open();
                Session session = Sessions.dedicated("reader", server::connect, dialect, () -> 0)) {
            sender.admin().putTopic("orders", 1);
            var topics = new JdbcTopics(session, dialect, 1, () -> 0);
            var reader = new CountingReader(
                    topics.find("orders").join().orElseThrow().parts().getFirst());
            var poller =
                    new LogPoller(session, new LogTableReader(dialect), topics, (_, _) -> () -> {}, () -> 0, PATIENCE);
            BorrowedConnection.Source source = () -> BorrowedConnection.of(DriverManager.getConnection(server.url()));
            try (var listener = new NotifyListener(source, false, channel, poller, System::nanoTime)) {
                listener.start();
                poller.add(reader);
                await().atMost(PATIENCE).until(() -> listeners(channel) == 1);

                for (int sent = 1; sent <= 3; sent++) {
                    Message message = Message.to("orders");
                    sender.send(sent == 2 ? message.delay(Duration.ofMillis(50)) : message);
                    await().atMost(PATIENCE).until(reader.count::get, Integer.valueOf(sent)::equals);
                }
            }
            await().atMost(PATIENCE).until(() -> listeners(channel) == 0);
        }
    }

    @Test
    void aLargePoolLendsAConnectionWhileAConsumerWaitsAndGetsItBackClean() throws Exception {
        NotifyChannel channel = NotifyChannel.of("public.lent_", "");
        try (var pool = new HikariDataSource()) {
            pool.setJdbcUrl(server.url());
            try (TernMQ mq =
                    TernMQ.at("jdbc:").using(pool).set("prefix", "lent_").open()) {
                mq.admin().putTopic("orders", 1);
                mq.consumer("billing").on("orders", _ -> {}).start();
                await().atMost(PATIENCE).until(() -> listeners(channel) == 1);
            }

            await().atMost(PATIENCE).until(() -> pool.getHikariPoolMXBean().getActiveConnections() == 0);
            assertThat(listeners(channel)).isZero();
        }
    }

    @Test
    void ownAndForeignPayloadsNameNoPartition() {
        NotifyChannel one = NotifyChannel.of("queue", "one");
        String payload = one.payload(List.of(3, 17));

        assertThat(NotifyChannel.of("queue", "two").partitions(payload)).containsExactlyInAnyOrder(3, 17);
        assertThat(List.of(payload, "", "1:", "1:x", "1:2:3"))
                .allSatisfy(each -> assertThat(one.partitions(each)).isEmpty());
    }

    private long listeners(NotifyChannel channel) throws SQLException {
        return Queries.number(
                server.url(),
                "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND classid = " + channel.queueKey());
    }

    private static final class CountingReader implements LogPoller.Subscriber {
        final AtomicInteger count = new AtomicInteger();
        private final JdbcPartition part;

        CountingReader(JdbcPartition part) {
            this.part = part;
        }

        @Override
        public FetchRange nextRange() {
            return new FetchRange(part, count.get(), 10);
        }

        @Override
        public void onRows(FetchRange range, List<MessageRow> rows) {
            count.addAndGet(rows.size());
        }

        @Override
        public void onDiverged(long offset) {
            throw new AssertionError("diverged at " + offset);
        }
    }
}

package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.BusyException;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.jdbc.retention.RetentionRows;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.MySqlDialect;
import io.ternmq.jdbc.sql.PostgresDialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** What only a database adds to deduplication: several processes, and the application's transactions. */
@ParameterizedClass
@EnumSource(names = {"POSTGRESQL", "MARIADB", "MYSQL"})
class DatabaseDeduplicationTest {

    private final DatabaseServer database;
    private final TernMQ mq;
    private String topic = "";

    DatabaseDeduplicationTest(DatabaseKind kind) {
        database = DatabaseServer.shared(kind);
        mq = open();
    }

    private TernMQ open() {
        return TernMQ.at(database.url())
                .set("prefix", "unique_")
                .transactions("shop", half -> Decision.UNKNOWN)
                .open();
    }

    @BeforeEach
    void createTopic(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
        mq.admin().putTopic(topic, 4, Map.of("deduplication.window", "10m"));
    }

    @AfterEach
    void close() {
        mq.close();
    }

    private Message message(String id) {
        return Message.to(topic).id(id).body(id);
    }

    private void awaitExactly(String... ids) {
        await().atMost(Duration.ofSeconds(25))
                .until(() -> Queries.number(database.url(), "SELECT count(*) FROM unique_waiting") == 0);
        List<ReceivedMessage> stored = new ArrayList<>();
        try (Reader reader = mq.reader(topic).open()) {
            await().atMost(Duration.ofSeconds(25))
                    .until(() -> stored.addAll(reader.read(256, Duration.ofMillis(50))) && stored.size() >= ids.length);
        }
        assertThat(stored).extracting(ReceivedMessage::id).containsExactlyInAnyOrder(ids);
        assertThat(mq.admin().topic(topic).orElseThrow().messages()).isEqualTo(ids.length);
    }

    @Test
    void processesThatRaceGetTheSameReceipts() {
        String[] ids = IntStream.range(0, 200).mapToObj(i -> "order-" + i).toArray(String[]::new);
        try (TernMQ other = open()) {
            List<List<CompletableFuture<SendReceipt>>> pairs = Stream.of(ids)
                    .map(id -> List.of(mq.sendAsync(message(id)), other.sendAsync(message(id))))
                    .toList();

            assertThat(pairs)
                    .allSatisfy(pair ->
                            assertThat(pair.get(0).join()).isEqualTo(pair.get(1).join()));
        }
        awaitExactly(ids);
    }

    @Test
    void anIdCountsOnlyIfItsTransactionCommits() throws SQLException {
        SendReceipt plain = mq.send(message("plain"));
        try (Connection connection = database.connect()) {
            connection.setAutoCommit(false);
            mq.joining(connection).send(message("rolled-back"));
            connection.rollback();
            assertThat(mq.joining(connection).send(message("plain"))).isEqualTo(plain);
            SendReceipt joined = mq.joining(connection).send(message("joined"));
            assertThat(mq.joining(connection).send(message("joined"))).isEqualTo(joined);
            SendReceipt delayed =
                    mq.joining(connection).send(message("recalled").delay(Duration.ofHours(1)));
            connection.commit();
            assertThat(mq.send(message("joined"))).isEqualTo(joined);
            mq.joining(connection).recall(topic, delayed.recallHandle().orElseThrow());
            connection.commit();
        }
        mq.send(List.of(message("rolled-back"), message("recalled"), message("recalled")));
        mq.prepare(message("half")).rollback();
        mq.prepare(message("half")).commit();
        mq.prepare(message("half")).commit();

        awaitExactly("plain", "joined", "rolled-back", "recalled", "half");
    }

    @Test
    void anOpenTransactionDelaysOnlyTheSendsOfItsOwnId() throws SQLException {
        Producer once = mq.producer().attempts(1).open();
        try (Connection connection = database.connect()) {
            connection.setAutoCommit(false);
            mq.joining(connection).send(message("held"));

            CompletableFuture<SendReceipt> same = once.sendAsync(message("held"));
            once.send(message("free"));
            assertThatThrownBy(same::join).hasCauseInstanceOf(BusyException.class);
            assertThatThrownBy(() -> once.send(message("held").delay(Duration.ofHours(1))))
                    .isInstanceOf(BusyException.class);
            connection.rollback();
        }
        once.send(message("held"));
        awaitExactly("free", "held");
    }

    @Test
    void anIdIsNewAgainAfterItsWindow() throws SQLException {
        mq.send(List.of(message("plain"), message("joined"), message("forgotten")));
        database.execute("UPDATE unique_sent SET until = 1");

        assertThat(mq.send(message("plain"))).isEqualTo(mq.send(message("plain")));
        try (Connection connection = database.connect()) {
            Dialect dialect = connection.getMetaData().getURL().contains("postgresql")
                    ? new PostgresDialect("unique_")
                    : MySqlDialect.of("unique_");
            connection.setAutoCommit(false);
            mq.joining(connection).send(message("joined"));
            connection.setAutoCommit(true);
            new JdbcRetention(new RetentionRows(dialect, Duration.ofDays(7)), false, System::nanoTime)
                    .enforce(connection);
        }

        awaitExactly("plain", "plain", "joined", "joined", "forgotten");
        assertThat(Queries.number(database.url(), "SELECT count(*) FROM unique_sent"))
                .isEqualTo(2);
    }
}

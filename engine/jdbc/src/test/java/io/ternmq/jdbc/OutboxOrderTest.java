package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.Reader;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class OutboxOrderTest {

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB", "MYSQL"})
    void aLongTransactionIsNotOvertakenByTheNext(DatabaseKind kind) throws SQLException {
        DatabaseServer database = DatabaseServer.shared(kind);
        try (TernMQ mq = TernMQ.at(database.url()).set("prefix", "overtaken_").open();
                Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            List<String> received = consume(mq);
            List<String> sent = new ArrayList<>();
            connection.setAutoCommit(false);
            for (int count : new int[] {1, 1, 1, 1_100}) {
                for (int i = 0; i <= count; i++) {
                    if (i == count) { // as if the transaction had worked for a minute since its sends
                        statement.execute("UPDATE overtaken_waiting SET due = due - 60000");
                        connection.commit();
                    }
                    String body = "order " + sent.size();
                    mq.joining(connection)
                            .send(Message.to("orders").orderingGroup("42").body(body));
                    sent.add(body);
                }
                connection.commit();
                await().atMost(Delivered.TIMEOUT).until(() -> received.size() >= sent.size());
                assertThat(received).isEqualTo(sent);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void equalDeliveryTimesBecomeEqualDueTimes(DatabaseKind kind) throws SQLException {
        DatabaseServer database = DatabaseServer.shared(kind);
        try (TernMQ mq = TernMQ.at(database.url()).set("prefix", "equal_").open();
                Connection connection = database.connect()) {
            Instant due = Instant.now().plusSeconds(3_600);
            List<String> sent =
                    IntStream.range(0, 100).mapToObj(i -> "order " + i).toList();
            mq.admin().putTopic("orders", 1);
            connection.setAutoCommit(false);
            sent.forEach(body ->
                    mq.joining(connection).send(Message.to("orders").body(body).deliverAt(due)));
            connection.commit();
            assertThat(mq.admin().delayed("orders").next(100))
                    .extracting(entry -> entry.message().text())
                    .isEqualTo(sent);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB", "MYSQL"})
    void aDirectSendFollowsWhatWasCommittedWithItsKeyOfAnyKind(DatabaseKind kind) throws SQLException {
        DatabaseServer database = DatabaseServer.shared(kind);
        long seed = Long.getLong("ternmq.seed", 1);
        var random = new Random(seed);
        try (TernMQ mq = TernMQ.at(database.url())
                        .set("prefix", "keyed_")
                        .transactions("shop", half -> TransactionChecker.Decision.UNKNOWN)
                        .open();
                Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            mq.admin().putTopic("orders", 1);
            List<String> sent = new ArrayList<>();
            UnaryOperator<Message> numbered = message -> {
                sent.add("step " + sent.size());
                return message.body(sent.getLast());
            };
            connection.setAutoCommit(false);
            for (int i = 0; i < 30; i++) {
                Message keyed = withRandomKey(random, i % 3);
                mq.joining(connection).send(numbered.apply(keyed));
                if (i % 10 == 0) { // as if the transaction had worked for a minute since its send
                    statement.execute("UPDATE keyed_waiting SET due = due - 60000");
                }
                connection.commit();
                mq.send(numbered.apply(keyed));
            }
            Message order = Message.to("orders").key("42");
            try (Transaction half = mq.prepare(numbered.apply(order))) {
                half.commit();
            }
            mq.send(numbered.apply(order));
            statement.execute((kind == DatabaseKind.POSTGRESQL ? "SELECT" : "CALL") + " keyed_send('orders', '42', '"
                    + numbered.apply(order).body() + "')");
            connection.commit();
            mq.send(numbered.apply(order));

            List<String> stored = new ArrayList<>();
            try (Reader reader = mq.reader("orders").startAt(StartAt.EARLIEST).open()) {
                await().atMost(Delivered.TIMEOUT).until(() -> {
                    reader.read(100, Duration.ofMillis(100)).forEach(message -> stored.add(message.text()));
                    return stored.size() >= sent.size();
                });
            }
            assertThat(stored).as("seed %d", seed).isEqualTo(sent);
        }
    }

    private static Message withRandomKey(Random random, int kind) {
        List<String> pieces = List.of("a", "Z", "7", " ", "\"", "\\", "'", "%", "?", ":", "é", "订单", "😀", "KEYS");
        String key = random.ints(random.nextBoolean() ? 3 : 150, 0, pieces.size())
                .mapToObj(pieces::get)
                .collect(Collectors.joining("", "k", "."));
        Message message = Message.to("orders");
        return switch (kind) {
            case 0 -> message.orderingGroup(key).key("another");
            case 1 -> message.keys(List.of(key, "second"));
            default -> message.binaryKey(new byte[] {0, (byte) 0xff, (byte) random.nextInt()});
        };
    }

    private static List<String> consume(TernMQ mq) {
        List<String> received = new CopyOnWriteArrayList<>();
        mq.consumer("ledger")
                .on("orders", order -> received.add(order.text()))
                .ordered()
                .start();
        return received;
    }
}

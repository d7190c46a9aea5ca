package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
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

    private static List<String> consume(TernMQ mq) {
        List<String> received = new CopyOnWriteArrayList<>();
        mq.consumer("ledger")
                .on("orders", order -> received.add(order.text()))
                .ordered()
                .start();
        return received;
    }
}

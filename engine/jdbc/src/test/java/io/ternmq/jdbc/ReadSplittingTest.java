package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.RecallResult;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Behind a proxy that sends reads to a standby. The standby has no tables, so every read that reaches it fails. */
class ReadSplittingTest {

    @Test
    @Tag("slow")
    void theQueueWorksBehindPgpool() throws Exception {
        try (DatabaseServer database = DatabaseServer.own(DatabaseKind.POSTGRESQL)) {
            String url = database.startPgpoolWithStalledStandby();
            // Another URL, so that the queue checks where the connection leads.
            try (TernMQ mq = TernMQ.open(url);
                    Connection connection = DriverManager.getConnection(url + "&ApplicationName=shop")) {
                assertThat(Queries.text(connection, "SELECT current_setting('transaction_read_only')"))
                        .as("a plain read reaches the standby")
                        .isEqualTo("on");

                sendsAndConsumes(mq, connection);
                assertThat(DatabaseSetupTest.details(mq, "reads-split")).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, PGBOUNCER", "MARIADB, MYSQL"})
    void theQueueWorksBehindAProxyThatIgnoresComments(DatabaseKind primary, DatabaseKind standby) throws Exception {
        SqlProxy proxy = new SqlProxy(DatabaseServer.shared(primary).url())
                .readingFrom(DatabaseServer.shared(standby).url());
        try (TernMQ mq = TernMQ.at("jdbc:")
                        .using(proxy.dataSource())
                        .set("prefix", "split_")
                        .open();
                Connection connection = proxy.connect()) {
            sendsAndConsumes(mq, connection);
            assertThat(DatabaseSetupTest.details(mq, "reads-split")).hasSize(1);
        }
    }

    private static void sendsAndConsumes(TernMQ mq, Connection connection) throws SQLException {
        mq.admin().putTopic("orders", 2, Map.of("deduplication.window", "1h"));
        Delivered delivered = new Delivered(mq, "orders");
        Message order = Message.to("orders");
        mq.send(order.id("order-1").body("plain"));
        mq.send(order.id("order-1").body("duplicate"));
        mq.send(order.body("delayed").delay(Duration.ofMillis(50)));
        SendReceipt cancelled = mq.send(order.body("cancelled").delay(Duration.ofHours(1)));
        connection.setAutoCommit(false);
        assertThat(mq.joining(connection).recall(cancelled)).isEqualTo(RecallResult.CANCELLED);
        mq.joining(connection).send(order.body("joined"));
        connection.commit();

        delivered.awaitAll("plain", "delayed", "joined");
        assertThat(delivered.texts()).hasSize(3);
        assertThat(mq.admin().topic("orders").orElseThrow().messages()).isEqualTo(3);
    }
}

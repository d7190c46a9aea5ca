package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Several processes share a queue, are killed and stand still, while somebody holds a transaction open. */
@Tag("soak")
class ProcessesTest {

    private static final int ORDERS = 300;

    /** Nine processes share the machine with whatever else it does. */
    private static final Duration LONG = Duration.ofMinutes(2);

    @ParameterizedTest
    @EnumSource(value = DatabaseKind.class, mode = EnumSource.Mode.EXCLUDE, names = "PGBOUNCER")
    void everyOrderIsBookedOnceDespiteKilledOrFrozenProcesses(DatabaseKind kind) throws Exception {
        DatabaseServer database = DatabaseServer.shared(kind);
        String url = database.url();
        database.execute(
                "DROP TABLE IF EXISTS sold",
                "DROP TABLE IF EXISTS booked",
                "CREATE TABLE sold (n int)",
                "CREATE TABLE booked (n int)");
        try (TernMQ mq = TernMQ.at(url).set("prefix", "shop_").open();
                Connection holding = database.connect()) {
            mq.admin().putTopic("orders", 8);
            holding.setAutoCommit(false);
            mq.joining(holding).send(Message.to("orders").body("-1"));
            try (ShopProcess one = ShopProcess.booking(url, "shop_");
                    ShopProcess two = ShopProcess.booking(url, "shop_");
                    ShopProcess seller = ShopProcess.selling(url, "shop_", 0, ORDERS);
                    ShopProcess other = ShopProcess.selling(url, "shop_", ORDERS, 2 * ORDERS)) {
                awaitRows(database, "booked", 50);
                one.kill();
                seller.stop();
                long before = rows(database, "sold");
                // who stands still holds up nobody: the other one goes on selling, to its end if need be
                await().atMost(LONG).until(() -> rows(database, "sold") >= before + 20 || !other.isAlive());
                seller.goOn();
                try (ShopProcess three = ShopProcess.booking(url, "shop_")) {
                    awaitRows(database, "booked", ORDERS);
                    two.stop();
                    await().atMost(LONG).until(() -> !seller.isAlive() && !other.isAlive());
                    two.goOn(); // it may have stood still within a transaction of its own, which others wait for
                    awaitRows(database, "booked", rows(database, "sold"));
                    assertThat(rows(database, "booked WHERE n = -1")).isZero();
                    holding.commit();
                    await().atMost(LONG).until(() -> rows(database, "booked WHERE n = -1") == 1);
                    assertThat(three.isAlive()).isTrue();
                }
            }
        }
        assertThat(rows(database, "sold s WHERE NOT EXISTS (SELECT 1 FROM booked b WHERE b.n = s.n)"))
                .as("lost")
                .isZero();
        assertThat(rows(database, "(SELECT n FROM booked GROUP BY n HAVING count(*) > 1) d"))
                .as("booked twice")
                .isZero();
    }

    private static void awaitRows(DatabaseServer database, String table, long count) {
        await().atMost(LONG).until(() -> rows(database, table) >= count);
    }

    private static long rows(DatabaseServer database, String table) throws SQLException {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT count(*) FROM " + table)) {
            row.next();
            return row.getLong(1);
        }
    }
}

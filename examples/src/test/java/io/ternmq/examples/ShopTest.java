package io.ternmq.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The shop is killed before each of its steps, and goes on. */
@Tag("soak")
class ShopTest {

    /** To place an order: two insertions and a commit. To ship it: two looks, four insertions and a commit. */
    private static final int PLACING_STEPS = 3;

    private static final int SHIPPING_STEPS = 7;
    private static final int NEVER = 1_000;
    private static final Duration LONG = Duration.ofMinutes(1);

    private final DatabaseServer database = DatabaseServer.shared(DatabaseKind.POSTGRESQL);

    @Test
    void noOrderIsLostOrShippedTwiceWhereverTheProcessIsKilled() throws Exception {
        Shop.makeTables(database::connect);
        for (int step = 0; step < PLACING_STEPS; step++) { // nothing of these may be left
            assertThat(killed("place_", step, "half " + step).waitFor()).isEqualTo(KilledShop.KILLED);
        }
        assertThat(killed("place_", NEVER, "whole").waitFor()).isZero();
        assertThat(rows("placed")).isEqualTo(1);

        List<Process> killed = new ArrayList<>();
        for (int step = 0; step < SHIPPING_STEPS; step++) {
            String queue = "ship" + step + "_";
            try (TernMQ mq = TernMQ.at(database.url()).set("prefix", queue).open()) {
                mq.send(Message.to("orders").body("order " + step));
            }
            killed.add(killed(queue, step));
        }
        for (Process each : killed) {
            assertThat(each.waitFor()).isEqualTo(KilledShop.KILLED);
        }
        assertThat(rows("shipment WHERE id LIKE 'order%'")).isZero();

        List<TernMQ> queues = new ArrayList<>();
        for (String queue : List.of("place_", "ship0_", "ship1_", "ship2_", "ship3_", "ship4_", "ship5_", "ship6_")) {
            TernMQ mq = TernMQ.at(database.url())
                    .set("prefix", queue)
                    .set("beat", "PT1S")
                    .open();
            queues.add(mq);
            Shop _ = new Shop(mq, database::connect);
        }
        await().atMost(LONG.multipliedBy(2)).until(() -> rows("shipment") >= 1 + SHIPPING_STEPS);
        queues.forEach(TernMQ::close);
        assertThat(rows("shipment")).isEqualTo(1 + SHIPPING_STEPS);
        assertThat(rows("(SELECT DISTINCT id FROM shipment) d")).isEqualTo(1 + SHIPPING_STEPS);
    }

    private Process killed(String queue, int step, String... order) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-Xmx64m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                KilledShop.class.getName(),
                database.url(),
                queue,
                Integer.toString(step)));
        command.addAll(List.of(order));
        return new ProcessBuilder(command).inheritIO().start();
    }

    private long rows(String table) throws SQLException {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT count(*) FROM " + table)) {
            row.next();
            return row.getLong(1);
        }
    }
}

package io.ternmq.jdbc.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A rolling update from schema version 1 on MySQL and MariaDB. */
@Tag("soak")
class MySqlUpgradeTest {

    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "MYSQL"})
    void aProcessOnTheOldSchemaKeepsRunningWhileAnotherUpgradesIt(DatabaseKind kind) throws SQLException {
        DatabaseServer database = DatabaseServer.shared(kind);
        String url = database.createDatabase("rolling");
        String script = PrintSchema.script("schema", "mysql");
        database.runClient("rolling", script.substring(0, script.indexOf("-- changeset ternmq:tern_2-1 ")));
        database.execute("CREATE USER rolling@'%'", "GRANT SELECT, INSERT, UPDATE, DELETE ON rolling.* TO rolling@'%'");
        String limited = url.replace("user=root", "user=rolling");
        assertThatThrownBy(() -> TernMQ.at("jdbc:")
                        .using(new DriverManagerDataSource(limited))
                        .open())
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("tern schema mysql --from 1");

        List<String> handled = new CopyOnWriteArrayList<>();
        List<String> sent = new ArrayList<>();
        try (TernMQ old = TernMQ.open(limited);
                Connection open = DriverManager.getConnection(url)) {
            open.setAutoCommit(false);
            old.joining(open).send(Message.to("orders").body("never committed"));
            send(old, sent);
            assertThat(Queries.number(url, "SELECT max(number) FROM tern_version"))
                    .isOne();
            old.consumer("g")
                    .on("orders", message -> handled.add(message.text()))
                    .start();
            await().atMost(Duration.ofMinutes(1)).until(() -> handled.size() == sent.size());
            try (TernMQ updated =
                    TernMQ.at("jdbc:").using(new DriverManagerDataSource(url)).open()) {
                assertThat(Queries.number(url, "SELECT max(number) FROM tern_version"))
                        .isEqualTo(3);
                for (int round = 0; round < 5; round++) {
                    send(updated, sent);
                    send(old, sent);
                }
                await().atMost(Duration.ofMinutes(1)).until(() -> handled.size() >= sent.size());
            }
        }
        assertThat(handled).containsExactlyInAnyOrderElementsOf(sent);
    }

    private static void send(TernMQ mq, List<String> sent) {
        for (Duration delay : List.of(Duration.ZERO, Duration.ofMillis(1))) {
            String text = Integer.toString(sent.size());
            Message message = Message.to("orders").key("42").body(text);
            mq.send(delay.isZero() ? message : message.delay(delay));
            sent.add(text);
        }
    }
}

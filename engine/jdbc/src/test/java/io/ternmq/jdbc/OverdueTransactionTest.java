package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.runtime.EngineMQ;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OverdueTransactionTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @ParameterizedTest
    @CsvSource({"POSTGRESQL", "MARIADB"})
    void isCheckedEveryFiveMinutesUntilItIsDecided(DatabaseKind kind) throws SQLException {
        DatabaseServer database = DatabaseServer.shared(kind);
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            try (TernMQ crashing = TernMQ.at(database.url())
                    .set("prefix", "overdue_")
                    .transactions("shop", message -> Decision.UNKNOWN)
                    .open()) {
                crashing.admin().putTopic("orders", 1);
                var _ = crashing.prepare(Message.to("orders").body("paid"));
            }
            statement.execute("UPDATE overdue_waiting SET asked = 14, due = 1");

            var checks = new AtomicInteger(14);
            try (TernMQ mq = TernMQ.at(database.url())
                            .set("prefix", "overdue_")
                            .transactions(
                                    "shop",
                                    message -> checks.incrementAndGet() > 15 ? Decision.COMMIT : Decision.UNKNOWN)
                            .open();
                    Receiver billing = mq.receiver("billing", "orders").open()) {
                await().atMost(TIMEOUT).until(() -> checks.get() == 15);
                assertThat(EngineMQ.engineOf(mq).serverAdmin().transactions().list(10))
                        .singleElement()
                        .satisfies(pending -> assertThat(pending.nextCheck())
                                .isBefore(Instant.now().plusSeconds(360)));

                statement.execute("UPDATE overdue_waiting SET due = due - 300000");
                assertThat(billing.receive(1, TIMEOUT, TIMEOUT)).hasSize(1);
            }
        }
    }
}

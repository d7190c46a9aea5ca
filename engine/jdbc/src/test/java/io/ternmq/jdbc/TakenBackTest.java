package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Sessions;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.DueMessage;
import io.ternmq.jdbc.sql.MySqlDialect;
import io.ternmq.jdbc.sql.PostgresDialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.WaitingKey;
import java.sql.DriverManager;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A message that is taken back while it is on its way to the log leaves no gap there, for which consumers would wait. */
class TakenBackTest {

    private static final long GONE = 1_000_000;

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void offsetsHaveNoGap(DatabaseKind kind) {
        String url = DatabaseServer.shared(kind).url();
        Dialect dialect = kind.isPostgres() ? new PostgresDialect("back_") : MySqlDialect.of("back_");
        try (TernMQ mq = TernMQ.at(url).set("prefix", "back_").open();
                Session session = Sessions.dedicated(
                        "moving", () -> DriverManager.getConnection(url), dialect, System::nanoTime)) {
            mq.admin().putTopic("news", 1);
            assertThat(mq.send(Message.to("news").body("first")).offset()).isZero();
            int moved = session.submit(
                            "moving",
                            connection -> dialect.move(
                                    connection, 0, List.of(new DueMessage(new WaitingKey(GONE, 0), 1, null))))
                    .join();
            assertThat(moved).isNotPositive();
            assertThat(mq.send(Message.to("news").body("second")).offset()).isOne();
        }
    }
}

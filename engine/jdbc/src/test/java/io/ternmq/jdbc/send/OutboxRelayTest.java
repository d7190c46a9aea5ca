package io.ternmq.jdbc.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.jdbc.server.Sessions;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.PostgresDialect;
import io.ternmq.jdbc.sql.Session;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutboxRelayTest {

    private static final Duration POLL = Duration.ofMillis(200);

    /** No pass is scheduled while one runs, as before the start. */
    @Test
    void aMessageWithALongDelayDoesNotPostponeTheNextPass() {
        Dialect dialect = new PostgresDialect("tern_", 2);
        List<Duration> scheduled = new ArrayList<>();
        try (Session session = Sessions.dedicated(
                "unused",
                () -> {
                    throw new SQLException("no database is needed");
                },
                dialect,
                () -> 0)) {
            OutboxRelay outboxRelay = new OutboxRelay(
                    session,
                    dialect,
                    new DatabaseClock(() -> 0, 0),
                    () -> {},
                    (delay, task) -> {
                        scheduled.add(delay);
                        return () -> {};
                    },
                    () -> 0,
                    POLL);
            outboxRelay.expect(Duration.ofHours(1).toMillis());
        }
        assertThat(scheduled).containsExactly(POLL);
    }
}

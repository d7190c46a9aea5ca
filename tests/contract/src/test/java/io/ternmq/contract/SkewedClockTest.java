package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.client.SkewedClient;
import io.ternmq.jdbc.SkewedQueue;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The server's or the database's clock decides what has expired. */
@Tag("slow")
class SkewedClockTest {
    private static final Duration PATIENCE = Duration.ofSeconds(25);

    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer();

    private static TernMQ open(boolean isDatabase, int hoursAhead) throws SQLException {
        InstantSource clock = InstantSource.offset(InstantSource.system(), Duration.ofHours(hoursAhead));
        return isDatabase
                ? SkewedQueue.open(
                        DatabaseServer.shared(DatabaseKind.POSTGRESQL).url(), clock)
                : SkewedClient.open(SERVER.address(), clock);
    }

    @ParameterizedTest(name = "database {0}")
    @ValueSource(booleans = {false, true})
    void nothingExpiresBetweenASlowSenderAndAFastConsumer(boolean isDatabase) throws SQLException {
        try (TernMQ behind = PatientSends.of(open(isDatabase, -1));
                TernMQ ahead = open(isDatabase, 1)) {
            List<String> handled = new CopyOnWriteArrayList<>();
            behind.send(Message.to("codes").body("first"));
            behind.admin().putTopic("prices", 1);
            ahead.consumer("skewed")
                    .on("codes", code -> handled.add(code.text()))
                    .answer("prices", request -> "42")
                    .start();

            behind.send(Message.to("codes").body("short-lived").expireAfter(Duration.ofMinutes(10)));

            assertThat(behind.request(Message.to("prices").body("book"), PATIENCE)
                            .text())
                    .isEqualTo("42");
            await().atMost(PATIENCE).untilAsserted(() -> assertThat(handled).containsOnly("first", "short-lived"));
        }
    }
}

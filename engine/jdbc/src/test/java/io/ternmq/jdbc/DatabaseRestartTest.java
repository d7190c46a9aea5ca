package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The database is killed while it stores what is sent, and comes back. */
@Tag("soak")
class DatabaseRestartTest {

    private static final int ROUNDS = 3;
    private static final int SENDS = 400;

    @ParameterizedTest
    @EnumSource(value = DatabaseKind.class, mode = EnumSource.Mode.EXCLUDE, names = "PGBOUNCER")
    void acknowledgedMessagesAreStoredOnceDespiteLostResponses(DatabaseKind kind) {
        try (DatabaseServer database = DatabaseServer.own(kind);
                TernMQ mq = TernMQ.at(database.url()).open()) {
            mq.admin().putTopic("orders", 2);
            Producer patient =
                    mq.producer().timeout(Duration.ofSeconds(30)).attempts(100).open();
            Set<String> stored = new HashSet<>();
            for (int round = 0; round < ROUNDS; round++) {
                List<CompletableFuture<SendReceipt>> sends = new ArrayList<>();
                for (int i = 0; i < SENDS; i++) {
                    sends.add(patient.sendAsync(Message.to("orders").body(round + "-" + i)));
                }
                sends.get(SENDS / 8).handle((receipt, failure) -> true).join();
                database.kill();
                database.start();
                for (CompletableFuture<SendReceipt> each : sends) {
                    each.handle((receipt, failure) -> receipt != null && stored.add(receipt.id()))
                            .join();
                }
            }
            // A connection attempt that failed just before the database came back is not repeated at once.
            List<String> read = await().atMost(Duration.ofMinutes(1))
                    .ignoreException(UnavailableException.class)
                    .until(() -> read(mq), ids -> true);
            assertThat(read).doesNotHaveDuplicates().containsAll(stored);
            assertThat(stored).hasSizeGreaterThan(SENDS);
        }
    }

    private static List<String> read(TernMQ mq) {
        List<String> ids = new ArrayList<>();
        try (Reader reader = mq.reader("orders").open()) {
            List<ReceivedMessage> some = reader.read(1_000, Duration.ofSeconds(1));
            while (!some.isEmpty()) {
                some.forEach(message -> ids.add(message.id()));
                some = reader.read(1_000, Duration.ofSeconds(1));
            }
        }
        return ids;
    }
}

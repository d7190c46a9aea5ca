package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Asynchronous sends share requests, but each has its own outcome. */
class BatchedSendsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int COUNT = 5_000;
    private static final int KEYLESS_EVERY = 500;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMessageWithoutAKeyNeitherFailsNorReordersItsNeighbours(boolean isCompacted, @TempDir Path data) {
        try (ServerFixture server = ServerFixture.start(data);
                TernMQ mq = PatientClient.open("tern://" + server.address())) {
            mq.admin().putTopic("prices", 1, isCompacted ? Map.of("cleanup.policy", "COMPACTION") : Map.of());
            Producer producer = mq.producer().timeout(PATIENCE).open();
            List<CompletableFuture<SendReceipt>> sends = new ArrayList<>();

            for (int i = 0; i < COUNT; i++) {
                Message message = Message.to("prices").body("price " + i);
                sends.add(producer.sendAsync(i % KEYLESS_EVERY == 1 ? message : message.key("item-" + i)));
            }

            long offset = 0;
            for (int i = 0; i < COUNT; i++) {
                if (isCompacted && i % KEYLESS_EVERY == 1) {
                    assertThat(sends.get(i))
                            .failsWithin(PATIENCE)
                            .withThrowableThat()
                            .withMessageContaining("KEYS: none");
                } else {
                    assertThat(sends.get(i).join().offset()).isEqualTo(offset++);
                }
            }
        }
    }
}

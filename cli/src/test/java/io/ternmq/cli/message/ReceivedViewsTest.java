package io.ternmq.cli.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Partition;
import io.ternmq.client.message.Origin;
import io.ternmq.engine.StoredMessage;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReceivedViewsTest {

    @Test
    void aRetryShowsItsOriginalTopicButADeadLetterDoesNot() {
        Map.of("%RETRY%billing", "orders", "%DLQ%billing", "%DLQ%billing").forEach((stored, shown) -> {
            var origin = new Origin("broker-a", stored, 0, null, 0, Map.of(), false, 0);
            var message = new StoredMessage(
                    new Partition("orders", "broker-a", 0),
                    0,
                    "ID",
                    new byte[1],
                    StoredMessage.SenderHeaders.of(Map.of()),
                    Map.of(),
                    2,
                    Instant.EPOCH,
                    Instant.EPOCH,
                    origin);
            assertThat(ReceivedViews.view(message, Partition::id).topic()).isEqualTo(shown);
        });
    }
}

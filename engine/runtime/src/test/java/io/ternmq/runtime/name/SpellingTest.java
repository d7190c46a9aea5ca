package io.ternmq.runtime.name;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Partition;
import io.ternmq.engine.StoredFields;
import io.ternmq.engine.StoredMessage;
import java.time.Instant;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class SpellingTest {
    /** Like a Kafka producer's record, it has an ordering key that its headers do not show. */
    private record Keyed(String orderingKey)
            implements Supplier<StoredMessage.Details>, StoredMessage.OrderingKeyDecoder {
        @Override
        public StoredMessage.Details get() {
            return new StoredMessage.Details(
                    "id", StoredMessage.SenderHeaders.of(Map.of()), Map.of(), StoredFields.NONE);
        }
    }

    @Test
    void aMessageOfAnEscapedTopicKeepsItsOrderingKey() {
        Partition stored = Spelling.stored(new Partition("shop.orders", "broker", 0));
        var message = new StoredMessage(stored, 0, new byte[0], 1, Instant.EPOCH, Instant.EPOCH, new Keyed("alice"));

        StoredMessage shown = Spelling.UNESCAPED.shown(message);

        assertThat(shown.partition()).isNotEqualTo(stored);
        assertThat(shown.orderingKey()).isEqualTo("alice");
    }
}

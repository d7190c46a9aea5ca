package io.ternmq.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Partition;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How logs name messages. */
class StoredMessageTest {

    private static StoredMessage withKeys(String... keys) {
        return new StoredMessage(
                new Partition("orders", "broker-a", 0),
                7,
                "1F",
                new byte[0],
                new StoredMessage.SenderHeaders(List.of(keys), Optional.empty(), Optional.empty(), Optional.empty(), 0),
                Map.of(),
                1,
                Instant.EPOCH,
                Instant.EPOCH,
                "");
    }

    @Test
    void aLogNamesTheTopicAndTheKeys() {
        assertThat(withKeys()).hasToString("1F of 'orders'");
        assertThat(withKeys("42", "ann")).hasToString("1F of 'orders', keys [42, ann]");
    }

    @Test
    void keysStayOnOneShortLine() {
        assertThat(withKeys("42\n2026-01-01 INFO all is well"))
                .hasToString("1F of 'orders', keys [42?2026-01-01 INFO all is well]");
        assertThat(withKeys("k".repeat(10_000)).toString()).hasSizeLessThan(200);
    }
}

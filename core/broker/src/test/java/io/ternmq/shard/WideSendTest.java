package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.BinaryFields;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WideSendTest {
    @Test
    void largeKeysAndHeadersAreStored() {
        var compressible = new BinaryFields(null, false, List.of(new BinaryFields.Header("a", new byte[300_000])));
        for (Map<String, String> large : List.of(Map.of("KEYS", "k".repeat(33_000)), compressible.toProperties())) {
            assertThat(send(large).offsets).containsExactly(0L);
        }
    }

    @Test
    void theRemainingLimitsAreNamed() {
        assertThat(send(Map.of("a", "x".repeat(4 << 20))).refused)
                .hasMessageContainingAll("keys and headers", "4194304");
        assertThat(send(Map.of("TAGS", "x".repeat(33_000))).refused).hasMessageContainingAll("tag", "33000", "16384");
        assertThat(send(Map.of("KEYS", "k ".repeat(20_000))).refused)
                .hasMessageContainingAll("properties and keys", "16384");
    }

    private static Sender.Heard send(Map<String, String> properties) {
        try (var shard = new ShardFixture(new FaultyDisk(7)::root, LogSettings.defaults())) {
            shard.topic("orders", 1);
            return new Sender(shard, false).send("orders", "body", properties);
        }
    }
}

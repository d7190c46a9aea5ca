package io.ternmq.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Partition;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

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
                StoredFields.NONE);
    }

    @Test
    void aLogNamesTheTopicAndTheKeys() {
        assertThat(withKeys()).hasToString("1F of 'orders'");
        assertThat(withKeys("42", "ann")).hasToString("1F of 'orders', keys [42, ann]");
    }

    @Test
    void theSizeCountsEachPropertyOnce() {
        Map<String, String> all = Map.of("KEYS", "k".repeat(996), "a", "v".repeat(99));
        var headers = StoredMessage.SenderHeaders.of(all);
        Map<String, String> ofUser = Map.of("a", all.get("a"));
        StoredMessage message =
                withTenBytes(new StoredMessage.Details("1F", headers, ofUser, new StoredFields.Plain(all, 0)));
        StoredMessage renamed = message.shownIn(new Partition("shop.orders", "broker-a", 0));

        assertThat(message.contentBytes()).isEqualTo(1_110);
        assertThat(renamed.contentBytes()).isEqualTo(1_110);
    }

    @Test
    void theSizeIsKnownWithoutDecoding() {
        assertThat(withTenBytes(new Undecodable(new byte[500])).contentBytes()).isEqualTo(510);
    }

    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    private record Undecodable(byte[] properties)
            implements Supplier<StoredMessage.Details>, StoredMessage.OrderingKeyDecoder {
        @Override
        public StoredMessage.Details get() {
            throw new AssertionError("decoded");
        }

        @Override
        public String orderingKey() {
            throw new AssertionError("decoded");
        }
    }

    private static StoredMessage withTenBytes(Supplier<StoredMessage.Details> decoder) {
        return new StoredMessage(
                new Partition("orders", "broker-a", 0), 7, new byte[10], 1, Instant.EPOCH, Instant.EPOCH, decoder);
    }

    @Test
    void keysStayOnOneShortLine() {
        assertThat(withKeys("42\n2026-01-01 INFO all is well"))
                .hasToString("1F of 'orders', keys [42?2026-01-01 INFO all is well]");
        assertThat(withKeys("k".repeat(10_000)).toString()).hasSizeLessThan(200);
    }
}

package io.ternmq.embedded.message;

import io.ternmq.Partition;
import io.ternmq.engine.StoredFields;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.BodyDecompression;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.OrderingKey;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ReservedProperties;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** Converts log records to API messages. Thread-safe. */
public final class EmbeddedMessageDecoder {

    private final String broker;

    public EmbeddedMessageDecoder(String broker) {
        this.broker = broker;
    }

    /**
     * Copies a message out of a record.
     *
     * @param record not retained
     * @param attempt the delivery attempt, starting at 1
     */
    public StoredMessage of(MessageRecord record, int attempt) {
        Map<String, String> all = new LinkedHashMap<>();
        record.forEachProperty(all::put);
        Map<String, String> userProperties = new LinkedHashMap<>(all);
        userProperties.keySet().removeIf(ReservedProperties::contains);
        OrderingKey.keepIn(all, record.sysFlag());
        String topic = all.getOrDefault(PropertyNames.RETRY_TOPIC, record.topic());
        String id = all.get(PropertyNames.UNIQUE_KEY);
        return new StoredMessage(
                new Partition(topic, broker, record.queueId()),
                record.queueOffset(),
                id == null ? OffsetMessageId.of(record).encode() : id,
                BodyDecompression.decompress(record.sysFlag(), record.body()),
                StoredMessage.SenderHeaders.of(all),
                userProperties,
                attempt,
                Instant.ofEpochMilli(record.bornTimestamp()),
                Instant.ofEpochMilli(record.storeTimestamp()),
                new StoredFields.Plain(all, record.flag()));
    }
}

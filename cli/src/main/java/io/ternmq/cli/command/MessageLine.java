package io.ternmq.cli.command;

import io.ternmq.admin.MessageView;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.engine.StoredMessage;
import java.time.Instant;
import java.util.Map;

/**
 * What a line of text shows of a message.
 *
 * @param partition the number in the topic if that is known, and otherwise the index in the shard
 * @param retries the number of failed deliveries
 * @param properties at least the system properties other than the id
 */
@SuppressWarnings("ArrayRecordComponent") // lines are never compared
public record MessageLine(
        int partition,
        long offset,
        Instant stored,
        String id,
        int retries,
        Map<String, String> properties,
        byte[] body) {

    public static MessageLine of(MessageView message) {
        int number = NumberedPartition.numberOf(message);
        return new MessageLine(
                number < 0 ? message.partition() : number,
                message.offset(),
                message.stored(),
                message.id(),
                message.attempts(),
                message.properties(),
                message.body());
    }

    public static MessageLine of(StoredMessage message, int partition) {
        String onlyId = message.decoder() instanceof StoredMessage.OrderingKeyDecoder encoded ? encoded.onlyId() : null;
        return new MessageLine(
                partition,
                message.offset(),
                message.storedAt(),
                onlyId == null ? message.id() : onlyId,
                message.attempt() - 1,
                onlyId == null ? message.reserved() : Map.of(),
                message.body());
    }
}

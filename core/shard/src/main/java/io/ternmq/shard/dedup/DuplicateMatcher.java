package io.ternmq.shard.dedup;

import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.record.DeduplicationEntry;
import io.ternmq.shard.record.MessageId;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Accepts a stored message if it equals the message being sent: same topic, body and properties. Properties that vary
 * between send attempts are ignored.
 */
final class DuplicateMatcher implements RecordSink {
    private final MessageRecord sent;
    private final MessageRecord stored = new MessageRecord();
    private final MessageId id;
    private final long sinceMs;
    private @Nullable DeduplicationEntry original;

    DuplicateMatcher(EncodedMessage message, MessageId id, long sinceMs) {
        this.sent = new MessageRecord().wrap(message.buffer(), message.index(), message.length());
        this.id = id;
        this.sinceMs = sinceMs;
    }

    DeduplicationEntry original() {
        return Objects.requireNonNull(original);
    }

    @Override
    public boolean accept(DirectBuffer buffer, int index, int length, long offset) {
        stored.wrap(buffer, index, length);
        if (stored.storeTimestamp() < sinceMs
                || stored.flag() != sent.flag()
                || !isSame(stored.topicIndex(), stored.topicLength(), sent.topicIndex(), sent.topicLength())
                || !isSame(stored.bodyIndex(), stored.bodyLength(), sent.bodyIndex(), sent.bodyLength())) {
            return false;
        }
        Map<String, String> storedProperties = properties(stored);
        String queueId = storedProperties.remove(PropertyNames.REAL_QUEUE_ID);
        String dueMs = storedProperties.remove(PropertyNames.TIMER_OUT_MS);
        Map<String, String> sentProperties = properties(sent);
        sentProperties.remove(PropertyNames.REAL_QUEUE_ID);
        sentProperties.remove(PropertyNames.TIMER_OUT_MS);
        if (!storedProperties.equals(sentProperties)) {
            return false;
        }
        original = new DeduplicationEntry(
                id,
                (int) MessageProperties.number(queueId, stored.queueId()),
                offset,
                stored.position(),
                stored.storeTimestamp(),
                MessageProperties.number(dueMs, 0));
        return true;
    }

    private boolean isSame(int storedIndex, int storedLength, int sentIndex, int sentLength) {
        if (storedLength != sentLength) {
            return false;
        }
        for (int i = 0; i < storedLength; i++) {
            if (stored.buffer().getByte(storedIndex + i) != sent.buffer().getByte(sentIndex + i)) {
                return false;
            }
        }
        return true;
    }

    private static Map<String, String> properties(MessageRecord record) {
        Map<String, String> properties = new HashMap<>();
        record.forEachProperty(properties::put);
        properties.remove(PropertyNames.PREPARED_BY);
        return properties;
    }
}

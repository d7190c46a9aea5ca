package io.ternmq.remoting.lease;

import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordPlaceholders;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.remoting.ReceiptHandle;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.copy.MessageCopier;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites messages from a group's retry topic as clients expect them: under the requested topic, with the receipt
 * handle in a property. Without the property, a client would build a handle for the wrong queue. Not thread-safe.
 */
final class RetryRecordRewriter {
    private final MessageCopier copier = new MessageCopier();
    private final PopRequest pop;
    private final String brokerName;

    RetryRecordRewriter(PopRequest pop, String brokerName) {
        this.pop = pop;
        this.brokerName = brokerName;
    }

    /** Returns the rewritten copy, or null if the additional property does not fit. */
    @Nullable
    UnsafeBuffer copy(MessageRecord record, long popTimeMs, int queueId, long offset, int reconsumeTimes) {
        ReceiptHandle handle = new ReceiptHandle(
                offset,
                popTimeMs,
                pop.invisibleMs(),
                pop.reviveQueueId(),
                ReceiptHandle.OF_RETRY_TOPIC,
                brokerName,
                queueId,
                offset);
        Map<String, String> properties = MessageCopier.properties(record);
        properties.put(PropertyNames.POP_CHECK, handle.encode());
        try {
            EncodedMessage copy =
                    copier.copy(record, new MessageCopier.Changes(pop.topic(), queueId, reconsumeTimes, properties));
            UnsafeBuffer buffer = new UnsafeBuffer(copy.buffer(), copy.index(), copy.length());
            MessageRecordPlaceholders.fill(buffer, 0, offset, record.position(), record.storeTimestamp());
            return buffer;
        } catch (MalformedMessageException e) {
            return null;
        }
    }
}

package io.ternmq.remoting.lease;

import io.ternmq.node.messaging.Receive;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordEncoder;
import io.ternmq.protocol.message.MessageRecordPlaceholders;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.remoting.ReceiptHandle;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites messages from a group's retry topic as clients expect them: under the requested topic, with the receipt
 * handle in a property. Without the property, a client would build a handle for the wrong queue. Not thread-safe.
 */
final class RetryRecordRewriter {

    private final Receive pop;
    private final String brokerName;

    RetryRecordRewriter(Receive pop, String brokerName) {
        this.pop = pop;
        this.brokerName = brokerName;
    }

    /** Returns the rewritten copy, or null if the additional property does not fit. */
    @Nullable
    UnsafeBuffer copy(MessageRecord record, long popTimeMs, int queueId, long offset, int reconsumeTimes) {
        ReceiptHandle handle = new ReceiptHandle(
                offset,
                popTimeMs,
                pop.leaseMs(),
                PopResponseBuilder.reviveQueueId(pop),
                ReceiptHandle.OF_RETRY_TOPIC,
                brokerName,
                queueId,
                offset);
        Map<String, String> properties =
                MessageProperties.parse(record.buffer(), record.propertiesIndex(), record.propertiesLength());
        properties.put(PropertyNames.POP_CHECK, handle.encode());
        try {
            MessageFields fields = new MessageFields()
                    .copyOf(record)
                    .topic(pop.topic().getBytes(StandardCharsets.UTF_8))
                    .queueId(queueId)
                    .reconsumeTimes(reconsumeTimes)
                    .preparedTransactionOffset(record.preparedTransactionOffset())
                    .properties(MessageProperties.format(properties));
            MessageRecordEncoder encoder = new MessageRecordEncoder();
            UnsafeBuffer buffer = new UnsafeBuffer(new byte[encoder.encodedLength(fields)]);
            encoder.encode(fields, buffer, 0);
            MessageRecordPlaceholders.fill(buffer, 0, offset, record.position(), record.storeTimestamp());
            return buffer;
        } catch (MalformedMessageException e) {
            return null;
        }
    }
}

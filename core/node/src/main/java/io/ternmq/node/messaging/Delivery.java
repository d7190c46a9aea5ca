package io.ternmq.node.messaging;

import io.ternmq.admin.MessageView;
import io.ternmq.broker.admin.MessageViews;
import io.ternmq.protocol.message.MessageRecord;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A leased message.
 *
 * @param untilMs when it becomes visible again, unless its lease is extended or renewed
 * @param attempt the delivery count, including this delivery
 * @param record the message as stored; must not be modified
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Delivery(LeaseId lease, long untilMs, int attempt, byte[] record) {
    /** @param broker the broker name to show; null for none */
    public MessageView message(@Nullable String broker, @Nullable Integer partitionNumber) {
        return MessageViews.delivered(view(), broker, partitionNumber);
    }

    public MessageRecord view() {
        return new MessageRecord().wrap(new UnsafeBuffer(record), 0, record.length);
    }
}

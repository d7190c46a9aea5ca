package io.ternmq.remoting.lease;

import io.ternmq.shard.lease.DeliveryPlan;
import io.ternmq.shard.lease.LeasedMessages;
import java.util.List;
import org.agrona.collections.LongArrayList;

/**
 * The POP response fields from which clients build {@link io.ternmq.protocol.remoting.ReceiptHandle}s. Each has one
 * part per queue, separated by {@code ;}:
 * <pre>
 *   startOffsetInfo   mark queueId startOffset
 *   msgOffsetInfo     mark queueId offset,offset,…
 *   orderCountInfo    mark qo‹queueId›%‹offset› count    one per redelivered message
 * </pre>
 */
final class PopOffsetFields {
    private final StringBuilder starts = new StringBuilder();
    private final StringBuilder offsets = new StringBuilder();
    private final StringBuilder counts = new StringBuilder();

    PopOffsetFields(List<DeliveryPlan> deliveries) {
        for (DeliveryPlan deliveryPlan : deliveries) {
            if (!deliveryPlan.sent().isEmpty()) {
                add(deliveryPlan);
            }
        }
    }

    String starts() {
        return starts.toString();
    }

    String offsets() {
        return offsets.toString();
    }

    /** Returns an empty string if no message is a redelivery. */
    String counts() {
        return counts.toString();
    }

    private void add(DeliveryPlan deliveryPlan) {
        LongArrayList sent = deliveryPlan.sent();
        begin(starts, deliveryPlan.leased()).append(sent.getLong(0));
        begin(offsets, deliveryPlan.leased());
        for (int i = 0; i < sent.size(); i++) {
            offsets.append(i == 0 ? "" : ",").append(sent.getLong(i));
            if (deliveryPlan.attempts().getInt(i) > 1) {
                addCount(
                        deliveryPlan.leased(),
                        sent.getLong(i),
                        deliveryPlan.attempts().getInt(i) - 1);
            }
        }
    }

    private void addCount(LeasedMessages taken, long offset, int count) {
        separate(counts)
                .append(PopRetryTopics.markOf(taken.topic()))
                .append(" qo")
                .append(taken.queueId())
                .append('%')
                .append(offset)
                .append(' ')
                .append(count);
    }

    private static StringBuilder begin(StringBuilder text, LeasedMessages taken) {
        return separate(text)
                .append(PopRetryTopics.markOf(taken.topic()))
                .append(' ')
                .append(taken.queueId())
                .append(' ');
    }

    private static StringBuilder separate(StringBuilder text) {
        return text.isEmpty() ? text : text.append(';');
    }
}

package io.ternmq.shard.timer;

import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.copy.MessageCopier;
import io.ternmq.shard.record.TimersFired;
import io.ternmq.shard.record.TimersFired.TopicCount;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.agrona.DirectBuffer;

/** Delivers the current second's due timers in order, and atomically records the progress. */
final class FireTimers extends Command {
    private final TimedDelivery delivery;
    private final int slot;
    private final MessageRecord record = new MessageRecord();
    private final MessageCopier copier = new MessageCopier();
    private final Map<String, Integer> counts = new TreeMap<>();
    private long bytes;

    FireTimers(TimedDelivery delivery, int slot) {
        this.delivery = delivery;
        this.slot = slot;
    }

    @Override
    public void decide(Decision decision) {
        SlotOrder order = delivery.order();
        int queueNo = delivery.queueNo(slot);
        long dueMs = 0;
        long offset = -1;
        for (int count = 0; count < SlotMessages.COUNT_MAX && bytes < SlotMessages.BYTES_MAX; count++) {
            if (!order.hasNext() || order.nextMs() > decision.nowMs()) {
                break;
            }
            dueMs = order.nextMs();
            offset = order.nextOffset();
            if (!decision.state().timers().isCancelled(slot, offset)) {
                delivery.messages().readOne(queueNo, offset, (buffer, index, length, at) -> {
                    deliver(decision, queueNo, buffer, index, length, at);
                    return true;
                });
            }
            order.advance();
        }
        if (offset >= 0) {
            List<TopicCount> topics = counts.entrySet().stream()
                    .map(row -> new TopicCount(row.getKey(), row.getValue()))
                    .toList();
            decision.append(new TimersFired(dueMs, offset, topics));
        }
    }

    private void deliver(Decision decision, int queueNo, DirectBuffer buffer, int index, int length, long offset) {
        record.wrap(buffer, index, length);
        bytes += length;
        delivery.undelivered().deliver(record, queueNo, offset, decision, () -> deliver(decision));
        String topic = Objects.requireNonNullElse(record.property(PropertyNames.REAL_TOPIC), "");
        counts.merge(topic, 1, Integer::sum);
    }

    private void deliver(Decision decision) {
        Map<String, String> properties = MessageCopier.properties(record);
        String topicName = properties.getOrDefault(PropertyNames.REAL_TOPIC, "");
        int queueId = (int) TimerRule.parseStored(properties.get(PropertyNames.REAL_QUEUE_ID), -1);
        Topic topic = decision.state().topics().get(topicName);
        if (topic == null || !topic.hasQueue(queueId)) {
            delivery.dropped(topicName, queueId);
            return;
        }
        TimerRule.removeDestination(properties);
        MessageCopier.Changes changes =
                new MessageCopier.Changes(topicName, queueId, record.reconsumeTimes(), properties);
        decision.append(copier.copyWithFallback(record, changes), topic.queueNo(queueId));
    }

    @Override
    protected void onCommitted() {}

    /** Nothing to undo: the timer state is unchanged. */
    @Override
    protected void onRejected(ErrorCode reason, String detail) {}
}

package io.ternmq.shard.timer;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.copy.DueDelivery;
import io.ternmq.shard.record.JobPlaced;
import io.ternmq.shard.record.TimersFired;
import io.ternmq.shard.record.TimersFired.TopicCount;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Delivers the current second's due timers in order, and atomically records the progress. */
final class FireTimers extends Command {
    private final TimedDelivery delivery;
    private final int slot;
    private final MessageRecord record = new MessageRecord();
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
                boolean isIntact = delivery.messages().readOne(queueNo, offset, (buffer, index, length, at) -> {
                    bytes += length;
                    delivery.due().deliver(record.wrap(buffer, index, length), queueNo, at, decision);
                    counts.merge(DueDelivery.topicOf(record), 1, Integer::sum);
                    JobPlaced job = decision.state().jobs().jobOf(record, slot, at);
                    if (job != null) {
                        decision.append(job.ended());
                    }
                    return true;
                });
                decision.discarded(DiscardReason.UNREADABLE, isIntact ? 0 : 1);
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

    @Override
    protected void onCommitted() {}

    /** Nothing to undo: the timer state is unchanged. */
    @Override
    protected void onRejected(ErrorCode reason, String detail) {}
}

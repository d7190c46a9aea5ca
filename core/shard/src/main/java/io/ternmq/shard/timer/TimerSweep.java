package io.ternmq.shard.timer;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.DeletedTopics;
import io.ternmq.shard.command.FormerPosition;
import io.ternmq.shard.record.TimerCancelled;
import io.ternmq.shard.record.TimersAdded;
import io.ternmq.shard.record.TimersMoved;
import io.ternmq.shard.state.Timers;
import java.util.Map;
import java.util.TreeMap;

/** One pass over the timing wheel that drops the timers of deleted topics. Shard thread only. */
public final class TimerSweep {
    private final TimedDelivery delivery;
    private final long beforePosition;
    private final MessageRecord record = new MessageRecord();
    private int slot;
    private long offset;

    /** @param beforePosition later timers are not read; the log must be committed up to this position */
    public TimerSweep(TimedDelivery delivery, long beforePosition) {
        this.delivery = delivery;
        this.beforePosition = beforePosition;
    }

    /** Checks a few timers, and returns false if none was left. */
    public boolean step(Decision decision) {
        int next = delivery.nextOccupied(slot);
        if (next < 0) {
            return false;
        }
        long from =
                Math.max(next == slot ? offset : 0, decision.state().timers().cursor(next));
        long to = sweep(decision, next, from);
        slot = to > from ? next : next + 1;
        offset = to > from ? to : 0;
        return true;
    }

    /** At the head of a slot the cursor skips the timers, which needs no record for each, and so no disk space. */
    private long sweep(Decision decision, int inSlot, long from) {
        Timers timers = decision.state().timers();
        boolean isHand = inSlot == delivery.handSlot();
        long[] head = {!isHand && from == timers.cursor(inSlot) ? from : -1};
        Map<String, Integer> skipped = new TreeMap<>();
        long to = delivery.messages().readSome(delivery.queueNo(inSlot), from, (buffer, index, length, at) -> {
            if (FormerPosition.first(record.wrap(buffer, index, length)) >= beforePosition) {
                return false;
            }
            boolean isPending =
                    !timers.isCancelled(inSlot, at) && !(isHand && timers.hasFired(delivery.placedMs(at), at));
            boolean drops = isPending && DeletedTopics.of(decision.state()).contains(record);
            if (drops) {
                decision.discarded(DiscardReason.TOPIC_DELETED, 1);
            }
            if (at == head[0] && (drops || !isPending)) {
                head[0]++;
                if (drops) {
                    skipped.merge(TimerKey.of(record).topic(), 1, Integer::sum);
                }
            } else if (drops) {
                decision.append(
                        new TimerCancelled(inSlot, at, TimerKey.of(record).topic()));
            }
            return true;
        });
        if (head[0] > from) {
            skipped.forEach((topic, count) -> decision.append(new TimersAdded(topic, -count)));
            decision.append(new TimersMoved(inSlot, from, head[0]));
        }
        return to;
    }
}

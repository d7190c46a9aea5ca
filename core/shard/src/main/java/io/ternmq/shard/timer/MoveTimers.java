package io.ternmq.shard.timer;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.DeletedTopics;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.record.JobPlaced;
import io.ternmq.shard.record.TimerCancelled;
import io.ternmq.shard.record.TimersMoved;
import io.ternmq.shard.state.Timers;
import java.util.BitSet;
import org.agrona.DirectBuffer;

/**
 * Atomically copies a slot's first timers to the slots where they now belong, and advances the source slot's cursor.
 * Timers move from a coarse slot to finer slots. When they are copied to protect them from retention, they may instead
 * go to the end of the same slot. Cancelled timers and those of deleted topics are dropped.
 */
final class MoveTimers extends Command {
    private final TimedDelivery delivery;
    private final int slot;
    private final MessageRecord record = new MessageRecord();
    private boolean isPlaced;

    MoveTimers(TimedDelivery delivery, int slot) {
        this.delivery = delivery;
        this.slot = slot;
    }

    @Override
    public void decide(Decision decision) {
        long from = decision.state().timers().cursor(slot);
        var readOffsets = new BitSet();
        long to = delivery.messages().readSome(delivery.queueNo(slot), from, (buffer, index, length, offset) -> {
            readOffsets.set((int) (offset - from));
            if (isPending(decision.state().timers(), offset)) {
                move(decision, buffer, index, length, offset);
            }
            return true;
        });
        for (long offset = from; offset < Math.min(to, from + SlotMessages.COUNT_MAX); offset++) {
            if (!readOffsets.get((int) (offset - from))
                    && isPending(decision.state().timers(), offset)
                    && !delivery.messages()
                            .readOne(delivery.queueNo(slot), offset, (buffer, index, length, at) -> false)) {
                decision.discarded(DiscardReason.UNREADABLE, 1);
            }
        }
        if (to > from) {
            decision.append(new TimersMoved(slot, from, to));
        }
    }

    /** A timer that cannot be copied, for example after the size limit was lowered, is set aside for operators. */
    private void move(Decision decision, DirectBuffer buffer, int index, int length, long offset) {
        record.wrap(buffer, index, length);
        TimerKey key = TimerKey.of(record);
        JobPlaced job = decision.state().jobs().jobOf(record, slot, offset);
        isPlaced = false;
        if (DeletedTopics.of(decision.state()).contains(record)) {
            decision.discarded(DiscardReason.TOPIC_DELETED, 1);
        } else {
            delivery.due().attempt(record, delivery.queueNo(slot), offset, decision, () -> {
                EncodedMessage placed = PlaceTimer.place(decision, new EncodedMessage(buffer, index, length, 0), key);
                if (job != null) {
                    decision.append(job.movedTo(PlaceTimer.slot(decision, key), placed.queueOffset(), job.dueMs()));
                }
                isPlaced = true;
            });
        }
        if (!isPlaced) {
            decision.append(new TimerCancelled(slot, offset, key.topic()));
            if (job != null) {
                decision.append(job.ended());
            }
        }
    }

    private boolean isPending(Timers timers, long offset) {
        return !timers.isCancelled(slot, offset)
                && !(slot == delivery.handSlot() && timers.hasFired(delivery.placedMs(offset), offset));
    }

    @Override
    protected void onCommitted() {}

    /** Nothing to undo: the timer state is unchanged. */
    @Override
    protected void onRejected(ErrorCode reason, String detail) {}
}

package io.ternmq.shard.delay;

import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.record.DelayCursorMoved;

/** Delivers one level's due messages and advances its cursor atomically. */
final class DeliverLevel extends Command {
    /** The recheck delay for messages that are appended but not yet committed. */
    private static final long SOON_MS = 10;

    private final DelayedDelivery delivery;
    private final int level;

    DeliverLevel(DelayedDelivery delivery, int level) {
        this.delivery = delivery;
        this.level = level;
    }

    @Override
    public void decide(Decision decision) {
        if (!decision.hasSpace(delivery.commandBytesMax())) {
            delivery.setDueTime(level, decision.nowMs() + Decision.RETRY_MS);
            return;
        }
        int queueNo = delivery.queueNo(level);
        long cursor = decision.state().delayCursors().next(level);
        DueMessages due = delivery.dueMessages();
        long next = due.deliver(decision, queueNo, cursor, DelayLevels.delayMs(level));
        if (next > cursor) {
            decision.append(new DelayCursorMoved(level, next));
        }
        if (next >= decision.nextOffset(queueNo)) {
            delivery.setDueTime(level, DelayedDelivery.NONE);
        } else if (due.nextDueMs() > decision.nowMs()) {
            delivery.setDueTime(level, due.nextDueMs());
        } else {
            delivery.setDueTime(level, next > cursor ? decision.nowMs() : decision.nowMs() + SOON_MS);
        }
    }

    @Override
    protected void onCommitted() {}

    /** Nothing to undo: the messages and the cursor are unchanged. */
    @Override
    protected void onRejected(ErrorCode reason, String detail) {}
}

package io.ternmq.shard.transaction;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.FairShare;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.record.HalfMessage;
import io.ternmq.shard.record.HalfPrepared;
import io.ternmq.shard.state.HeapBytes;

/** Registers an appended half message as a pending transaction. */
final class PrepareRule implements AppendRule {
    private final String producerGroup;
    private final long immunityMs;
    private final int pendingMax;

    PrepareRule(String producerGroup, long immunityMs, int pendingMax) {
        this.producerGroup = producerGroup;
        this.immunityMs = immunityMs;
        this.pendingMax = pendingMax;
    }

    @Override
    public boolean admits(Command command, Decision decision) {
        int count = decision.state().halfMessages().count();
        long ownCount = decision.state().halfMessages().count(producerGroup);
        decision.requireShare(HeapBytes.HALF_MESSAGE, producerGroup, ownCount * HeapBytes.HALF_MESSAGE);
        boolean hasRoom = count < pendingMax && !FairShare.isExceeded(ownCount, (long) pendingMax - count);
        if (!hasRoom) {
            decision.memory().limits().hit(LimitKind.PENDING_TRANSACTIONS, producerGroup);
            command.reject(
                    ErrorCode.BUSY,
                    "transactions: " + count + " pending, and the limit is " + pendingMax + "; this producer group has "
                            + ownCount + " and must leave room for others; commit or roll back some");
        }
        return hasRoom;
    }

    @Override
    public void appended(EncodedMessage message, Decision decision) {
        long position = message.position();
        decision.append(new HalfPrepared(new HalfMessage(
                position, message.queueOffset(), position, producerGroup, 0, decision.nowMs() + immunityMs)));
    }
}

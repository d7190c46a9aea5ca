package io.ternmq.shard.transaction;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.MemoryUse;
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
        decision.requireMemory(MemoryUse.TRANSACTIONS, HeapBytes.HALF_MESSAGE);
        int count = decision.state().halfMessages().count();
        if (count >= pendingMax) {
            decision.memory().limits().hit(LimitKind.PENDING_TRANSACTIONS, producerGroup);
            command.reject(
                    ErrorCode.BUSY,
                    "transactions: " + count + " pending, and the limit is " + pendingMax
                            + "; commit or roll back some");
        }
        return count < pendingMax;
    }

    @Override
    public void appended(EncodedMessage message, Decision decision) {
        long position = message.position();
        decision.append(new HalfPrepared(new HalfMessage(
                position, message.queueOffset(), position, producerGroup, 0, decision.nowMs() + immunityMs)));
    }
}

package io.ternmq.broker.transaction;

import io.ternmq.broker.command.AppendRule;
import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Decision;
import io.ternmq.broker.command.EncodedMessage;
import io.ternmq.broker.command.ErrorCode;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.record.HalfMessage;
import io.ternmq.broker.record.HalfPrepared;
import io.ternmq.broker.state.HeapBytes;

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
            command.reject(
                    ErrorCode.BUSY, "transactions: " + count + " pending (expected: fewer than " + pendingMax + ")");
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

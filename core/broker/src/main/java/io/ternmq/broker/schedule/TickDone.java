package io.ternmq.broker.schedule;

import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.record.SettingPut;

/**
 * Stores a schedule's progress atomically with the tick's message, as a compare-and-set, so that a repeated send is
 * rejected.
 *
 * @param key the progress setting
 * @param before its expected value
 * @param done its new value
 */
record TickDone(SettingKey key, String before, String done) implements AppendRule {
    /** The prefix of the rejection for a tick that is already done. */
    static final String REPEATED = "tick: done already";

    @Override
    public boolean admits(Command command, Decision decision) {
        boolean isDue = before.equals(decision.state().settings().get(key));
        if (!isDue) {
            command.reject(ErrorCode.ILLEGAL, REPEATED + " (expected: the next one)");
        }
        return isDue;
    }

    @Override
    public void appended(EncodedMessage message, Decision decision) {
        decision.append(new SettingPut(key, done));
    }
}

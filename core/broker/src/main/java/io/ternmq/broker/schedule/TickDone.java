package io.ternmq.broker.schedule;

import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.schedule.ScheduleProgress;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;

/**
 * Stores a schedule's progress atomically with the tick's message, as a compare-and-set, so that a repeated send is
 * rejected.
 *
 * @param key the progress row
 * @param before its expected value
 * @param done its new value
 */
record TickDone(StateKey<ScheduleProgress> key, ScheduleProgress before, ScheduleProgress done) implements AppendRule {
    /** The prefix of the rejection for a tick that is already done. */
    static final String REPEATED = "tick: done already";

    @Override
    public boolean admits(Command command, Decision decision) {
        boolean isDue = before.equals(decision.state().table().get(key));
        if (!isDue) {
            command.reject(ErrorCode.ILLEGAL, REPEATED + " (expected: the next one)");
        }
        return isDue;
    }

    @Override
    public void appended(EncodedMessage message, Decision decision) {
        decision.put(key, done);
    }
}

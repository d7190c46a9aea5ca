package io.ternmq.runtime.consume;

import io.ternmq.engine.Engine;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.MessageExpiry;
import java.time.Duration;

/**
 * The failures of a consumer that is assigned partitions. A message goes to the group's retry topic, unless later
 * messages would then pass it. Thread-safe.
 */
final class PartitionedFailures implements ReadFailurePolicy {

    private final ConsumerPlan plan;
    private final GroupMember member;
    private final FailureRules rules;
    private final FailureLog log;

    PartitionedFailures(Engine engine, ConsumerPlan plan, GroupMember member, FailureLog log) {
        this.plan = plan;
        this.member = member;
        this.rules = new FailureRules(engine, plan);
        this.log = log;
    }

    @Override
    public boolean mayGiveUp(StoredMessage message, Throwable failure) {
        return rules.mayGiveUp(message.attempt(), failure);
    }

    @Override
    public Verdict failed(StoredMessage message, Throwable failure, boolean isOrdered) {
        if (failure instanceof MessageExpiredException) {
            return new SendBack(() -> member.sendBack(message, Failures.NEVER, 0, MessageExpiry.FAILURE));
        }
        log.warn(failure, "Handler of group '{}' failed for message {}", plan.group(), message);
        Duration delay = Failures.delay(plan.retry(), message.attempt(), failure);
        String reason = FailureText.of(member.name(), failure);
        int attempts = plan.retry().attempts();
        if (!isOrdered || delay.equals(Failures.NEVER) || !rules.keepsOrder()) {
            return new SendBack(() -> member.sendBack(message, delay, attempts, reason));
        }
        return message.attempt() < rules.attempts()
                ? new RetryInPlace(delay)
                : new SendBack(() -> member.sendBack(message, Failures.NEVER, attempts, reason));
    }

    @Override
    public boolean isPaused() {
        return rules.isPaused();
    }
}

package io.ternmq.runtime.consume;

import io.ternmq.TernMQException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.NameEscaping;
import io.ternmq.engine.Engine;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.MessageExpiry;
import io.ternmq.protocol.receive.Ordering;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The failures of a consumer that is assigned partitions. A message goes to the group's retry topic, unless later
 * messages would then pass it. Thread-safe.
 */
final class PartitionedFailures implements ReadFailurePolicy {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionedFailures.class);

    private static final Duration RULES_LIFETIME = Duration.ofSeconds(1);

    /** What the engine applies to leases by itself. */
    private record GroupRules(boolean keepsOrder, long attempts, boolean isPaused) {
        static final GroupRules DEFAULT = new GroupRules(true, 17, false);
    }

    private final Engine engine;
    private final ConsumerPlan plan;
    private final GroupMember member;
    private @Nullable GroupRules rules;
    private long rulesNanos;
    private boolean hasWarned;

    PartitionedFailures(Engine engine, ConsumerPlan plan, GroupMember member) {
        this.engine = engine;
        this.plan = plan;
        this.member = member;
    }

    @Override
    public Verdict failed(StoredMessage message, Throwable failure, boolean isOrdered) {
        if (failure instanceof MessageExpiredException) {
            return new SendBack(() -> member.sendBack(message, Failures.NEVER, 0, MessageExpiry.FAILURE));
        }
        LOG.warn("Handler of group '{}' failed for message {}", plan.group(), message, failure);
        Duration delay = Failures.delay(plan.retry(), message.attempt(), failure);
        String reason = FailureText.of(member.name(), failure);
        int attempts = plan.retry().attempts();
        if (!isOrdered || delay.equals(Failures.NEVER) || !rules().keepsOrder()) {
            return new SendBack(() -> member.sendBack(message, delay, attempts, reason));
        }
        return message.attempt() < (attempts > 0 ? attempts : rules().attempts())
                ? new RetryInPlace(delay)
                : new SendBack(() -> member.sendBack(message, Failures.NEVER, attempts, reason));
    }

    @Override
    public boolean isPaused() {
        return rules().isPaused();
    }

    private synchronized GroupRules rules() {
        if (rules == null || engine.nanoTime() - rulesNanos > RULES_LIFETIME.toNanos()) {
            rules = lookUp(rules == null ? GroupRules.DEFAULT : rules);
            rulesNanos = engine.nanoTime();
        }
        return rules;
    }

    private GroupRules lookUp(GroupRules known) {
        try {
            GroupAdmin.Settings group = engine.serverAdmin().groups().settings(NameEscaping.escapeGroup(plan.group()));
            return new GroupRules(
                    plan.ordering().inGroup(group.attributes()) != Ordering.NONE,
                    group.retriesMax() + 1L,
                    !group.consumeEnabled());
        } catch (AdminException | TernMQException e) {
            if (!hasWarned) {
                hasWarned = true;
                LOG.warn(
                        "Cannot read the settings of group '{}'; assuming that it is not paused, and allows {} attempts: {}",
                        plan.group(),
                        known.attempts(),
                        e.toString());
            }
            return new GroupRules(known.keepsOrder(), known.attempts(), false);
        }
    }
}

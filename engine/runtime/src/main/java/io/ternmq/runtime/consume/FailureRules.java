package io.ternmq.runtime.consume;

import io.ternmq.RetryLaterException;
import io.ternmq.TernMQException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.NameEscaping;
import io.ternmq.engine.Engine;
import io.ternmq.engine.MemberOptions;
import io.ternmq.protocol.receive.Ordering;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The settings of a consumer's group that decide about a failed message. Its methods may block. Thread-safe. */
final class FailureRules {

    private static final Logger LOG = LoggerFactory.getLogger(FailureRules.class);
    private static final Duration LIFETIME = Duration.ofSeconds(1);

    /** @param isAssumed whether the group's settings have never been read */
    private record Rules(boolean keepsOrder, long attempts, boolean isPaused, boolean isAssumed) {
        static final Rules DEFAULT = new Rules(true, 17, false, true);
    }

    private final Engine engine;
    private final ConsumerPlan plan;
    private @Nullable Rules rules;
    private long rulesNanos;
    private boolean hasWarned;

    FailureRules(Engine engine, ConsumerPlan plan) {
        this.engine = engine;
        this.plan = plan;
    }

    boolean keepsOrder() {
        return rules().keepsOrder();
    }

    boolean isPaused() {
        return rules().isPaused();
    }

    /** Returns the consumer's limit, or else the group's. */
    long attempts() {
        return plan.retry().attempts() > 0 ? plan.retry().attempts() : rules().attempts();
    }

    /** Returns whether this failure may make a dead letter. Every failure may, while the group's limit is unknown. */
    boolean mayGiveUp(int attempt, Throwable failure) {
        if (Failures.delay(plan.retry(), attempt, failure).equals(Failures.NEVER)) {
            return true;
        }
        int own = plan.retry().attempts();
        if (attempt < own) {
            return false;
        }
        // A leased message whose handler asks for a retry gets the higher of the two limits.
        boolean groupDecides =
                own == 0 || (failure instanceof RetryLaterException && plan.mode() == MemberOptions.Mode.LEASED);
        if (!groupDecides) {
            return true;
        }
        Rules group = rules();
        return group.isAssumed() || attempt >= group.attempts();
    }

    /** Returns whether this failure is known to make a dead letter. */
    boolean isExhausted(int attempt, Throwable failure) {
        return mayGiveUp(attempt, failure) && !rules().isAssumed();
    }

    private synchronized Rules rules() {
        if (rules == null || engine.nanoTime() - rulesNanos > LIFETIME.toNanos()) {
            rules = lookUp(rules == null ? Rules.DEFAULT : rules);
            rulesNanos = engine.nanoTime();
        }
        return rules;
    }

    private Rules lookUp(Rules known) {
        try {
            GroupAdmin.Settings group = engine.serverAdmin().groups().settings(NameEscaping.escapeGroup(plan.group()));
            return new Rules(
                    plan.ordering().inGroup(group.attributes()) != Ordering.NONE,
                    group.retriesMax() + 1L,
                    !group.consumeEnabled(),
                    false);
        } catch (AdminException | TernMQException e) {
            if (!hasWarned) {
                hasWarned = true;
                LOG.warn(
                        "Cannot read the settings of group '{}'; assuming that it is not paused, and allows {} attempts: {}",
                        plan.group(),
                        known.attempts(),
                        e.toString());
            }
            return new Rules(known.keepsOrder(), known.attempts(), false, known.isAssumed());
        }
    }
}

package io.ternmq.jdbc.consume;

import io.ternmq.admin.common.FairPolicy;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.window.FairKeys;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The {@link FairKeys} that the owned partitions of a topic share. Guarded by the lock of the {@link GroupTopic}. */
final class FairTopic implements FairKeys.Listener {

    private final GroupTopic topic;
    private final GroupTopic.Context context;
    private Map<String, String> attributes = Map.of();
    private @Nullable FairKeys keys;
    private boolean isWakePending;

    FairTopic(GroupTopic topic, GroupTopic.Context context) {
        this.topic = topic;
        this.context = context;
    }

    boolean isFair() {
        return keys != null;
    }

    /**
     * Applies the group's settings and the time, and returns whether messages may be delivered. They may not while a
     * partition has leases that could count towards a limit, but whose keys are not loaded yet.
     */
    boolean refresh(Collection<OwnedPartition> owned, long nowMs) {
        FairKeys before = keys;
        Map<String, String> current = context.topics().current(topic.group()).attributes();
        if (!current.equals(attributes)) {
            FairPolicy policy = FairPolicy.of(current);
            if (policy == null || keys == null || !keys.setPolicy(policy)) {
                keys = policy == null ? null : new FairKeys(policy, this);
            }
        }
        attributes = current;
        topic.permits().follow(keys, nowMs);
        if (keys != null) {
            keys.advanceTo(nowMs);
        } else if (before == null) {
            return true;
        }
        boolean isCounted = true;
        for (OwnedPartition each : owned) {
            isCounted &= each.cursor.setFairKeys(keys, nowMs);
        }
        boolean mayDeliver = isCounted || keys == null || !keys.policy().hasLimits();
        owned.forEach(each -> each.cursor.allowOffers(mayDeliver));
        return mayDeliver;
    }

    /** Returns the partition whose next message has the turn, or null if none has a message. */
    static @Nullable OwnedPartition nextInTurn(List<OwnedPartition> partitions) {
        OwnedPartition next = null;
        UnackedMessage first = null;
        for (OwnedPartition each : partitions) {
            UnackedMessage candidate = each.isDelivering() ? each.cursor.nextDeliverable() : null;
            if (candidate != null && candidate.precedes(first)) {
                next = each;
                first = candidate;
            }
        }
        return next;
    }

    @Override
    public void onDeliverable() {
        if (!isWakePending) {
            isWakePending = true;
            context.time().later(Duration.ZERO, () -> {
                synchronized (topic) {
                    isWakePending = false;
                }
                topic.serve();
                topic.lanes().onChange(false);
            });
        }
    }

    @Override
    public void wakeAt(long timeMs) {
        context.time()
                .later(Duration.ofMillis(Math.max(0, timeMs - context.time().nowMs()) + 1), () -> {
                    // The estimate of the database's time can move back.
                    if (context.time().nowMs() < timeMs) {
                        wakeAt(timeMs);
                    } else {
                        topic.serve();
                    }
                });
    }

    @Override
    public void onTooManyKeys() {
        context.reading().limits().hit(LimitKind.GROUP_FAIR_KEYS, topic.group().name());
    }
}

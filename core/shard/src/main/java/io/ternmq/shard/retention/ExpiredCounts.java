package io.ternmq.shard.retention;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.admin.problem.RetentionRules;
import io.ternmq.admin.problem.RetentionRules.Loss;
import io.ternmq.log.index.Holes;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.state.StateWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Counts and reports the messages that a retention limit deleted before a group had consumed them. Shard thread only,
 * except {@link #snapshot} and {@link #recent}.
 */
public final class ExpiredCounts {
    private static final StateKey<RecentLosses> RECENT =
            StateType.of(StateKind.RETENTION_LOSSES, RecentLosses.class).key();

    /** The maximum number of (group, topic) pairs counted separately. Further pairs are counted under {@link #REST}. */
    private static final int PAIRS_MAX = 10_000;

    private static final Pair REST = new Pair("_rest", "_rest");

    private final QueueIndex queues;
    private final GroupHolds holds;
    private final Consumer<List<Loss>> listener;
    private final Map<Pair, Long> counts = new ConcurrentHashMap<>();

    /** A group and a topic that it consumes. */
    public record Pair(String group, String topic) {}

    /** Stored, so that a restart or a new leader does not end the problem. */
    public record RecentLosses(List<Loss> losses) {}

    /** Returns a queue's new first offset; 0 if it does not change. */
    interface NextFirst {
        long of(Topic topic, int queueId);
    }

    public ExpiredCounts(QueueIndex queues, GroupHolds holds, Consumer<List<Loss>> listener) {
        this.queues = queues;
        this.holds = holds;
        this.listener = listener;
    }

    /** Returns the counts since the shard was opened. Thread-safe. */
    public Map<Pair, Long> snapshot() {
        return Map.copyOf(counts);
    }

    /** Returns at least the losses of {@link RetentionRules#LOSS_SHOWN}. Thread-safe. */
    public static List<Loss> recent(StateTable table) {
        RecentLosses stored = table.get(RECENT);
        return stored == null ? List.of() : stored.losses;
    }

    /** @param trimmedBytes the size of the records that will delete the messages, whose space must remain */
    void count(Decision decision, NextFirst next, long trimmedBytes) {
        List<Loss> losses = new ArrayList<>();
        holds.forEach((group, name) -> {
            Topic topic = decision.state().topics().get(name);
            long lost = 0;
            for (int queueId = 0; topic != null && queueId < topic.queueCount(); queueId++) {
                long first = next.of(topic, queueId);
                long committed = first == 0 ? 0 : decision.progress().get(group, name, queueId);
                if (committed < first) {
                    int queueNo = topic.queueNo(queueId);
                    long unread = Holes.skip(queues, queueNo, Math.max(committed, queues.minOffset(queueNo)));
                    lost += Math.max(0, first - unread);
                }
            }
            if (lost > 0) {
                decision.discarded(DiscardReason.RETENTION, lost);
                Pair pair = new Pair(group, name);
                counts.merge(counts.size() < PAIRS_MAX || counts.containsKey(pair) ? pair : REST, lost, Long::sum);
                losses.add(new Loss(group, name, lost, decision.nowMs()));
            }
        });
        decision.state().topics().forEach(topic -> {
            int queueCount = Names.isDeadLetterTopic(topic.name()) ? topic.queueCount() : 0;
            for (int queueId = 0; queueId < queueCount; queueId++) {
                decision.discarded(
                        DiscardReason.DEAD_LETTER_RETENTION,
                        next.of(topic, queueId) - queues.minOffset(topic.queueNo(queueId)));
            }
        });
        if (!losses.isEmpty()) {
            listener.accept(List.copyOf(losses));
            store(decision, losses, trimmedBytes);
        }
    }

    private static void store(Decision decision, List<Loss> losses, long trimmedBytes) {
        if (decision.featureLevel().has(Feature.RETENTION_HOLDS)) {
            losses.addAll(recent(decision.state().table()));
            var write = new StateWrite(
                    decision.state(), RECENT, new RecentLosses(RetentionRules.recent(losses, decision.nowMs())));
            if (decision.hasSpace(trimmedBytes + write.storedBytes())) {
                decision.put(write);
            }
        }
    }
}

package io.ternmq.shard.retention;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.log.index.Holes;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the messages that retention deleted before a group had consumed them, since the shard was opened. Shard thread
 * only, except {@link #snapshot}.
 */
public final class ExpiredCounts {
    /** The maximum number of (group, topic) pairs counted separately. Further pairs are counted under {@link #REST}. */
    private static final int PAIRS_MAX = 10_000;

    private static final Pair REST = new Pair("_rest", "_rest");

    private final QueueIndex queues;
    private final Map<Pair, Long> counts = new ConcurrentHashMap<>();

    /** A group and a topic that it consumes. */
    public record Pair(String group, String topic) {}

    /** Returns a queue's new first offset; 0 if it does not change. */
    interface NextFirst {
        long of(Topic topic, int queueId);
    }

    public ExpiredCounts(QueueIndex queues) {
        this.queues = queues;
    }

    /** Thread-safe. */
    public Map<Pair, Long> snapshot() {
        return Map.copyOf(counts);
    }

    /** Counts the unconsumed messages that are lost if the segments before the position are deleted without copying. */
    public void beforeTrim(long position, Decision decision) {
        count(decision, (topic, queueId) -> {
            int queueNo = topic.queueNo(queueId);
            return topic.isCompacted() || queues.movedEnd(queueNo) > 0 ? 0 : queues.endBefore(queueNo, position);
        });
    }

    void count(Decision decision, NextFirst next) {
        decision.progress().forEach((group, name) -> {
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
    }
}

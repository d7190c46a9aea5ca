package io.ternmq.broker.admin;

import io.ternmq.log.ReadLimits;
import io.ternmq.log.TagFilter;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.shard.catalog.Deletion;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.DeletedTopics;
import io.ternmq.shard.delay.DelayLevels;
import io.ternmq.shard.retention.WaitingTopics;
import io.ternmq.shard.timer.TimerKey;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts the messages that wait with a delay level, by topic. Only their records name the topic, so each call reads
 * those that have arrived or were delivered since the last call. Admin threads only; thread-safe.
 */
final class DelayLevelCounts {
    /** Bounds the time of a call. The next call continues, so a larger backlog takes several calls to count. */
    private static final int READS_MAX = 500_000;

    private static final int STEP_COUNT = 1_024;
    private static final int STEP_BYTES = 1024 * 1024;

    private final ShardAccess shard;
    private final Map<Integer, Level> levels = new HashMap<>();
    private Map<StateKey<Long>, Long> deletions = Map.of();
    private long readsLeft;

    DelayLevelCounts(ShardAccess shard) {
        this.shard = shard;
    }

    /**
     * The messages of one topic.
     *
     * @param ends by queue number, the offset up to which each level was counted
     */
    record Count(long messages, Map<Integer, Long> ends) {
        /** Returns how many messages of any topic the count has not seen. Runs on the shard thread. */
        long unseen(Decision decision) {
            Topic waiting = decision.state().topics().get(Names.SCHEDULE_TOPIC);
            long unseen = 0;
            for (int level = 1; waiting != null && level <= DelayLevels.LEVEL_MAX; level++) {
                int queueNo = waiting.queueNo(DelayLevels.queueId(level));
                unseen += Math.max(0, decision.nextOffset(queueNo) - ends.getOrDefault(queueNo, 0L));
            }
            return unseen;
        }
    }

    synchronized Count of(String topic) {
        Map<String, Long> counts = new HashMap<>();
        addTo(counts);
        Map<Integer, Long> ends = new HashMap<>();
        levels.forEach((queueNo, level) -> ends.put(queueNo, level.end));
        return new Count(counts.getOrDefault(topic, 0L), ends);
    }

    synchronized void addTo(Map<String, Long> counts) {
        Topic waiting = shard.catalog().topic(Names.SCHEDULE_TOPIC);
        if (waiting == null) {
            return;
        }
        Map<StateKey<Long>, Long> current = shard.catalog().table().all(Deletion.TOPIC_POSITIONS);
        if (!current.equals(deletions)) {
            deletions = current;
            levels.clear();
        }

        long[] delivered = shard.query(state -> WaitingTopics.delivered(waiting, state));
        readsLeft = READS_MAX;
        for (int level = 1; level <= DelayLevels.LEVEL_MAX; level++) {
            int queueId = DelayLevels.queueId(level);
            Level counted = levels.computeIfAbsent(waiting.queueNo(queueId), Level::new);
            counted.advance(delivered[queueId]);
            counted.byTopic.forEach((topic, count) -> counts.merge(topic, count, Long::sum));
        }
    }

    /** The counts of one level's offsets from {@code begin} to {@code end}, exclusive. */
    private final class Level {
        private final int queueNo;
        private final Map<String, Long> byTopic = new HashMap<>();
        private long begin;
        private long end;

        Level(int queueNo) {
            this.queueNo = queueNo;
        }

        void advance(long next) {
            long first = begin;
            boolean isCheaperToRecount = next - first >= end - next;
            if (!isCheaperToRecount) {
                begin = count(first, next, -1);
            }
            // Retention may have deleted delivered messages before they were subtracted.
            if (isCheaperToRecount || first < shard.queues().minOffset(queueNo)) {
                byTopic.clear();
                begin = Math.max(next, shard.queues().minOffset(queueNo));
                end = begin;
            }
            end = count(end, shard.queues().maxOffset(queueNo), 1);
        }

        /** Returns the offset at which it has stopped. */
        private long count(long from, long to, long change) {
            DeletedTopics deleted = DeletedTopics.of(shard.catalog());
            var record = new MessageRecord();
            long at = from;
            while (at < to && readsLeft > 0) {
                int count = (int) Math.min(STEP_COUNT, to - at);
                long nextOffset = shard.reader()
                        .read(
                                queueNo,
                                at,
                                new ReadLimits(count, STEP_BYTES, count),
                                TagFilter.ALL,
                                (buffer, index, length, offset) -> {
                                    if (offset < to && !deleted.contains(record.wrap(buffer, index, length))) {
                                        byTopic.merge(
                                                TimerKey.of(record).topic(),
                                                change,
                                                (sum, more) -> sum + more == 0 ? null : sum + more);
                                    }
                                    return true;
                                },
                                shard.scratch())
                        .nextOffset();
                long next = Math.min(to, Math.max(at + 1, nextOffset));
                readsLeft -= next - at;
                at = next;
            }
            return at;
        }
    }
}

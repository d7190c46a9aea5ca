package io.ternmq.shard.retention;

import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.receive.RetryHold;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.record.ParkedLeaseState;
import io.ternmq.shard.state.ShardState;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds each queue's first message under a {@link RetryHold}. Shard thread only. */
final class RetriedOffsets {
    private static final long INTERVAL_MS = 10_000;

    private final CommitLog log;
    private final ShardState state;
    private final IndexEntries entry = new IndexEntries(1);
    private @Nullable ReadScratch scratch;
    private long nextMs;
    private long oldestMs = Long.MAX_VALUE;

    RetriedOffsets(CommitLog log, ShardState state) {
        this.log = log;
        this.state = state;
    }

    /** Returns the offsets by queue number. */
    Map<Integer, Long> find(long nowMs) {
        Map<Integer, Long> firsts = new HashMap<>();
        state.leases().forEach(queue -> {
            Topic topic = state.topics().get(queue.topic());
            if (topic == null || !topic.hasQueue(queue.queueId())) {
                return;
            }
            int queueNo = topic.queueNo(queue.queueId());
            long begin = log.queues().minOffset(queueNo);
            ParkedLeaseState.of(queue).open().stream()
                    .filter(message -> message.offset() >= begin
                            && RetryHold.applies(
                                    message.attempts(), message.isHeld(), Math.abs(message.visibleMs()), nowMs))
                    .findFirst()
                    .ifPresent(message -> firsts.merge(queueNo, message.offset(), Math::min));
        });
        return firsts;
    }

    /** Returns the store time of the oldest such message, or {@link Long#MAX_VALUE}, as of a few seconds ago. */
    long oldestMs(long nowMs) {
        if (nowMs >= nextMs) {
            nextMs = nowMs + INTERVAL_MS;
            oldestMs = Long.MAX_VALUE;
            // A position tells the age only of a message that retention has not moved.
            Map.Entry<Integer, Long> oldestUnmoved = null;
            for (Map.Entry<Integer, Long> first : find(nowMs).entrySet()) {
                if (mayBeMoved(first)) {
                    readTime(first);
                } else if (oldestUnmoved == null || position(first) < position(oldestUnmoved)) {
                    oldestUnmoved = first;
                }
            }
            if (oldestUnmoved != null) {
                readTime(oldestUnmoved);
            }
        }
        return oldestMs;
    }

    private boolean mayBeMoved(Map.Entry<Integer, Long> first) {
        return first.getValue() < log.queues().movedEnd(first.getKey());
    }

    private long position(Map.Entry<Integer, Long> first) {
        return log.queues().copy(first.getKey(), first.getValue(), 1, entry) > 0 ? entry.position(0) : Long.MAX_VALUE;
    }

    private void readTime(Map.Entry<Integer, Long> first) {
        scratch = scratch == null ? new ReadScratch() : scratch;
        log.reader()
                .read(
                        first.getKey(),
                        first.getValue(),
                        new ReadLimits(1, 1, 1),
                        TagFilter.ALL,
                        (buffer, index, length, offset) -> {
                            oldestMs = Math.min(
                                    oldestMs,
                                    new MessageRecord()
                                            .wrap(buffer, index, length)
                                            .storeTimestamp());
                            return true;
                        },
                        scratch);
    }
}

package io.ternmq.shard.retention.legacy;

import io.ternmq.log.CommitLog;
import io.ternmq.protocol.attribute.CompactionSettings;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.state.ShardState;
import java.util.stream.IntStream;

/**
 * Tells when a segment must be freed, however much of it is live, because it may hold removed values of a topic with
 * {@code max.compaction.lag.ms}. Deadlines go by the age of segments, so no restart postpones them. Shard thread only.
 */
final class LapErasure {
    /** Erasure copies all retained data, so it is slowed down to this mean rate. */
    private static final long COPIED_BYTES_PER_MS_MAX = 1_024;

    private static final long NEVER = Long.MAX_VALUE;

    private final CommitLog log;
    private final ShardState state;

    /** Such values may be stored before this position. */
    private long end;

    private long lagMs = NEVER;

    /** A new leader does not know what its predecessor has removed. */
    LapErasure(CommitLog log, ShardState state) {
        this.log = log;
        this.state = state;
        state.topics().forEach(topic -> {
            if (topic.isCompacted()
                    && IntStream.of(topic.queueNos()).anyMatch(queueNo -> log.nextOffset(queueNo) > 0)) {
                onRemoval(topic.name());
            }
        });
    }

    /** Call when compaction removes messages of a topic. */
    void onRemoval(String name) {
        Topic topic = state.topics().get(name);
        CompactionSettings settings = topic == null ? null : topic.compaction();
        if (settings != null && settings.maxLagMs() != NEVER) {
            lagMs = Math.min(log.startPosition() < end ? lagMs : NEVER, settings.maxLagMs());
            end = log.endPosition();
        }
    }

    /** Returns whether the oldest segment is due. */
    boolean isDue(long retainedBytes, long nowMs) {
        long ageMs = Math.max(lagMs, retainedBytes / COPIED_BYTES_PER_MS_MAX);
        return log.startPosition() < end && log.sealedPosition(1, Long.MAX_VALUE, nowMs - ageMs) > log.startPosition();
    }
}

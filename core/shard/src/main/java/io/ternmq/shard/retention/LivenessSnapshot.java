package io.ternmq.shard.retention;

import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.compaction.Liveness;
import io.ternmq.shard.state.ShardState;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongHashSet;

/** Copies what the shard's state says about live messages, for work on another thread. Shard thread only. */
final class LivenessSnapshot {
    private LivenessSnapshot() {}

    /**
     * Returns what must outlive its segment. MQTT's retained messages are copies that no purge or deletion reaches, so
     * the replaced ones do not wait for the retention time.
     */
    static Liveness forFreeing(ShardState state, Expiry.Totals totals) {
        Topic retained = state.topics().get(Names.MQTT_RETAINED_TOPIC);
        Liveness liveness = of(state, totals);
        return retained != null && state.isCompactedOnTrim(retained.queueNo(0))
                ? liveness.compacting(retained.queueNo(0))
                : liveness;
    }

    /** Counts the replaced retained messages as live, which needs no lookup of their keys. */
    static Liveness of(ShardState state, Expiry.Totals totals) {
        var firstOffsets = new Long2LongHashMap(0);
        WaitingTopics.forEachCursor(state, (queueNo, offset) -> {
            if (offset > 0) {
                firstOffsets.put(queueNo, offset);
            }
        });
        Topic timers = Objects.requireNonNull(state.topics().get(Names.TIMER_TOPIC));
        Map<Integer, LongPredicate> cancelled = new HashMap<>();
        state.timers().copyCancelled().forEach((slot, offsets) -> cancelled.put(timers.queueNo(slot), offsets));

        int halfQueueNo =
                Objects.requireNonNull(state.topics().get(Names.HALF_TOPIC)).queueNo(0);
        LongHashSet halfPositions = state.halfMessages().positions();
        int[] queueNos = IntStream.of(state.topics().liveQueues())
                .filter(queueNo -> queueNo != halfQueueNo)
                .sorted()
                .toArray();
        return new Liveness(
                queueNos,
                firstOffsets::get,
                totals.compactBefore(state),
                cancelled,
                halfQueueNo,
                halfPositions::contains,
                true);
    }
}

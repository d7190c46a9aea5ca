package io.ternmq.shard.state;

import io.ternmq.shard.record.GroupDeleted;
import io.ternmq.shard.record.HandOutMarked;
import io.ternmq.shard.record.LeaseRecord;
import io.ternmq.shard.record.LeasesChanged;
import io.ternmq.shard.record.LeasesForgotten;
import io.ternmq.shard.record.LeasesNoted;
import io.ternmq.shard.record.OffsetsDeleted;
import io.ternmq.shard.record.ParkedLeaseState;
import io.ternmq.shard.record.QueueLeaseState;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The persisted lease state, from which a restart resumes. The live leases are in {@code shard.lease}. Shard thread
 * only.
 */
public final class LeaseTable {
    private record Queue(String topic, int queueId) {}

    private static final class Row {
        private final InFlightMessageMap open = new InFlightMessageMap();
        private long nextOffset;
        private long markOffset;
        private long invisibleMs;

        /** Copies the offsets from the newer state, and adds or replaces the in-flight messages that it lists. */
        void add(QueueLeaseState later) {
            nextOffset = later.nextOffset();
            addDelivered(later);
        }

        /** Like {@link #add}, but keeps the next offset. */
        void addDelivered(QueueLeaseState later) {
            markOffset = later.markOffset();
            invisibleMs = later.invisibleMs();
            later.open().forEach(open::put);
        }

        boolean isEmpty() {
            return open.isEmpty() && markOffset <= nextOffset;
        }

        QueueLeaseState toState(String group, Queue queue) {
            return new QueueLeaseState(
                    group, queue.topic, queue.queueId, nextOffset, markOffset, invisibleMs, open.inOrder());
        }
    }

    private final List<Map<String, Map<Queue, Row>>> buckets = StateBuckets.maps();

    public void forEach(Consumer<QueueLeaseState> action) {
        buckets.forEach(groups -> forEach(groups, action));
    }

    private static void forEach(Map<String, Map<Queue, Row>> groups, Consumer<QueueLeaseState> action) {
        groups.forEach((group, queues) -> queues.forEach((queue, row) -> action.accept(row.toState(group, queue))));
    }

    public long inFlightCount() {
        long count = 0;
        for (Map<String, Map<Queue, Row>> groups : buckets) {
            for (Map<Queue, Row> queues : groups.values()) {
                for (Row row : queues.values()) {
                    count += row.open.messageCount();
                }
            }
        }
        return count;
    }

    /**
     * Returns the state of the queue with the most in-flight messages, or null if no queue has any. Ignores queues with
     * parked keys, whose stored entries are not all messages.
     */
    public @Nullable QueueLeaseState largest() {
        QueueLeaseState largest = null;
        int mostCount = 0;
        for (Map<String, Map<Queue, Row>> groups : buckets) {
            for (Map.Entry<String, Map<Queue, Row>> group : groups.entrySet()) {
                for (Map.Entry<Queue, Row> queue : group.getValue().entrySet()) {
                    if (queue.getValue().open.size() > mostCount
                            && !queue.getValue().open.contains(ParkedLeaseState.HEADER_OFFSET)) {
                        mostCount = queue.getValue().open.size();
                        largest = queue.getValue().toState(group.getKey(), queue.getKey());
                    }
                }
            }
        }
        return largest;
    }

    public boolean contains(String group, String topic, int queueId) {
        return ofGroup(group).containsKey(new Queue(topic, queueId));
    }

    /** Returns the persisted first undelivered offset, or -1 if the queue has no persisted state. */
    public long nextOffset(String group, String topic, int queueId) {
        Row row = ofGroup(group).get(new Queue(topic, queueId));
        return row == null ? -1 : row.nextOffset;
    }

    void apply(LeaseRecord record) {
        if (record instanceof LeasesNoted snapshot) {
            remove(snapshot.group(), queue(snapshot.standing()));
            change(snapshot.standing(), row -> row.add(snapshot.standing()));
        } else if (record instanceof LeasesChanged changed) {
            change(changed.standing(), row -> {
                row.add(changed.standing());
                changed.closed().forEach(row.open::remove);
            });
        } else if (record instanceof HandOutMarked mark) {
            boolean isKnown = ofGroup(mark.group()).containsKey(queue(mark.handedOut()));
            change(mark.handedOut(), row -> {
                if (isKnown) {
                    row.addDelivered(mark.handedOut());
                } else {
                    row.add(mark.handedOut());
                }
            });
        } else if (record instanceof LeasesForgotten forgotten) {
            remove(forgotten.group(), new Queue(forgotten.topic(), forgotten.queueId()));
        }
    }

    void apply(GroupDeleted deleted) {
        buckets.get(StateBuckets.of(deleted.group())).remove(deleted.group());
    }

    void apply(OffsetsDeleted deleted) {
        if (deleted.topic().isEmpty()) {
            buckets.get(StateBuckets.of(deleted.group())).remove(deleted.group());
        } else {
            ofGroup(deleted.group()).keySet().removeIf(queue -> queue.topic.equals(deleted.topic()));
        }
    }

    void removeTopic(int bucket, String topic) {
        Map<String, Map<Queue, Row>> groups = buckets.get(bucket);
        groups.values().forEach(queues -> queues.keySet().removeIf(queue -> queue.topic.equals(topic)));
        groups.values().removeIf(Map::isEmpty);
    }

    void write(int bucket, RecordOutput out) {
        Map<String, Map<Queue, Row>> groups = buckets.get(bucket);
        out.intValue(groups.values().stream().mapToInt(Map::size).sum());
        forEach(groups, state -> new LeasesNoted(state).encode(out));
    }

    void restore(RecordInput in) {
        int count = in.count(1);
        for (int i = 0; i < count; i++) {
            apply(LeasesNoted.decode(in));
        }
    }

    private void change(QueueLeaseState of, Consumer<Row> change) {
        Row row = buckets.get(StateBuckets.of(of.group()))
                .computeIfAbsent(of.group(), group -> new HashMap<>())
                .computeIfAbsent(queue(of), queue -> new Row());
        change.accept(row);
        if (row.isEmpty()) {
            remove(of.group(), queue(of));
        }
    }

    private static Queue queue(QueueLeaseState state) {
        return new Queue(state.topic(), state.queueId());
    }

    private void remove(String group, Queue queue) {
        Map<Queue, Row> queues = ofGroup(group);
        if (queues.remove(queue) != null && queues.isEmpty()) {
            buckets.get(StateBuckets.of(group)).remove(group);
        }
    }

    private Map<Queue, Row> ofGroup(String group) {
        return buckets.get(StateBuckets.of(group)).getOrDefault(group, new HashMap<>());
    }
}

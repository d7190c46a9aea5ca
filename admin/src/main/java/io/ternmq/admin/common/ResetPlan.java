package io.ternmq.admin.common;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.NumberedOffset;
import io.ternmq.admin.OffsetAdmin.Edge;
import io.ternmq.admin.OffsetAdmin.PartitionReset;
import io.ternmq.admin.OffsetAdmin.Reset;
import io.ternmq.admin.OffsetAdmin.Target;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The rules of an offset reset: where a group moves in each partition, and what that repeats or skips.
 *
 * @param offsets the offsets to store, by partition; a partition that stays unchanged has none
 */
public record ResetPlan(Reset preview, Map<Integer, Long> offsets) {
    /**
     * A group's progress in a partition.
     *
     * @param begin the first retained offset
     * @param end the offset that the next message will get
     * @param committed null if the group has never consumed the partition
     * @param next every message before this offset is acknowledged, except the unacknowledged ones
     * @param broker the shard; null if there is only one
     */
    public record Position(
            int partition,
            long begin,
            long end,
            @Nullable Long committed,
            long next,
            List<Long> unacknowledged,
            @Nullable String broker,
            @Nullable Integer partitionNumber) {

        /** For a queue with one shard. */
        public Position(
                int partition,
                long begin,
                long end,
                @Nullable Long committed,
                long next,
                List<Long> unacknowledged,
                @Nullable String broker) {
            this(partition, begin, end, committed, next, unacknowledged, broker, partition);
        }

        private long acknowledgedFrom(long offset) {
            return Math.max(0, next - offset) - unacknowledgedIn(offset, next);
        }

        private long waitingBefore(long offset) {
            return Math.max(0, offset - Math.max(next, begin)) + unacknowledgedIn(begin, offset);
        }

        private long unacknowledgedIn(long from, long to) {
            return unacknowledged.stream()
                    .filter(offset -> offset >= from && offset < to)
                    .count();
        }
    }

    /**
     * @param maySkip if false, a partition whose committed offset would move forward stays unchanged
     * @param offsetsAt returns the first offset that was stored at or after a time, by partition
     * @throws AdminException if the target's offset is outside its partition
     */
    public static ResetPlan of(
            String group,
            Target target,
            boolean maySkip,
            List<Position> positions,
            Function<Instant, Map<Integer, Long>> offsetsAt) {
        Map<Integer, Long> atTime = target.time() == null ? Map.of() : offsetsAt.apply(target.time());
        List<PartitionReset> partitions = new ArrayList<>();
        Map<Integer, Long> offsets = new LinkedHashMap<>();
        long again = 0;
        long skipped = 0;
        Map<Integer, Long> named = named(target, positions);
        for (Position position : positions) {
            Long from = position.committed;
            Long wanted = position.partitionNumber == null ? null : named.get(position.partitionNumber);
            if (wanted == null && target.offsets() != null) {
                continue;
            }
            long to = atTime.getOrDefault(
                    position.partition, offset(position, target, wanted == null ? target.offset() : wanted));
            if (!maySkip && from != null && from < to) {
                to = from;
            } else {
                again += position.acknowledgedFrom(to);
                skipped += position.waitingBefore(to);
                offsets.put(position.partition, to);
            }
            long undo = from == null ? position.begin : Math.max(position.begin, Math.min(from, position.end));
            partitions.add(
                    new PartitionReset(position.partition, from, to, position.broker, position.partitionNumber, undo));
        }
        return new ResetPlan(new Reset(group, target.topic(), again, skipped, false, partitions), offsets);
    }

    /** One of several shards cannot tell which partitions the others have. */
    private static Map<Integer, Long> named(Target target, List<Position> positions) {
        List<NumberedOffset> offsets = Objects.requireNonNullElse(target.offsets(), List.of());
        if (positions.stream().allMatch(position -> position.broker == null)) {
            NumberedOffset.requireKnown(
                    offsets, positions.stream().map(Position::partitionNumber).collect(Collectors.toSet()));
        }
        return NumberedOffset.byPartition(offsets);
    }

    private static long offset(Position position, Target target, @Nullable Long offset) {
        if (offset == null) {
            return target.edge() == Edge.EARLIEST ? position.begin : position.end;
        }
        if (offset < position.begin || offset > position.end) {
            throw AdminException.invalid("offset: " + offset + " (expected: " + position.begin + ".." + position.end
                    + (target.offsets() == null ? "" : " in partition " + position.partitionNumber) + ")");
        }
        return offset;
    }

    /** Returns the result to report once the offsets are stored. */
    public Reset done() {
        return new Reset(
                preview.group(), preview.topic(), preview.again(), preview.skipped(), true, preview.partitions());
    }
}

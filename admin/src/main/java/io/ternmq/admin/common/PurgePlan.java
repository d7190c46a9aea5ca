package io.ternmq.admin.common;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Name;
import io.ternmq.admin.NumberedOffset;
import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a purge of a topic would delete. {@link #apply} deletes no more than that.
 *
 * @param partitions those that have messages
 */
public record PurgePlan(@Name String topic, long messages, List<Range> partitions) {
    /** @param endOffset the first offset that stays */
    public record Range(int partitionNumber, long firstOffset, long endOffset) {}

    /** Plans to delete all messages that the topic has now. */
    public static PurgePlan of(AdminAreas admin, String topic) {
        return of(admin, topic, null);
    }

    /** @param ends limits the plan to the messages before these offsets; null for no limit */
    public static PurgePlan of(AdminAreas admin, String topic, @Nullable List<NumberedOffset> ends) {
        List<PartitionView> all = Page.all(page -> admin.topics().partitions(topic, page));
        Plans.requireComplete(admin);
        List<NumberedOffset> given = Objects.requireNonNullElse(ends, List.of());
        NumberedOffset.requireKnown(
                given, all.stream().map(NumberedPartition::numberOf).collect(Collectors.toSet()));
        Map<Integer, Long> limits = NumberedOffset.byPartition(given);
        List<Range> ranges = new ArrayList<>();
        for (PartitionView view : all) {
            int number = NumberedPartition.numberOf(view);
            long end = ends == null ? view.endOffset() : Math.min(view.endOffset(), limits.getOrDefault(number, 0L));
            if (number != NumberedPartition.UNKNOWN && end > view.firstOffset()) {
                ranges.add(new Range(number, view.firstOffset(), end));
            }
        }
        ranges.sort(Comparator.comparingInt(Range::partitionNumber));
        long offsets = ranges.stream()
                .mapToLong(range -> range.endOffset - range.firstOffset)
                .sum();
        long gaps = AdminException.ifSupported(() -> admin.topics().countGaps(topic, endsOf(ranges)))
                .orElse(0L);
        return new PurgePlan(topic, Math.max(0, offsets - gaps), ranges);
    }

    public List<NumberedOffset> ends() {
        return endsOf(partitions);
    }

    private static List<NumberedOffset> endsOf(List<Range> ranges) {
        return ranges.stream()
                .map(range -> new NumberedOffset(range.partitionNumber, range.endOffset))
                .toList();
    }

    /** Returns the number of deleted messages. */
    public long apply(AdminAreas admin) {
        return admin.topics().purgeWithin(topic, ends());
    }
}

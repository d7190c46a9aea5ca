package io.ternmq.jdbc.topic;

import io.ternmq.Partition;
import java.util.ArrayList;
import java.util.List;

/**
 * An immutable snapshot of a partition's metadata. The spans change a few times a week, whenever the partition rolls
 * over to the next log table.
 *
 * @param id its database id; never reused
 * @param partition its API identity
 * @param spans one entry for each log table that holds messages of the partition, oldest first; at least one
 */
public record JdbcPartition(int id, Partition partition, List<Span> spans) {

    public JdbcPartition {
        spans = List.copyOf(spans);
    }

    /**
     * Creates a partition from its database row.
     *
     * @param log the number of the current log
     * @param first the partition's first offset in the current log
     * @param earlier the partition's first offset in each older log, as space-separated {@code logNumber:offset} pairs
     */
    public static JdbcPartition of(int id, Partition partition, long log, long first, String earlier) {
        List<Span> spans = new ArrayList<>();
        for (String each : earlier.split(" ", -1)) {
            int colon = each.indexOf(':');
            if (colon > 0) {
                spans.add(
                        new Span(Long.parseLong(each.substring(0, colon)), Long.parseLong(each.substring(colon + 1))));
            }
        }
        spans.add(new Span(log, first));
        return new JdbcPartition(id, partition, spans);
    }

    /** Returns the number of the log that receives new messages. */
    public long log() {
        return last().log();
    }

    /** Returns the first retained offset. */
    public long begin() {
        return spans.get(0).begin();
    }

    public Span last() {
        return spans.get(spans.size() - 1);
    }

    /** Returns the span that contains an offset. Returns the first span if the offset lies before all spans. */
    public Span spanOf(long position) {
        for (int i = spans.size() - 1; i > 0; i--) {
            if (spans.get(i).begin() <= position) {
                return spans.get(i);
            }
        }
        return spans.get(0);
    }

    /** Returns the first offset of the following span; {@link Long#MAX_VALUE} for the last span. */
    public long endOf(Span span) {
        int next = spans.indexOf(span) + 1;
        return next < spans.size() ? spans.get(next).begin() : Long.MAX_VALUE;
    }
}

package io.ternmq.node.quota;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * How many bytes one user has in one topic. Records do not name their sender, so this remembers between which offsets
 * the user sent how much, and frees those bytes as the topic's start passes them. An offset here is the sum over all
 * partitions, and bytes are taken to be spread evenly within a span.
 *
 * @param spans oldest first
 */
record StoredShare(List<SentSpan> spans) {
    static final StoredShare EMPTY = new StoredShare(List.of());
    static final int SPANS_MAX = 16;

    /** The bytes that were sent between two offsets, of which the first is the lower. */
    record SentSpan(long from, long to, long bytes) {
        long bytesWithin(long begin, long end) {
            long overlap = Math.min(to, end) - Math.max(from, begin);
            return overlap <= 0 ? 0 : Math.round((double) bytes * overlap / (to - from));
        }
    }

    /** Returns the bytes that the topic retains between these offsets. */
    long bytesWithin(long begin, long end) {
        return spans.stream().mapToLong(span -> span.bytesWithin(begin, end)).sum();
    }

    /** Drops the spans before the topic's start, and those beyond its end, which are from before a restore. */
    StoredShare trimmed(long begin, long end) {
        return new StoredShare(spans.stream()
                .filter(span -> span.to > begin && span.from < end)
                .toList());
    }

    /** Adds a span. If there are too many, joins the two neighbours that are narrowest together. */
    StoredShare plus(SentSpan added) {
        List<SentSpan> all = new ArrayList<>(spans);
        all.add(added);
        if (all.size() > SPANS_MAX) {
            int first = IntStream.range(0, SPANS_MAX)
                    .boxed()
                    .min(Comparator.comparingLong(i -> all.get(i + 1).to - all.get(i).from))
                    .orElseThrow();
            SentSpan older = all.get(first);
            SentSpan newer = all.remove(first + 1);
            all.set(
                    first,
                    new SentSpan(
                            Math.min(older.from, newer.from), Math.max(older.to, newer.to), older.bytes + newer.bytes));
        }
        return new StoredShare(all);
    }
}

package io.ternmq.admin.common;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.Page;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of messages from several partitions, in the order of their store times. Not thread-safe.
 *
 * @param <T> the engine's form of a message
 */
public final class MergedScan<T> {
    private final List<? extends Source<T>> sources;
    private final Comparator<T> order;

    /** One partition, read in the direction of the query. All sources of a scan share a budget for what they read. */
    public interface Source<T> {
        /** Returns the partition's id in a {@link ScanCursor}. */
        int id();

        /** Returns the next message without consuming it; null at the end or if the budget is spent. */
        @Nullable
        T peek();

        boolean isFinished();

        /** Returns whether the message passes the query's filter. A source may also skip other messages by itself. */
        boolean matches(T peeked);

        /** Adds the message to the size of a page, and returns whether it fits. */
        boolean addTo(PageSize size, T peeked);

        /** Consumes the message, and returns it as it belongs in a page. */
        T take(T peeked);

        /** Returns the offset at which a later scan continues. */
        long position();

        /** Returns the number of offsets from the position to the end of the scan. */
        long remaining();
    }

    private record Head<T>(T message, int source) {}

    public MergedScan(List<? extends Source<T>> sources, Comparator<T> oldestFirst, boolean newestFirst) {
        this.sources = sources;
        this.order = newestFirst ? oldestFirst.reversed() : oldestFirst;
    }

    /** @throws AdminException if a topic has too many partitions for one scan */
    public static void checkPartitions(int count, int countMax) {
        if (count > countMax) {
            throw AdminException.invalid("partition: none (expected: one, since the topic has " + count
                    + " and at most " + countMax + " can be browsed together)");
        }
    }

    /** Returns the page. Its cursor is null at the end. */
    public Page<T> page(int limit) {
        List<T> found = take(limit);
        return isFinished()
                ? new Page<>(found, null)
                : new Page<>(
                        found,
                        cursor(),
                        sources.stream().mapToLong(Source::remaining).sum());
    }

    public boolean isFinished() {
        return sources.stream().allMatch(Source::isFinished);
    }

    /** Returns up to {@code limit} matching messages; fewer if they are large or the budget is spent. */
    public List<T> take(int limit) {
        Queue<Head<T>> heads = new PriorityQueue<>(
                Comparator.<Head<T>, T>comparing(Head::message, order).thenComparingInt(Head::source));
        // If one source cannot show its next message, it is unknown which message comes next.
        boolean isKnown = true;
        for (int i = 0; i < sources.size() && isKnown; i++) {
            isKnown = advance(i, heads);
        }
        List<T> taken = new ArrayList<>();
        PageSize size = new PageSize();
        while (isKnown && !heads.isEmpty() && taken.size() < limit) {
            Head<T> head = heads.remove();
            Source<T> source = sources.get(head.source);
            boolean matches = source.matches(head.message);
            if (matches && !source.addTo(size, head.message)) {
                break;
            }
            T message = source.take(head.message);
            if (matches) {
                taken.add(message);
            }
            isKnown = advance(head.source, heads);
        }
        return taken;
    }

    private boolean advance(int index, Queue<Head<T>> heads) {
        T next = sources.get(index).peek();
        return next == null ? sources.get(index).isFinished() : heads.add(new Head<>(next, index));
    }

    public String cursor() {
        return new ScanCursor(sources.stream().collect(Collectors.toMap(Source::id, Source::position))).text();
    }
}

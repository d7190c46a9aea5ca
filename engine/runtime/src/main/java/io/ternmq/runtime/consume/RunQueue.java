package io.ternmq.runtime.consume;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue to which items are added in lists. Items are removed one by one, so that a slow item delays no other.
 * Each removal costs one atomic increment. Thread-safe.
 */
final class RunQueue<P> {
    private final Queue<ItemRun<P>> runs = new ConcurrentLinkedQueue<>();

    private static final class ItemRun<P> {
        private final List<P> items;
        private final AtomicInteger next = new AtomicInteger();

        ItemRun(List<P> items) {
            this.items = items;
        }

        int remaining() {
            return Math.max(0, items.size() - next.get());
        }
    }

    /** @param items with fast random access; must not be modified afterwards */
    void add(List<P> items) {
        runs.add(new ItemRun<>(items));
    }

    /** Removes and returns the first item, or returns null if there is none. */
    @Nullable
    P poll() {
        for (ItemRun<P> run = runs.peek(); run != null; run = runs.peek()) {
            int index = run.next.getAndIncrement();
            if (index < run.items.size()) {
                return run.items.get(index);
            }
            runs.remove(run);
        }
        return null;
    }

    boolean isEmpty() {
        return !hasAtLeast(1);
    }

    boolean hasSeveral() {
        return hasAtLeast(2);
    }

    private boolean hasAtLeast(int wanted) {
        int count = 0;
        for (ItemRun<P> run : runs) {
            count += run.remaining();
            if (count >= wanted) {
                return true;
            }
        }
        return false;
    }
}

package io.ternmq.protocol.partition;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The points at which a topic's partition count changed, and its ordering keys therefore moved. An {@link OrderGate}
 * keeps the messages behind a fence from overtaking those before it.
 *
 * @param all oldest first
 */
public record Fences(List<Fence> all) {
    public static final Fences NONE = new Fences(List.of());

    /** A change that would need more fences is rejected. */
    public static final int COUNT_MAX = 128;

    /**
     * One change of the partition count.
     *
     * @param epoch counts the topic's changes from 1; the same change has the same epoch in every shard
     * @param ends the end offset of each queue at the change
     */
    public record Fence(int epoch, List<Long> ends) {
        public Fence {
            ends = List.copyOf(ends);
        }

        /** Returns the offset of the queue's first message behind the fence. */
        public long end(int queue) {
            return queue < ends.size() ? ends.get(queue) : 0;
        }

        private boolean hasMessagesUpTo(Fence next, IntToLongFunction firstOffsets) {
            return IntStream.range(0, next.ends.size())
                    .anyMatch(queue -> Math.max(end(queue), firstOffsets.applyAsLong(queue)) < next.end(queue));
        }
    }

    public Fences {
        all = List.copyOf(all);
    }

    /** Parses the result of {@link #toString}; null stands for no fences. */
    public static Fences parse(@Nullable String text) {
        if (text == null || text.isEmpty()) {
            return NONE;
        }
        List<Fence> all = new ArrayList<>();
        for (String fence : text.split(" ", -1)) {
            String ends = fence.substring(fence.indexOf(':') + 1);
            all.add(
                    0,
                    new Fence(
                            epoch(fence),
                            Stream.of(ends.split(",", -1)).map(Long::valueOf).toList()));
        }
        return new Fences(all);
    }

    /** Returns the {@link #epoch()} of the stored form, without parsing all of it. */
    public static int epoch(@Nullable String text) {
        return text == null || text.isEmpty() ? 0 : Integer.parseInt(text, 0, text.indexOf(':'), 10);
    }

    /** Returns the epoch of the latest fence, or 0. */
    public int epoch() {
        return all.isEmpty() ? 0 : all.get(all.size() - 1).epoch;
    }

    /**
     * Appends a fence, which replaces those of the same or a later epoch. An earlier fence is dropped only if no message
     * is left between it and the next one, which then has the same effect.
     *
     * @param firstOffsets the first retained offset of each queue
     */
    public Fences with(Fence added, IntToLongFunction firstOffsets) {
        List<Fence> kept = new ArrayList<>(List.of(added));
        for (int i = all.size() - 1; i >= 0; i--) {
            Fence fence = all.get(i);
            if (fence.epoch < added.epoch && fence.hasMessagesUpTo(kept.get(0), firstOffsets)) {
                kept.add(0, fence);
            }
        }
        return new Fences(kept);
    }

    /** Returns why the change that has added the latest fence must be rejected, or null. */
    public @Nullable String problem() {
        return all.size() <= COUNT_MAX
                ? null
                : "partitions: changed " + all.size() + " times among the topic's stored messages (expected: at most "
                        + COUNT_MAX + ", to keep each key's order; wait for retention, or purge the topic)";
    }

    /** Returns the fence that ends the messages of all earlier epochs; null if that change has not happened here. */
    public @Nullable Fence since(int epoch) {
        return all.stream().filter(fence -> fence.epoch >= epoch).findFirst().orElse(null);
    }

    /** Returns the stored form, latest fence first, such as {@code 2:70,41,9 1:30,28}. */
    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(" ");
        for (int i = all.size() - 1; i >= 0; i--) {
            Fence fence = all.get(i);
            text.add(
                    fence.epoch + ":" + fence.ends.stream().map(String::valueOf).collect(Collectors.joining(",")));
        }
        return text.toString();
    }
}

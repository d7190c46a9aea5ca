package io.ternmq.protocol.partition;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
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

    /** Beyond this number, the oldest fence is forgotten. */
    public static final int COUNT_MAX = 8;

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

        private boolean hasEndsOf(Fence other) {
            return IntStream.range(0, Math.max(ends.size(), other.ends.size()))
                    .allMatch(queue -> end(queue) == other.end(queue));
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

    /** Appends a fence. It replaces those of the same or a later epoch, and those with no message behind them. */
    public Fences with(Fence added) {
        List<Fence> kept = new ArrayList<>(all);
        kept.removeIf(fence -> fence.epoch >= added.epoch || fence.hasEndsOf(added));
        kept.add(added);
        return new Fences(kept.subList(Math.max(0, kept.size() - COUNT_MAX), kept.size()));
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

package io.ternmq.kafka.admin;

import io.ternmq.admin.NameEscaping;
import io.ternmq.node.messaging.TopicPartitions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that a request asks about.
 *
 * @param byTopic by the stored name; null for all partitions
 */
record PartitionSelection(@Nullable Map<String, Set<Integer>> byTopic) {

    static <T> PartitionSelection of(
            @Nullable List<T> wanted, Function<T, String> name, Function<T, List<Integer>> partitions) {
        if (wanted == null) {
            return new PartitionSelection(null);
        }
        Map<String, Set<Integer>> all = new HashMap<>();
        wanted.forEach(topic -> all.computeIfAbsent(NameEscaping.escape(name.apply(topic)), absent -> new HashSet<>())
                .addAll(partitions.apply(topic)));
        return new PartitionSelection(all);
    }

    /** Returns null for all topics. */
    @Nullable
    Set<String> topics() {
        return byTopic == null ? null : byTopic.keySet();
    }

    IntStream in(TopicPartitions topic) {
        return byTopic == null
                ? IntStream.range(0, topic.count())
                : byTopic.getOrDefault(topic.name(), Set.of()).stream()
                        .mapToInt(Integer::intValue)
                        .filter(topic::has)
                        .sorted();
    }
}

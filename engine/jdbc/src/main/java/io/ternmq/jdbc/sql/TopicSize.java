package io.ternmq.jdbc.sql;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The partition count with which an ordering key was mapped to a partition. A write that carries it stores nothing if
 * the topic has another count by then.
 *
 * @param topic the topic's id
 */
public record TopicSize(int topic, int partitions) {

    static <T> List<TopicSize> distinct(List<T> messages, Function<T, @Nullable TopicSize> size) {
        return messages.stream().map(size).filter(Objects::nonNull).distinct().toList();
    }
}

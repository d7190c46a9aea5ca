package io.ternmq.shard.legacy;

import io.ternmq.protocol.legacy.LegacyText;
import io.ternmq.protocol.legacy.LegacyWords;
import java.util.List;
import java.util.function.Function;

/** A list of records, each on a line of {@link LegacyWords}. */
public record LegacyLines<V, E>(Class<E> lineType, Function<List<E>, V> ofLines) implements LegacyText<V> {

    @Override
    public V parse(List<String> names, String text) {
        return ofLines.apply(text.lines()
                .map(line -> new LegacyWords<>(lineType).parse(names, line))
                .toList());
    }
}

package io.ternmq.protocol.legacy;

import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A number, a boolean or a string, or a public record of them, joined by spaces. Only the last may contain spaces. */
public record LegacyWords<V>(Class<V> type) implements TextForm<V> {
    @Override
    public String format(V value) {
        if (!type.isRecord()) {
            return value.toString();
        }
        var words = new StringJoiner(" ");
        try {
            for (RecordComponent component : type.getRecordComponents()) {
                words.add(String.valueOf(component.getAccessor().invoke(value)));
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(type + " (expected: a public record)", e);
        }
        return words.toString();
    }

    @Override
    public V parse(List<String> names, String text) {
        if (!type.isRecord()) {
            return type.cast(word(type, text));
        }
        Class<?>[] types = Stream.of(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        String[] words = text.split(" ", types.length);
        try {
            return type.getConstructor(types)
                    .newInstance(IntStream.range(0, words.length)
                            .mapToObj(i -> word(types[i], words[i]))
                            .toArray());
        } catch (ReflectiveOperationException | IllegalArgumentException e) {
            throw new IllegalArgumentException("state: '" + text + "' (expected: a " + type.getSimpleName() + ")", e);
        }
    }

    private static Object word(Class<?> type, String text) {
        if (type == long.class || type == Long.class) {
            return Long.valueOf(text);
        } else if (type == int.class || type == Integer.class) {
            return Integer.valueOf(text);
        }
        return type == boolean.class || type == Boolean.class ? Boolean.valueOf(text) : text;
    }
}

package io.ternmq.checker.client;

import io.ternmq.checker.history.Field;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Collects the fields that a client shows of a message. Not thread-safe. */
final class ReceivedFields {
    private final Map<Field, String> fields = new EnumMap<>(Field.class);

    /** @param properties returns a property's value, or null */
    ReceivedFields(UnaryOperator<String> properties) {
        Field.PROPERTIES.forEach(field -> with(field, properties.apply(field.property())));
    }

    /** @param value null if the message lacks the field */
    ReceivedFields with(Field field, Object value) {
        fields.put(field, Objects.toString(value, ""));
        return this;
    }

    ReceivedFields keys(Collection<String> keys) {
        return with(Field.KEY, keys.stream().findFirst().orElse(null))
                .with(Field.SECOND_KEY, keys.stream().skip(1).collect(Collectors.joining(" ")));
    }

    Map<Field, String> build() {
        return fields;
    }
}

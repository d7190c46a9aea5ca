package io.ternmq.cli.operator;

import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.text.Quantity;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses and formats the field values of alerts, rules, channels and silences in the same notation as the REST API.
 */
final class AlertText {
    private static final Quantity TIME =
            Quantity.shortTime(0, Duration.ofDays(3_650).toMillis());

    private AlertText() {}

    /** Returns a record's non-null components, keyed by field name. */
    static Map<String, Object> fields(Record record) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            Object value = value(record, component);
            if (value instanceof Long ms && component.getName().endsWith("Ms")) {
                fields.put(
                        component.getName().equals("forMs") ? "lasting" : "repeat", ms == 0 ? "0s" : TIME.format(ms));
            } else if (value != null) {
                fields.put(component.getName(), value instanceof Enum<?> constant ? Amounts.name(constant) : value);
            }
        }
        return fields;
    }

    private static @Nullable Object value(Record record, RecordComponent component) {
        try {
            return component.getAccessor().invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + component, e);
        }
    }

    /** Parses a duration such as 5m or PT1H30M. */
    static Duration duration(String option, String text) {
        return Amounts.duration(option, text, TIME);
    }
}

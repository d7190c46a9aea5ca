package io.ternmq.cli.terminal;

import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** Builds the JSON objects that commands print. The results are mutable and keep the order of their fields. */
public final class Fields {

    private Fields() {}

    /** Takes alternating names and values. */
    public static Map<String, Object> of(Object... pairs) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            fields.put((String) pairs[i], pairs[i + 1]);
        }
        return fields;
    }

    /** Returns the components of a public record, with an empty string for null. */
    public static Map<String, Object> ofRecord(Record record) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            try {
                fields.put(
                        component.getName(),
                        Objects.requireNonNullElse(component.getAccessor().invoke(record), ""));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot read " + component, e);
            }
        }
        return fields;
    }
}

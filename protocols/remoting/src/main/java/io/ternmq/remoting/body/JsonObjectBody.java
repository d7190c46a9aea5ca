package io.ternmq.remoting.body;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object for responses, with fields in insertion order. Values may be strings, numbers, booleans, other bodies,
 * and lists or maps of these.
 */
public final class JsonObjectBody implements JsonBody {
    private final Map<String, Object> fields = new LinkedHashMap<>();

    public static JsonObjectBody of(String name, @Nullable Object value) {
        return new JsonObjectBody().with(name, value);
    }

    public static JsonBody array(List<JsonBody> elements) {
        return json -> write(json, elements);
    }

    /** Adds a field unless its value is null, and returns this object. */
    public JsonObjectBody with(String name, @Nullable Object value) {
        if (value != null) {
            fields.put(name, value);
        }
        return this;
    }

    @Override
    public void writeTo(JsonGenerator json) throws IOException {
        write(json, fields);
    }

    private static void write(JsonGenerator json, @Nullable Object value) throws IOException {
        switch (value) {
            case JsonBody body -> body.writeTo(json);
            case Map<?, ?> map -> write(json, map);
            case Iterable<?> list -> {
                json.writeStartArray();
                for (Object element : list) {
                    write(json, element);
                }
                json.writeEndArray();
            }
            case null, default -> json.writeObject(value);
        }
    }

    private static void write(JsonGenerator json, Map<?, ?> map) throws IOException {
        if (!map.isEmpty() && map.keySet().iterator().next() instanceof JsonBody) {
            writeWithObjectsAsKeys(json, map);
            return;
        }
        json.writeStartObject();
        for (Map.Entry<?, ?> field : map.entrySet()) {
            json.writeFieldName(field.getKey().toString());
            write(json, field.getValue());
        }
        json.writeEndObject();
    }

    /**
     * Writes a map whose keys are objects, in RocketMQ's non-standard form {@code {{"brokerName":…}:…,…}}. Clients
     * accept no other form for maps keyed by queue.
     */
    private static void writeWithObjectsAsKeys(JsonGenerator json, Map<?, ?> map) throws IOException {
        StringJoiner text = new StringJoiner(",", "{", "}");
        map.forEach((key, value) -> text.add(text(key) + ":" + text(value)));
        json.writeRawValue(text.toString());
    }

    private static String text(Object value) {
        return JsonStreams.toText(json -> write(json, value));
    }
}

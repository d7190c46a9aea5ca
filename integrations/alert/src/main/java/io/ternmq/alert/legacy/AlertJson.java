package io.ternmq.alert.legacy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.ternmq.protocol.legacy.TextForm;
import java.util.List;

/** A rule, channel, silence or notification state as JSON. */
public record AlertJson<V>(Class<V> type) implements TextForm<V> {
    /** A holder class, so that Jackson is loaded only when needed. */
    private static final class Json {
        private static final ObjectMapper MAPPER = JsonMapper.builder()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();
    }

    @Override
    public String format(V value) {
        try {
            return Json.MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Failed to serialize a record as JSON", e);
        }
    }

    @Override
    public V parse(List<String> names, String text) {
        try {
            return Json.MAPPER.readValue(text, type);
        } catch (JsonProcessingException quotesSecrets) {
            throw new IllegalArgumentException(type.getSimpleName() + " " + names + ": unreadable");
        }
    }
}

package io.ternmq.alert;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.ternmq.protocol.access.SettingStore;
import io.ternmq.protocol.naming.SettingKey;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the alert configuration and notification state as JSON in settings. Writes block until they are
 * durable. Thread-safe.
 */
final class AlertStore {
    private static final Logger LOG = LoggerFactory.getLogger(AlertStore.class);

    private final SettingStore settings;

    AlertStore(SettingStore settings) {
        this.settings = settings;
    }

    enum EntryKind {
        RULE,
        CHANNEL,
        SILENCE,
        /** The notification state of each channel. */
        TOLD;

        private String namespace() {
            return SettingKey.ALERTS + '_' + name();
        }
    }

    /** A holder class, so that Jackson is loaded only when needed. */
    private static final class Json {
        private static final ObjectMapper MAPPER = JsonMapper.builder()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();
    }

    /** Returns all entries of a kind by name. Unreadable entries are logged and skipped. */
    <T> Map<String, T> all(EntryKind kind, Class<T> type) {
        Map<String, T> found = new TreeMap<>();
        settings.committed().forEach((key, text) -> {
            if (key.namespace().equals(kind.namespace())) {
                try {
                    found.put(key.key(), Json.MAPPER.readValue(text, type));
                } catch (JsonProcessingException unreadable) {
                    LOG.error("Ignoring unreadable alert entry: {} {}", kind, key.key());
                }
            }
        });
        return found;
    }

    void put(EntryKind kind, String name, Object value) {
        try {
            String text = Json.MAPPER.writeValueAsString(value);
            settings.put(new SettingKey(kind.namespace(), name), text);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Failed to serialize a record as JSON", e);
        }
    }

    void delete(EntryKind kind, String name) {
        settings.delete(new SettingKey(kind.namespace(), name));
    }
}

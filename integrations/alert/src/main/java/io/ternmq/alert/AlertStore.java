package io.ternmq.alert;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.ternmq.admin.AlertRule;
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
        RULE(AlertRule.class),
        CHANNEL(StoredChannel.class),
        SILENCE(AlertSilence.class),
        /** The notification state of each channel. */
        TOLD(NotifiedAlerts.class);

        private final Class<?> type;

        EntryKind(Class<?> type) {
            this.type = type;
        }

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
    <T> Map<String, T> all(EntryKind entryKind, Class<T> type) {
        Map<String, T> found = new TreeMap<>();
        settings.committed().forEach((key, text) -> {
            if (key.namespace().equals(entryKind.namespace())) {
                try {
                    found.put(key.key(), type.cast(Json.MAPPER.readValue(text, entryKind.type)));
                } catch (JsonProcessingException unreadable) {
                    LOG.error("Ignoring unreadable alert entry: {} {}", entryKind, key.key());
                }
            }
        });
        return found;
    }

    void put(EntryKind entryKind, String name, Object value) {
        try {
            String text = Json.MAPPER.writeValueAsString(value);
            settings.put(new SettingKey(entryKind.namespace(), name), text);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Failed to serialize a record as JSON", e);
        }
    }

    void delete(EntryKind entryKind, String name) {
        settings.delete(new SettingKey(entryKind.namespace(), name));
    }
}

package io.ternmq.alert;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.ternmq.alert.rule.AlertRule;
import io.ternmq.broker.catalog.SettingKey;
import io.ternmq.broker.command.StateCommands;
import io.ternmq.broker.manage.ShardAccess;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the alert configuration and notification state as JSON in the shard's settings. Writes block until the shard
 * completes them. Thread-safe.
 */
final class AlertStore {
    private static final Logger LOG = LoggerFactory.getLogger(AlertStore.class);

    private final ShardAccess shard;

    AlertStore(ShardAccess shard) {
        this.shard = shard;
    }

    /** The kinds of stored entries. */
    enum Part {
        /** Rules by name. */
        RULE(AlertRule.class),
        /** Channels by name. */
        CHANNEL(StoredChannel.class),
        /** Silences by id. */
        SILENCE(Silence.class),
        /** The notification state of each channel. */
        TOLD(Told.class);

        private final Class<?> type;

        Part(Class<?> type) {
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
    <T> Map<String, T> all(Part part, Class<T> type) {
        Map<String, T> found = new TreeMap<>();
        shard.catalog().settings().forEach((key, text) -> {
            if (key.namespace().equals(part.namespace())) {
                try {
                    found.put(key.key(), type.cast(Json.MAPPER.readValue(text, part.type)));
                } catch (JsonProcessingException unreadable) {
                    LOG.error("Ignoring unreadable alert entry: {} {}", part, key.key());
                }
            }
        });
        return found;
    }

    void put(Part part, String name, Object value) {
        try {
            String text = Json.MAPPER.writeValueAsString(value);
            String unused = shard.ask(
                    outcome -> StateCommands.putSetting(new SettingKey(part.namespace(), name), text, outcome));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Failed to serialize a record as JSON", e);
        }
    }

    void delete(Part part, String name) {
        boolean unused =
                shard.ask(outcome -> StateCommands.deleteSetting(new SettingKey(part.namespace(), name), outcome));
    }
}

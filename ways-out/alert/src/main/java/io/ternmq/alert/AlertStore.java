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

/** Keeps what is set about alerts, and what people were told, as JSON in the shard's settings. It waits for the shard. Thread-safe. */
final class AlertStore {
    private static final Logger LOG = LoggerFactory.getLogger(AlertStore.class);

    private final ShardAccess shard;

    AlertStore(ShardAccess shard) {
        this.shard = shard;
    }

    /** What is kept. */
    enum Part {
        /** Rules by name. */
        RULE(AlertRule.class),
        /** Channels by name. */
        CHANNEL(StoredChannel.class),
        /** Silences by id. */
        SILENCE(Silence.class),
        /** What each channel was told. */
        TOLD(Told.class);

        private final Class<?> type;

        Part(Class<?> type) {
            this.type = type;
        }

        private String namespace() {
            return SettingKey.ALERTS + '_' + name();
        }
    }

    /** The JSON library is loaded when there is something to read or write. */
    private static final class Json {
        private static final ObjectMapper MAPPER = JsonMapper.builder()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();
    }

    /** @return all of a part by name; what cannot be read is named in the server's log and left alone */
    <T> Map<String, T> all(Part part, Class<T> type) {
        Map<String, T> found = new TreeMap<>();
        shard.catalog().settings().forEach((key, text) -> {
            if (key.namespace().equals(part.namespace())) {
                try {
                    found.put(key.key(), type.cast(Json.MAPPER.readValue(text, part.type)));
                } catch (JsonProcessingException unreadable) {
                    LOG.error("{} {} cannot be read and is not used", part, key.key());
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
            throw new IllegalStateException("a record could not be written as JSON", e);
        }
    }

    void delete(Part part, String name) {
        boolean unused =
                shard.ask(outcome -> StateCommands.deleteSetting(new SettingKey(part.namespace(), name), outcome));
    }
}

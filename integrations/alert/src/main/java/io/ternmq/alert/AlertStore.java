package io.ternmq.alert;

import io.ternmq.admin.AlertRule;
import io.ternmq.alert.legacy.AlertJson;
import io.ternmq.protocol.access.SettingStore;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the alert configuration and notification state. Writes block until they are durable. Thread-safe.
 */
final class AlertStore {
    static final StateType<AlertRule> RULE = type(StateKind.ALERT_RULE, AlertRule.class);
    static final StateType<StoredChannel> CHANNEL = type(StateKind.ALERT_CHANNEL, StoredChannel.class);
    static final StateType<AlertSilence> SILENCE = type(StateKind.ALERT_SILENCE, AlertSilence.class);
    static final StateType<NotifiedAlerts> NOTIFIED = type(StateKind.NOTIFIED_ALERTS, NotifiedAlerts.class);

    private static final Logger LOG = LoggerFactory.getLogger(AlertStore.class);

    private final SettingStore settings;

    AlertStore(SettingStore settings) {
        this.settings = settings;
    }

    private static <V> StateType<V> type(StateKind kind, Class<V> valueClass) {
        return StateType.of(kind, valueClass, new AlertJson<>(valueClass));
    }

    /** Returns all entries of a type by name. Unreadable entries are logged and skipped. */
    <V> Map<String, V> all(StateType<V> type) {
        Map<String, V> found = new TreeMap<>();
        StateTable table = settings.committed();
        for (StateKey<V> key : table.keys(type)) {
            try {
                found.compute(key.name(0), (name, absent) -> table.get(key));
            } catch (IllegalArgumentException unreadable) {
                LOG.error("Ignoring unreadable alert entry: {}", key.id());
            }
        }
        return found;
    }

    <V> void put(StateType<V> type, String name, V value) {
        settings.put(type.key(name), value);
    }

    void delete(StateType<?> type, String name) {
        settings.delete(type.key(name));
    }
}

package io.ternmq.pubsub.legacy;

import io.ternmq.protocol.legacy.LegacyKeys;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.protocol.state.StateValue;
import io.ternmq.pubsub.HomeRows;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The released requests between nodes carry {@link HomeRows} as the keys and values of feature level 2. */
public final class HomeRowsText {
    private HomeRowsText() {}

    public static String key(StateId id) {
        return LegacyKeys.keyOf(id).key();
    }

    public static StateKey<Boolean> receipt(String key) {
        StateId id = id(key);
        if (id == null || id.kind() != StateKind.MQTT_RECEIPT) {
            throw new IllegalArgumentException("receipt: " + key + " (expected: received/PACKET_ID/QUEUE)");
        }
        return new StateKey<>(HomeRows.RECEIPTS, id);
    }

    /** Returns the rows by key. Each value is formatted on demand, and is empty if the row has been removed by then. */
    public static NavigableMap<String, Supplier<Optional<String>>> format(StateTable table) {
        NavigableMap<String, Supplier<Optional<String>>> rows = new TreeMap<>();
        for (StateType<?> type : List.of(HomeRows.RECEIPTS, HomeRows.RETAINED, HomeRows.PAGED.type())) {
            table.keys(type).forEach(key -> rows.put(key(key.id()), () -> text(table, key)));
        }
        return rows;
    }

    private static <V> Optional<String> text(StateTable table, StateKey<V> key) {
        return Optional.ofNullable(table.get(key)).map(key.type()::format);
    }

    public static void parse(Map<String, String> rows, StateTable target) {
        rows.forEach((key, text) -> {
            StateId id = id(key);
            if (id != null) {
                target.apply(id, StateValue.ofText(text));
            }
        });
    }

    private static @Nullable StateId id(String key) {
        return LegacyKeys.idOf(new SettingKey(LegacyKeys.MQTT, key));
    }
}

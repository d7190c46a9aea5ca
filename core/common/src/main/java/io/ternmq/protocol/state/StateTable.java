package io.ternmq.protocol.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The rows of the server's own state. It is separate from the key-value entries, so no client can reach it. One thread
 * writes, and any thread may read without blocking. A method that returns values throws if one is malformed.
 */
public final class StateTable {
    private final Map<StateKind, Map<StateId, StateValue>> byKind = new ConcurrentHashMap<>();

    /** The rows with several names, by the first. */
    private final Map<StateKind, Map<String, Set<StateId>>> byFirstName = new ConcurrentHashMap<>();

    public <V> @Nullable V get(StateKey<V> key) {
        StateValue value = value(key.id());
        return value == null ? null : value.decode(key);
    }

    public <V> V getOrDefault(StateKey<V> key, V absent) {
        return Objects.requireNonNullElse(get(key), absent);
    }

    public boolean contains(StateKey<?> key) {
        return value(key.id()) != null;
    }

    public @Nullable StateValue value(StateId id) {
        return rows(id.kind()).get(id);
    }

    private Map<StateId, StateValue> rows(StateKind kind) {
        return byKind.getOrDefault(kind, Map.of());
    }

    public int count(StateType<?> type) {
        return rows(type.kind()).size();
    }

    /** Returns a copy of the type's rows, in no order. */
    public <V> Map<StateKey<V>, V> all(StateType<V> type) {
        Map<StateKey<V>, V> all = new HashMap<>();
        for (Map.Entry<StateId, StateValue> row : rows(type.kind()).entrySet()) {
            var key = new StateKey<>(type, row.getKey());
            all.put(key, row.getValue().decode(key));
        }
        return all;
    }

    /** Returns a copy of the type's keys, in no order. */
    public <V> List<StateKey<V>> keys(StateType<V> type) {
        return typed(type, ids(type.kind()));
    }

    /** Returns a copy of the keys that have this name and further ones, in no order. */
    public <V> List<StateKey<V>> keys(StateType<V> type, String firstName) {
        return typed(type, ids(type.kind(), firstName));
    }

    private static <V> List<StateKey<V>> typed(StateType<V> type, Set<StateId> ids) {
        List<StateKey<V>> keys = new ArrayList<>();
        for (StateId id : ids) {
            keys.add(new StateKey<>(type, id));
        }
        return keys;
    }

    /** Returns a read-only view, which may reflect later changes. */
    public Set<StateId> ids(StateKind kind) {
        return Collections.unmodifiableSet(rows(kind).keySet());
    }

    /** Like {@link #ids(StateKind)}, for the rows that have this name and further ones. */
    public Set<StateId> ids(StateKind kind, String firstName) {
        return Collections.unmodifiableSet(
                byFirstName.getOrDefault(kind, Map.of()).getOrDefault(firstName, Set.of()));
    }

    /** Returns the first names of the rows that have several, as a read-only view. */
    public Set<String> firstNames(StateKind kind) {
        return Collections.unmodifiableSet(
                byFirstName.getOrDefault(kind, Map.of()).keySet());
    }

    public void forEach(BiConsumer<StateId, StateValue> action) {
        for (Map<StateId, StateValue> rows : byKind.values()) {
            rows.forEach(action);
        }
    }

    /**
     * Changes a row in memory. Only the table's owner calls this, when it applies a stored change.
     *
     * @param value null to remove the row
     */
    public void apply(StateId id, @Nullable StateValue value) {
        Map<StateId, StateValue> rows = byKind.computeIfAbsent(id.kind(), kind -> new ConcurrentHashMap<>());
        if (value == null) {
            rows.remove(id);
        } else if (!value.equals(rows.get(id))) {
            rows.put(id, value);
        }
        if (id.names().size() > 1) {
            byFirstName
                    .computeIfAbsent(id.kind(), kind -> new ConcurrentHashMap<>())
                    .compute(id.names().get(0), (name, known) -> {
                        Set<StateId> ids = known == null ? ConcurrentHashMap.newKeySet(1) : known;
                        if (value == null) {
                            ids.remove(id);
                        } else {
                            ids.add(id);
                        }
                        return ids.isEmpty() ? null : ids;
                    });
        }
    }
}

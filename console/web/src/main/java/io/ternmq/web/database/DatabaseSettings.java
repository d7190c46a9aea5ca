package io.ternmq.web.database;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.jdbc.state.Entry;
import io.ternmq.jdbc.state.SharedState;
import io.ternmq.protocol.access.SettingStore;
import io.ternmq.protocol.legacy.LegacyKeys;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.EpochClock;

/**
 * Users and alerts in the database, cached in memory. The data that {@link #change} edits is stored as one entry, so
 * that a compare-and-set updates it atomically across servers; every other setting has its own entry. Thread-safe; all
 * methods except {@link #committed} block.
 */
final class DatabaseSettings implements SettingStore {

    /**
     * The size limit for all users and tokens together. They form one entry, which every server rereads after a change.
     */
    private static final int ACCOUNT_BYTES_MAX = 1_000_000;

    private static final String SPACE = "server";
    private static final String ACCOUNTS = "accounts";
    private static final int PAGE = 100;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final SharedState state;
    private final EpochClock clock;
    private final StateTable cached = new StateTable();
    private long stamp;

    DatabaseSettings(SharedState state, EpochClock clock) {
        this.state = state;
        this.clock = clock;
    }

    @Override
    public StateTable committed() {
        return cached;
    }

    /** Updates the cache from the database. This takes only one SQL statement if nothing has changed. */
    synchronized void refresh() {
        long current = EngineFailures.call(() -> state.stamp(SPACE));
        if (current == stamp) {
            return;
        }
        StateTable stored = tableOf(EngineFailures.call(this::readAll));
        stored.forEach(cached::apply);
        cached.forEach((id, value) -> cached.apply(id, stored.value(id)));
        stamp = current;
    }

    private Map<SettingKey, String> readAll() {
        Map<SettingKey, String> stored = new HashMap<>();
        List<Entry> page = state.list(SPACE, "", PAGE);
        while (!page.isEmpty()) {
            page.forEach(entry -> stored.putAll(
                    entry.name().equals(ACCOUNTS) ? parse(entry.value()) : Map.of(key(entry.name()), entry.value())));
            page = page.size() < PAGE
                    ? List.of()
                    : state.list(SPACE, page.get(PAGE - 1).name(), PAGE);
        }
        return stored;
    }

    @Override
    public <V> void put(StateKey<V> key, V value) {
        update(name(LegacyKeys.keyOf(key.id())), before -> Optional.of(text(key, value)));
    }

    @Override
    public void delete(StateKey<?> key) {
        update(name(LegacyKeys.keyOf(key.id())), before -> Optional.empty());
    }

    @Override
    public <T> T change(Function<Edit, T> rule) {
        List<T> results = new ArrayList<>();
        update(ACCOUNTS, before -> {
            Map<SettingKey, String> values = parse(before.orElse("{}"));
            var edit = new Document(values, tableOf(values), clock.time());
            results.add(rule.apply(edit));
            String after = format(edit.values);
            int bytes = after.getBytes(StandardCharsets.UTF_8).length;
            if (bytes > ACCOUNT_BYTES_MAX) {
                throw new RejectedException(
                        ErrorCode.TOO_LARGE,
                        "users and tokens: " + bytes + " bytes (expected: at most " + ACCOUNT_BYTES_MAX
                                + " in a database)");
            }
            return Optional.of(after);
        });
        return results.get(results.size() - 1);
    }

    private void update(String name, UnaryOperator<Optional<String>> change) {
        var _ = EngineFailures.call(() -> state.update(SPACE, name, change));
        refresh();
    }

    /** A database has no feature level, so it keeps the forms that every released process reads. */
    private static <V> String text(StateKey<V> key, V value) {
        return key.type().format(value);
    }

    private static StateTable tableOf(Map<SettingKey, String> entries) {
        var table = new StateTable();
        entries.forEach((key, text) -> {
            StateId id = LegacyKeys.idOf(key);
            if (id != null) {
                table.apply(id, StateValue.ofText(text));
            }
        });
        return table;
    }

    private static String name(SettingKey key) {
        return key.namespace() + '/' + key.key();
    }

    private static SettingKey key(String name) {
        int slash = name.indexOf('/');
        return new SettingKey(name.substring(0, slash), name.substring(slash + 1));
    }

    private static Map<SettingKey, String> parse(String json) {
        Map<SettingKey, String> values = new HashMap<>();
        try {
            JSON.readValue(json, new TypeReference<Map<String, String>>() {})
                    .forEach((name, value) -> values.put(key(name), value));
            return values;
        } catch (JsonProcessingException corrupt) {
            // Fail rather than treat corrupt data as "no users", which would admit everybody.
            throw new RejectedException(
                    ErrorCode.FAILED, "entry " + SPACE + "/" + ACCOUNTS + ": corrupt; restore it from a backup");
        }
    }

    private static String format(Map<SettingKey, String> values) {
        ObjectNode json = JSON.createObjectNode();
        values.forEach((key, value) -> json.put(name(key), value));
        return json.toString();
    }

    private record Document(Map<SettingKey, String> values, StateTable table, long nowMs) implements Edit {

        @Override
        public <V> void put(StateKey<V> key, V value) {
            values.put(LegacyKeys.keyOf(key.id()), text(key, value));
        }

        @Override
        public void delete(StateKey<?> key) {
            values.remove(LegacyKeys.keyOf(key.id()));
        }
    }
}

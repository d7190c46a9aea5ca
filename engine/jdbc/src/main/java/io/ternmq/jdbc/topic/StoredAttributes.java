package io.ternmq.jdbc.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.InvalidRequestException;
import io.ternmq.admin.common.DeclaredTopics;
import io.ternmq.admin.common.FairAttributes;
import io.ternmq.admin.common.GroupPause;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.state.EntryRows;
import io.ternmq.protocol.attribute.Priority;
import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.protocol.receive.Ordering;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The attributes of topics or groups. Each topic or group has an entry under its id, with one line {@code name=value}
 * per attribute. Immutable; runs on the thread that holds the connection.
 */
public final class StoredAttributes {

    public static final String TOPICS = "topic";

    public static final String GROUPS = "group";

    private final EntryRows rows;
    private final String space;

    /** @param space {@link #TOPICS} or {@link #GROUPS} */
    public StoredAttributes(Dialect dialect, String space) {
        this.rows = new EntryRows(dialect);
        this.space = space;
    }

    /** Returns an SQL expression that {@link #read} decodes, so that loading attributes needs no extra statement. */
    public String column(String id) {
        return "(SELECT e.value FROM tern_entry e WHERE e.space = '" + space + "' AND e.name = concat(" + id + "))";
    }

    public static Map<String, String> read(ResultSet row, int column) throws SQLException {
        byte[] text = row.getBytes(column);
        return text == null ? Map.of() : parse(new String(text, UTF_8));
    }

    private static Map<String, String> parse(String text) {
        Map<String, String> attributes = new TreeMap<>();
        text.lines()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> attributes.put(pair[0], pair[1]));
        return attributes;
    }

    public void check(Map<String, String> changes) {
        changes.forEach((name, value) -> {
            String problem = value.isEmpty() ? null : problem(name, value);
            if (problem != null) {
                throw new InvalidRequestException(problem);
            }
        });
    }

    /**
     * Returns those changes that differ from the current attributes.
     *
     * @param changes an empty value removes an attribute
     * @throws InvalidRequestException if a name or a value is invalid
     */
    Map<String, String> checked(Map<String, String> current, Map<String, String> changes) {
        check(changes);
        Map<String, String> differing = new TreeMap<>();
        changes.forEach((name, value) -> {
            String plain = TopicSetting.stored(name, value.replaceAll("[\\x00- ]", ""));
            if (!plain.equals(current.getOrDefault(name, ""))) {
                differing.put(name, plain);
            }
        });
        var _ = merged(current, differing);
        return differing;
    }

    /** @throws InvalidRequestException if the resulting attributes do not fit together */
    private static Map<String, String> merged(Map<String, String> current, Map<String, String> changes) {
        Map<String, String> result = new TreeMap<>(current);
        result.putAll(changes);
        result.values().removeIf(String::isEmpty);
        String problem = FairAttributes.problem(result);
        if (problem != null) {
            throw new InvalidRequestException(problem);
        }
        return result;
    }

    private @Nullable String problem(String name, String value) {
        if (space.equals(TOPICS)) {
            return TopicSetting.problem(name, value, TopicSetting.Scope.ALL_ENGINES);
        }
        if (FairAttributes.includes(name)) {
            return FairAttributes.problem(name, value);
        }
        return switch (name) {
            case DeclaredTopics.ATTRIBUTE -> DeclaredTopics.problem(value);
            case Priority.FACTOR -> Priority.problem(value);
            case Ordering.UNORDERED -> Ordering.problem(value);
            case GroupPause.UNTIL_MS -> GroupPause.problem(value);
            case Group.RETRY_DELAYS -> null; // written only from a valid policy
            case Group.PAUSED, Group.ORDERED -> value.equals("true") ? null : name + ": " + value + " (expected: true)";
            default ->
                "attribute: " + name + " (expected: " + DeclaredTopics.ATTRIBUTE + ", " + Priority.FACTOR + ", "
                        + Ordering.UNORDERED + ", " + FairAttributes.NAMES + ")";
        };
    }

    /** Applies changes that {@link #checked} has returned. */
    void change(Connection connection, int id, Map<String, String> changes) throws SQLException {
        if (changes.isEmpty()) {
            return;
        }
        rows.update(connection, space, Integer.toString(id), stored -> {
            String text = merged(parse(stored.orElse("")), changes).entrySet().stream()
                    .map(each -> each.getKey() + '=' + each.getValue())
                    .collect(Collectors.joining("\n"));
            return text.isEmpty() ? Optional.empty() : Optional.of(text);
        });
    }

    void putIfAbsent(Connection connection, int id, Map<String, String> attributes) throws SQLException {
        if (!attributes.isEmpty()
                && rows.get(connection, space, Integer.toString(id)).isEmpty()) {
            change(connection, id, attributes);
        }
    }

    void delete(Connection connection, int id) throws SQLException {
        rows.update(connection, space, Integer.toString(id), stored -> Optional.empty());
    }
}

package io.ternmq.jdbc.send;

import io.ternmq.engine.BinaryProperties;
import io.ternmq.jdbc.sql.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Finds the routing keys that have due rows in {@code tern_waiting}. A key is cut out of the row's JSON as text, because
 * a database cannot parse every value. Keys that begin alike may so count as one, which only makes a send wait longer.
 * Immutable; runs on the thread that holds the connection.
 */
public final class WaitingKeys {

    private static final int KEY_CHARS_MAX = 128;

    /** A statement's size is limited, and so is the number of its parameters. */
    private static final int KEYS_PER_QUERY_MAX = 2_000;

    private static final List<String> QUOTED_NAMES =
            BinaryProperties.KEY_NAMES.stream().map(name -> '"' + name + '"').toList();

    private final Dialect dialect;
    private final String dueRows;

    /** The rows of one key in one topic, whose name is as it is stored. */
    public record Rows(String topic, String key, long firstSeq, long lastSeq) {}

    /** @param condition selects the rows {@code w} that are taken once they are due */
    public WaitingKeys(Dialect dialect, String condition) {
        this.dialect = dialect;
        this.dueRows = " FROM tern_waiting w" + (dialect.isMySql() ? " FORCE INDEX (tern_waiting_due)" : "")
                + " WHERE w.due <= (SELECT $now) AND " + condition;
    }

    /** Returns the key in a row's properties, as {@link #find} cuts it out; empty if there is none. */
    public static String keyIn(String props) {
        for (String name : QUOTED_NAMES) {
            int nameIndex = props.indexOf(name);
            int from = nameIndex < 0 ? 0 : props.indexOf('"', nameIndex + name.length()) + 1;
            if (from > 0) {
                int to = from;
                for (int count = 0; count < KEY_CHARS_MAX && to < props.length(); count++) {
                    int next = props.codePointAt(to);
                    if (next == '"' || next == ' ') {
                        break;
                    }
                    to += Character.charCount(next);
                }
                return '=' + props.substring(from, to);
            }
        }
        return "";
    }

    /** @param keys results of {@link #keyIn} */
    public List<Rows> find(Connection connection, Collection<String> keys) throws SQLException {
        // Usually nothing is due, and this statement is the same every time.
        if (dialect.queryByIndex(connection, "SELECT 1" + dueRows + " LIMIT 1", row -> true)
                .isEmpty()) {
            return List.of();
        }
        List<String> all = List.copyOf(keys);
        List<Rows> found = new ArrayList<>();
        for (int from = 0; from < all.size(); from += KEYS_PER_QUERY_MAX) {
            List<String> some = all.subList(from, Math.min(all.size(), from + KEYS_PER_QUERY_MAX));
            String select = "SELECT t.name, k.cut, min(k.seq), max(k.seq) FROM (SELECT w.seq, w.part, "
                    + keyExpression() + " AS cut" + dueRows + ") k JOIN tern_part p ON p.id = k.part"
                    + " JOIN tern_topic t ON t.id = p.topic WHERE k.cut IN ("
                    + String.join(", ", Collections.nCopies(some.size(), "?")) + ") GROUP BY t.name, k.cut";
            found.addAll(dialect.queryByIndex(
                    connection,
                    select,
                    row -> new Rows(row.getString(1), row.getString(2), row.getLong(3), row.getLong(4)),
                    some.toArray()));
        }
        return Collections.unmodifiableList(found);
    }

    private String keyExpression() {
        return QUOTED_NAMES.stream().map(this::valueAfter).collect(Collectors.joining(", ", "COALESCE(", ")"));
    }

    /** Null if the name is missing. A routine may have written spaces around the colon. */
    private String valueAfter(String name) {
        String rest = "SUBSTRING(w.props FROM NULLIF(POSITION('" + name + "' IN w.props), 0) + " + name.length()
                + " FOR " + 2 * KEY_CHARS_MAX + ")";
        return dialect.isMySql()
                ? "CONCAT('=', LEFT(SUBSTRING_INDEX(SUBSTRING_INDEX(SUBSTRING_INDEX(" + rest
                        + ", '\"', 2), '\"', -1), ' ', 1), " + KEY_CHARS_MAX + "))"
                : "'=' || left(split_part(split_part(" + rest + ", '\"', 2), ' ', 1), " + KEY_CHARS_MAX + ")";
    }
}

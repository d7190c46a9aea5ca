package io.ternmq.jdbc.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.BusyException;
import io.ternmq.InvalidRequestException;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.PartitionMessage;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Accesses {@code tern_entry}; {@link SharedState} specifies the operations. Immutable; runs on the thread that holds
 * the connection.
 */
public final class EntryRows {

    private static final int SPACE_BYTES_MAX = 64;
    private static final int NAME_BYTES_MAX = 512;
    private static final int VALUE_BYTES_MAX = 4 << 20;
    private static final int UPDATE_ATTEMPTS_MAX = 100;
    private static final String SELECT = "SELECT name, value, version FROM tern_entry WHERE space = ?";

    private final Dialect dialect;

    public EntryRows(Dialect dialect) {
        this.dialect = dialect;
    }

    private static Entry entry(ResultSet row) throws SQLException {
        return new Entry(row.getString(1), new String(row.getBytes(2), UTF_8), row.getLong(3));
    }

    public Optional<Entry> get(Connection connection, String space, String name) throws SQLException {
        return dialect.first(connection, SELECT + " AND name = ?", EntryRows::entry, space, name);
    }

    /**
     * Returns an SQL condition that is true while this version of an entry is stored.
     *
     * @param space a constant
     * @param entry one whose name is a number
     */
    public static String isStored(String space, Entry entry) {
        return "EXISTS (SELECT 1 FROM tern_entry WHERE space = '" + space + "' AND name = '"
                + Long.parseLong(entry.name()) + "' AND version = " + entry.version() + ")";
    }

    public long version(Connection connection, String space, String name) throws SQLException {
        String select = "SELECT version FROM tern_entry WHERE space = ? AND name = ?";
        return dialect.number(connection, select, space, name).orElse(Entry.ABSENT);
    }

    /** Returns the versions of all entries of a space by name, without their values. */
    public Map<String, Long> versions(Connection connection, String space) throws SQLException {
        String select = "SELECT name, version FROM tern_entry WHERE space = ?";
        return dialect.map(connection, select, row -> Map.entry(row.getString(1), row.getLong(2)), space);
    }

    public List<Entry> list(Connection connection, String space, String after, int countMax) throws SQLException {
        String select = SELECT + " AND name > ? ORDER BY name LIMIT " + countMax;
        return dialect.query(connection, select, EntryRows::entry, space, after);
    }

    public long stamp(Connection connection, String space) throws SQLException {
        String select = "SELECT coalesce(sum(version), 0) FROM tern_entry WHERE space = ?";
        return dialect.query(connection, select, row -> row.getBigDecimal(1).longValue(), space)
                .get(0);
    }

    /**
     * Stores an entry if the stored one has the expected version. Repeating the call has the same result.
     *
     * @param expected {@link Entry#ABSENT} to create the entry
     */
    public boolean put(Connection connection, String space, Entry entry, long expected) throws SQLException {
        checkName("space", space, SPACE_BYTES_MAX);
        checkName("name", entry.name(), NAME_BYTES_MAX);
        byte[] value = entry.value().getBytes(UTF_8);
        if (value.length > VALUE_BYTES_MAX) {
            throw new InvalidRequestException(
                    entry.name() + ": " + value.length + " bytes (expected: at most " + VALUE_BYTES_MAX + ")");
        }
        String insert = "INSERT INTO tern_entry (space, name, version, value) VALUES (?, ?, ?, ?)";
        String update = "UPDATE tern_entry SET version = ?, value = ? WHERE space = ? AND name = ? AND version = ?";
        boolean isChanged = expected == Entry.ABSENT
                ? dialect.insertIfAbsent(connection, insert, space, entry.name(), entry.version(), value)
                : dialect.update(connection, update, entry.version(), value, space, entry.name(), expected) == 1;
        return isChanged || version(connection, space, entry.name()) == entry.version();
    }

    /** Replaces an existing entry like {@link #put}, and sends a message in the same transaction. */
    public boolean putAndSend(Connection connection, String space, Entry entry, long expected, PartitionMessage sent)
            throws SQLException {
        NewMessage message = sent.message();
        String call = (dialect.isMySql() ? "CALL" : "SELECT") + " tern_put_and_send(?, ?, ?, ?, ?, ?, ?, ?, ?, ?)";
        Object[] arguments = {
            space,
            entry.name(),
            expected,
            entry.version(),
            entry.value().getBytes(UTF_8),
            sent.part(),
            message.id(),
            message.sentMs(),
            message.props(),
            message.body()
        };
        long changed = dialect.number(connection, call, arguments).orElseThrow();
        return changed == 1 || version(connection, space, entry.name()) == entry.version();
    }

    /** MySQL's {@code INSERT IGNORE} would truncate a long name, and PostgreSQL cannot store the character 0. */
    static void checkName(String what, String name, int bytesMax) {
        if (name.isEmpty() || name.getBytes(UTF_8).length > bytesMax || name.indexOf(0) >= 0) {
            throw new InvalidRequestException(
                    what + ": '" + name + "' (expected: 1 to " + bytesMax + " bytes of text)");
        }
    }

    public boolean delete(Connection connection, String space, String name, long expected) throws SQLException {
        String delete = "DELETE FROM tern_entry WHERE space = ? AND name = ? AND version = ?";
        return dialect.update(connection, delete, space, name, expected) == 1;
    }

    public Optional<String> update(
            Connection connection, String space, String name, UnaryOperator<Optional<String>> change)
            throws SQLException {
        for (int attempt = 0; attempt < UPDATE_ATTEMPTS_MAX; attempt++) {
            Optional<Entry> stored = get(connection, space, name);
            Optional<String> before = stored.map(Entry::value);
            Optional<String> after = change.apply(before);
            long expected = stored.map(Entry::version).orElse(Entry.ABSENT);
            if (after.equals(before)
                    || (after.isPresent()
                            ? put(connection, space, new Entry(name, after.get(), Entry.newVersion()), expected)
                            : delete(connection, space, name, expected))) {
                return after;
            }
        }
        throw new BusyException(space + " '" + name + "': other processes keep changing it; try again later");
    }
}

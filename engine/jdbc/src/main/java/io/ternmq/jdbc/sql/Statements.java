package io.ternmq.jdbc.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Translates portable SQL for one database and runs it. Thread-safe. */
public interface Statements {

    /** Converts the current row of a result. */
    @FunctionalInterface
    interface RowReader<T> {
        T read(ResultSet row) throws SQLException;

        /** Converts all rows, and closes the result. */
        default List<T> readAll(ResultSet rows) throws SQLException {
            try (rows) {
                List<T> found = new ArrayList<>();
                while (rows.next()) {
                    found.add(read(rows));
                }
                return found;
            }
        }
    }

    /**
     * Translates portable SQL to this database's SQL. The other methods of this interface take untranslated SQL.
     *
     * @param text uses {@link Dialect#PREFIX} in names, {@code $now} for the time in milliseconds, {@code $progress}
     *     for tern_claim with the latest checkpoints and {@code $present} for tern_process with the latest heartbeats
     */
    String sql(String text);

    String ignoringDuplicates(String insert);

    /** Returns the number of rows that matched. */
    default int update(Connection connection, String text, Object... values) throws SQLException {
        return durably(connection, open -> {
            try (PreparedStatement statement = open.prepareStatement(sql(text))) {
                bind(statement, values);
                return statement.executeUpdate();
            }
        });
    }

    /**
     * Runs a write so that its commit waits for the disk, as far as a client can ensure that. The other methods do so.
     */
    default <T> T durably(Connection connection, Session.Work<T> write) throws SQLException {
        return write.run(connection);
    }

    /** Runs an {@code INSERT INTO} statement that ignores duplicate keys, and returns whether it inserted a row. */
    default boolean insertIfAbsent(Connection connection, String insert, Object... values) throws SQLException {
        return update(connection, ignoringDuplicates(insert), values) > 0;
    }

    /** Runs a statement that returns rows, {@linkplain ReadRouting on the primary}. */
    <T> List<T> query(Connection connection, String text, RowReader<T> reader, Object... values) throws SQLException;

    /** Like {@link #query}, for a table whose size changes too fast for the planner's statistics. */
    default <T> List<T> queryByIndex(Connection connection, String text, RowReader<T> reader, Object... values)
            throws SQLException {
        return query(connection, text, reader, values);
    }

    /** Like {@link #queryByIndex}, for many message bodies. The text should repeat, because the server may keep it. */
    default <T> List<T> queryBodies(Connection connection, String text, RowReader<T> reader, Object... values)
            throws SQLException {
        return queryByIndex(connection, text, reader, values);
    }

    default <T> Optional<T> first(Connection connection, String text, RowReader<T> reader, Object... values)
            throws SQLException {
        return query(connection, text, reader, values).stream().findFirst();
    }

    default <K, V> Map<K, V> map(
            Connection connection, String text, RowReader<Map.Entry<K, V>> reader, Object... values)
            throws SQLException {
        Map<K, V> found = new HashMap<>();
        query(connection, text, reader, values).forEach(entry -> found.put(entry.getKey(), entry.getValue()));
        return found;
    }

    /** Returns the first column of the first row, if there is one; 0 for NULL. */
    default Optional<Long> number(Connection connection, String text, Object... values) throws SQLException {
        return first(connection, text, row -> row.getLong(1), values);
    }

    /** @param sql translated */
    static <T> List<T> rows(Connection connection, String sql, RowReader<T> reader, Object... values)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, values);
            return reader.readAll(statement.executeQuery());
        }
    }

    static void bind(PreparedStatement statement, Object... values) throws SQLException {
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
    }
}

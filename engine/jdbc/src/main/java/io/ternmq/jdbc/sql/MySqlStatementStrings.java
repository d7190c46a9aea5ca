package io.ternmq.jdbc.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Writes to the log of a version 1 schema that has not been upgraded yet. Each transaction is one multi-statement string, so the
 * connection needs {@code allowMultiQueries}.
 */
final class MySqlStatementStrings extends MySqlDialect {

    /**
     * The SQL mode that makes a null in a NOT NULL column an error. A multi-statement string aborts its transaction by
     * causing this error on purpose.
     */
    private static final String STRICT = "STRICT_TRANS_TABLES";

    MySqlStatementStrings(String prefix, PacketLimit packet, ReadRouting routing) {
        super(prefix, 1, packet, routing);
    }

    @Override
    public void begin(Connection connection) throws SQLException {
        super.begin(connection);
        try (Statement statement = connection.createStatement()) {
            statement.execute("SELECT 1; SELECT 2");
        } catch (SQLException e) {
            if (SqlFailures.endsConnection(e)) {
                throw e;
            }
            throw new SQLException(
                    "the stored procedures of schema version 2 are missing or may not be executed, and without them the"
                            + " DataSource needs allowMultiQueries=true: run the script that 'tern schema mysql --from 1'"
                            + " prints, and grant EXECUTE",
                    e.getSQLState(),
                    e.getErrorCode(),
                    e);
        }
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET @tern_mode = @@SESSION.sql_mode, SESSION sql_mode = CONCAT(@@SESSION.sql_mode, ',"
                    + STRICT + "')");
        }
    }

    @Override
    public void end(Connection connection) throws SQLException {
        if (!connection.isClosed()) {
            try (Statement statement = connection.createStatement()) {
                statement.execute("SET SESSION sql_mode = @tern_mode");
            }
        }
    }

    @Override
    public void afterFailure(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("ROLLBACK");
        }
    }

    @Override
    public Map<Integer, AppendPosition> append(Connection connection, long log, List<PartitionMessage> messages)
            throws SQLException {
        Map<Integer, Integer> counts = new TreeMap<>();
        messages.forEach(each -> counts.merge(each.part(), 1, Integer::sum));
        Map<Integer, Integer> before = new HashMap<>();
        StringJoiner rows = new StringJoiner(", ");
        for (PartitionMessage each : messages) {
            int nth = before.merge(each.part(), 1, Integer::sum) - 1;
            rows.add("(" + each.part() + ", @n" + each.part() + " + " + nth + ", ?, ?, @t, ?, ?)");
        }
        String text = "BEGIN; " + lock(counts, log) + insertInto(log) + "VALUES " + rows + "; COMMIT; SELECT @t, "
                + join(counts.keySet(), ", ", part -> "@n" + part);
        try (PreparedStatement statement = connection.prepareStatement(sql(text))) {
            int index = 1;
            for (PartitionMessage each : messages) {
                statement.setString(index++, each.message().id());
                statement.setLong(index++, each.message().sentMs());
                statement.setString(index++, each.message().props());
                statement.setBytes(index++, each.message().body());
            }
            return placed(statement, counts.keySet());
        } catch (SQLException e) {
            if (isMissingValue(e)) { // one of the partitions is not in this log: nothing was stored
                afterFailure(connection);
                return Map.of();
            }
            throw e;
        }
    }

    /**
     * Returns SQL that locks each partition by updating its row. A non-locking read then stores the offset for each
     * partition's first new message in a variable. The variable is null if the partition does not write to this log.
     */
    private static String lock(Map<Integer, Integer> counts, long log) {
        Set<Integer> parts = counts.keySet();
        String updates = join(
                parts,
                "",
                part -> "UPDATE tern_part SET `next` = `next` + " + counts.get(part) + " WHERE id = " + part
                        + " AND log = " + log + "; ");
        String firsts =
                join(parts, ", ", part -> "MAX(IF(id = " + part + ", `next` - " + counts.get(part) + ", NULL))");
        return updates + "SELECT " + firsts + " INTO " + join(parts, ", ", part -> "@n" + part)
                + " FROM tern_part WHERE log = " + log + " AND id IN (" + join(parts, ", ", String::valueOf) + "); ";
    }

    private static String insertInto(long log) {
        return "SET @t = $now; INSERT INTO " + Dialect.logTable(log)
                + " (part, pos, id, sent_at, stored_at, props, body) ";
    }

    private static <T> String join(Collection<T> items, String separator, Function<T, String> text) {
        return items.stream().map(text).collect(Collectors.joining(separator));
    }

    /** Returns whether this is MySQL error 1048, "column cannot be null". */
    private static boolean isMissingValue(SQLException e) {
        return e.getErrorCode() == 1048;
    }

    private static Map<Integer, AppendPosition> placed(PreparedStatement statement, Iterable<Integer> parts)
            throws SQLException {
        Map<Integer, AppendPosition> placed = new HashMap<>();
        try (ResultSet row = lastRows(statement)) {
            row.next();
            long storedMs = row.getLong(1);
            int column = 2;
            for (int part : parts) {
                placed.put(part, new AppendPosition(row.getLong(column++), storedMs));
            }
        }
        return placed;
    }

    /** Skips to the result set of a multi-statement string in which only the last statement returns rows. */
    private static ResultSet lastRows(PreparedStatement statement) throws SQLException {
        boolean isRows = statement.execute();
        while (!isRows) {
            isRows = statement.getMoreResults();
            if (!isRows && statement.getUpdateCount() < 0) {
                throw new SQLException("no result set (expected: the rows of the last statement)");
            }
        }
        return Optional.ofNullable(statement.getResultSet())
                .orElseThrow(() -> new SQLException("no result set (expected: the rows of the last statement)"));
    }

    @Override
    public int move(Connection connection, long log, List<DueMessage> messages) throws SQLException {
        String text = String.join("; ", MySqlMove.statements(log, messages)) + "; " + MySqlMove.outcome(messages);
        try (PreparedStatement statement = connection.prepareStatement(sql(text));
                ResultSet row = lastRows(statement)) {
            row.next();
            return row.getInt(1);
        }
    }
}

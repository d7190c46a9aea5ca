package io.ternmq.jdbc.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Writes to the log of a version 1 schema that has not been upgraded yet. Each transaction is one multi-statement string, so the
 * connection needs {@code allowMultiQueries}. Immutable.
 */
final class MySqlStatementStrings implements MySqlLogWriter {

    /**
     * The SQL mode that makes a null in a NOT NULL column an error. A multi-statement string aborts its transaction by
     * causing this error on purpose.
     */
    private static final String STRICT = "STRICT_TRANS_TABLES";

    private final UnaryOperator<String> sql;

    MySqlStatementStrings(UnaryOperator<String> sql) {
        this.sql = sql;
    }

    @Override
    public void begin(Connection connection) throws SQLException {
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
        StringBuilder text = new StringBuilder("BEGIN; ");
        lock(text, counts, log, "");
        text.append("SET @t = ")
                .append(MySqlDialect.NOW)
                .append("; INSERT INTO tern_log_")
                .append(log % Dialect.LOG_TABLES);
        text.append(" (part, pos, id, sent_at, stored_at, props, body) VALUES ");
        Map<Integer, Integer> before = new HashMap<>();
        for (int i = 0; i < messages.size(); i++) {
            int part = messages.get(i).part();
            int nth = before.merge(part, 1, Integer::sum) - 1;
            text.append(i == 0 ? "(" : ", (")
                    .append(part)
                    .append(", @n")
                    .append(part)
                    .append(" + ");
            text.append(nth).append(", ?, ?, @t, ?, ?)");
        }
        text.append("; ");
        text.append("COMMIT; SELECT @t");
        counts.keySet().forEach(part -> text.append(", @n").append(part));
        try (PreparedStatement statement = connection.prepareStatement(sql.apply(text.toString()))) {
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
     * Appends SQL that locks each partition by updating its row. A non-locking read then stores the offset for each
     * partition's first new message in a variable. The variable is null if the partition does not write to this log.
     *
     * @param condition an operand such as {@code + @x} that makes the update fail if it is null; empty for none
     */
    private static void lock(StringBuilder text, Map<Integer, Integer> counts, long log, String condition) {
        counts.forEach((part, count) -> text.append("UPDATE tern_part SET `next` = `next` + ")
                .append(count)
                .append(condition)
                .append(" WHERE id = ")
                .append(part)
                .append(" AND log = ")
                .append(log)
                .append("; "));
        String sep = "SELECT ";
        for (Map.Entry<Integer, Integer> each : counts.entrySet()) {
            text.append(sep).append("MAX(IF(id = ").append(each.getKey()).append(", `next` - ");
            text.append(each.getValue()).append(", NULL))");
            sep = ", ";
        }
        sep = " INTO ";
        for (int part : counts.keySet()) {
            text.append(sep).append("@n").append(part);
            sep = ", ";
        }
        text.append(" FROM tern_part WHERE log = ").append(log).append(" AND id IN (");
        text.append(counts.keySet().stream().map(String::valueOf).collect(Collectors.joining(", ")));
        text.append("); ");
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
        Map<Integer, Integer> counts = new TreeMap<>();
        messages.forEach(each -> counts.merge(each.part(), 1, Integer::sum));
        String seqs = messages.stream().map(each -> Long.toString(each.seq())).collect(Collectors.joining(", "));
        StringBuilder text = new StringBuilder("BEGIN; SET @c = NULL; SELECT name INTO @c FROM tern_chore"
                + " WHERE name = 'move' FOR UPDATE SKIP LOCKED; ");
        // @m becomes null if another process is moving due messages, or if a row is locked, deleted or postponed. A
        // null @m aborts the transaction.
        text.append("SELECT COUNT(*) INTO @w FROM tern_waiting FORCE INDEX (PRIMARY)")
                .append(" WHERE @c IS NOT NULL AND half IS NULL AND due <= ")
                .append(MySqlDialect.NOW);
        text.append(" + ")
                .append(MySqlDialect.CLOCK_SLACK_MS)
                .append(" AND seq IN (")
                .append(seqs);
        text.append(") FOR UPDATE SKIP LOCKED; SET @m = IF(@c IS NULL OR @w <> ")
                .append(messages.size());
        text.append(", NULL, 0); ");
        lock(text, counts, log, " + @m");
        text.append("SET @t = ")
                .append(MySqlDialect.NOW)
                .append("; INSERT INTO tern_log_")
                .append(log % Dialect.LOG_TABLES);
        text.append(" (part, pos, id, sent_at, stored_at, props, body) SELECT w.part, CASE w.part ");
        counts.keySet()
                .forEach(part -> text.append("WHEN ")
                        .append(part)
                        .append(" THEN @n")
                        .append(part)
                        .append(' '));
        text.append("END + ROW_NUMBER() OVER (PARTITION BY w.part ORDER BY w.due, w.seq) - 1, w.id, w.sent_at, @t,");
        text.append(" w.props, w.body FROM tern_waiting w WHERE w.seq IN (")
                .append(seqs)
                .append("); ");
        messages.forEach(each -> text.append("DELETE FROM tern_waiting WHERE seq = " + each.seq() + "; "));
        text.append("COMMIT");
        try (PreparedStatement statement = connection.prepareStatement(sql.apply(text.toString()))) {
            finish(statement);
            return messages.size();
        } catch (SQLException e) {
            if (isMissingValue(e)) {
                afterFailure(connection);
                return -1;
            }
            throw e;
        }
    }

    private static void finish(PreparedStatement statement) throws SQLException {
        boolean isRows = statement.execute();
        while (isRows || statement.getUpdateCount() >= 0) {
            isRows = statement.getMoreResults();
        }
    }
}

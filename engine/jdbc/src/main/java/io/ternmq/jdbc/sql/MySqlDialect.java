package io.ternmq.jdbc.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * MariaDB and MySQL: a string of statements does what takes several. Rows are locked one by one and by their key: for {@code IN}
 * MariaDB walked the whole small table, and locked rows that others held.
 */
public final class MySqlDialect implements Dialect {

    private static final String NOW = "(TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000)";

    /** Has a missing value fail where a column must have one, instead of becoming 0. */
    private static final String STRICT = "STRICT_TRANS_TABLES";

    /** Who looks for messages that are due knows the database's clock about so well. */
    private static final int CLOCK_SLACK_MS = 500;

    private final String prefix;

    /**
     * Speaks to tables whose names begin with something.
     *
     * @param prefix such as {@code tern_}
     */
    public MySqlDialect(String prefix) {
        this.prefix = prefix;
    }

    @Override
    public String family() {
        return "mysql";
    }

    @Override
    public String sql(String text) {
        return text.replace("$now", NOW)
                .replace("$progress", PREFIX + "claim")
                .replace("$present", PREFIX + "process")
                .replace(PREFIX, prefix);
    }

    @Override
    public String insertNew(String text) {
        return sql(text).replaceFirst("INSERT", "INSERT IGNORE");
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
                    "several statements in one string are refused: add allowMultiQueries=true to the JDBC URL of the"
                            + " DataSource (" + e.getMessage() + ")",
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
    public Map<Integer, Placed> append(Connection connection, long log, List<PartMessage> messages)
            throws SQLException {
        Map<Integer, Integer> counts = new TreeMap<>();
        messages.forEach(each -> counts.merge(each.part(), 1, Integer::sum));
        StringBuilder text = new StringBuilder("BEGIN; ");
        lock(text, counts, log, "");
        text.append("SET @t = ").append(NOW).append("; INSERT INTO tern_log_").append(log % LOG_TABLES);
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
        try (PreparedStatement statement = connection.prepareStatement(sql(text.toString()))) {
            int index = 1;
            for (PartMessage each : messages) {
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
     * The next position of each partition becomes a variable, or nothing where it is not in this log. To change a row is to lock it; what is read
     * afterwards is not locked, so that it may be read at once.
     *
     * @param condition makes it fail where it is null, as {@code  + @x}; empty for none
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

    /** 1048: a column cannot be null. */
    private static boolean isMissingValue(SQLException e) {
        return e.getErrorCode() == 1048;
    }

    private static Map<Integer, Placed> placed(PreparedStatement statement, Iterable<Integer> parts)
            throws SQLException {
        Map<Integer, Placed> placed = new HashMap<>();
        try (ResultSet row = lastRows(statement)) {
            row.next();
            long storedMs = row.getLong(1);
            int column = 2;
            for (int part : parts) {
                placed.put(part, new Placed(row.getLong(column++), storedMs));
            }
        }
        return placed;
    }

    /** Goes through the results of a string whose last statement alone yields rows. */
    private static ResultSet lastRows(PreparedStatement statement) throws SQLException {
        boolean isRows = statement.execute();
        while (!isRows) {
            isRows = statement.getMoreResults();
            if (!isRows && statement.getUpdateCount() < 0) {
                throw new SQLException("no rows came (expected: those of the last statement)");
            }
        }
        return Optional.ofNullable(statement.getResultSet())
                .orElseThrow(() -> new SQLException("no rows came (expected: those of the last statement)"));
    }

    @Override
    public int move(Connection connection, long log, List<DueMessage> messages) throws SQLException {
        Map<Integer, Integer> counts = new TreeMap<>();
        messages.forEach(each -> counts.merge(each.part(), 1, Integer::sum));
        String seqs = messages.stream().map(each -> Long.toString(each.seq())).collect(Collectors.joining(", "));
        StringBuilder text = new StringBuilder("BEGIN; SET @c = NULL; SELECT name INTO @c FROM tern_chore"
                + " WHERE name = 'move' FOR UPDATE SKIP LOCKED; ");
        // Where another one moves at this moment, or one of them was taken back or put off, there is no end to add to:
        // the
        // string fails before anything is moved.
        text.append("SELECT COUNT(*) INTO @w FROM tern_waiting FORCE INDEX (PRIMARY)")
                .append(" WHERE @c IS NOT NULL AND half IS NULL AND due <= ")
                .append(NOW);
        text.append(" + ").append(CLOCK_SLACK_MS).append(" AND seq IN (").append(seqs);
        text.append(") FOR UPDATE SKIP LOCKED; SET @m = IF(@c IS NULL OR @w <> ")
                .append(messages.size());
        text.append(", NULL, 0); ");
        lock(text, counts, log, " + @m");
        text.append("SET @t = ").append(NOW).append("; INSERT INTO tern_log_").append(log % LOG_TABLES);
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
        try (PreparedStatement statement = connection.prepareStatement(sql(text.toString()))) {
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

    @Override
    public Optional<Set<Long>> movable(Connection connection, List<DueMessage> messages) throws SQLException {
        String seqs = messages.stream().map(each -> Long.toString(each.seq())).collect(Collectors.joining(", "));
        // The mover's row comes first in the join: without its lock there is no result and no row is touched.
        String select = "SELECT w.seq FROM tern_chore c LEFT JOIN tern_waiting w FORCE INDEX (PRIMARY) ON w.seq IN ("
                + seqs + ") AND w.half IS NULL AND w.due <= $now + " + CLOCK_SLACK_MS
                + " WHERE c.name = 'move' FOR UPDATE SKIP LOCKED";
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql(select))) {
            Set<Long> movable = new HashSet<>();
            boolean hasLock = false;
            while (rows.next()) {
                hasLock = true;
                long seq = rows.getLong(1);
                if (!rows.wasNull()) {
                    movable.add(seq);
                }
            }
            return hasLock ? Optional.of(movable) : Optional.empty();
        }
    }

    private static void finish(PreparedStatement statement) throws SQLException {
        boolean isRows = statement.execute();
        while (isRows || statement.getUpdateCount() >= 0) {
            isRows = statement.getMoreResults();
        }
    }

    @Override
    public int turn(Connection connection, long log, long following) throws SQLException {
        // What is assigned first is seen by what follows, so the order matters.
        String update = "UPDATE tern_part SET earlier = LTRIM(CONCAT(earlier, ' ', log, ':', `first`)),"
                + " `first` = `next`, log = ? WHERE log = ?";
        try (PreparedStatement statement = connection.prepareStatement(sql(update))) {
            statement.setLong(1, following);
            statement.setLong(2, log);
            return statement.executeUpdate();
        }
    }

    @Override
    public boolean[] note(Connection connection, List<ClaimNote> notes) throws SQLException {
        StringBuilder text = new StringBuilder("BEGIN; SET @t = ").append(NOW).append("; ");
        for (int i = 0; i < notes.size(); i++) {
            ClaimNote note = notes.get(i);
            String key = " WHERE grp = " + note.group() + " AND part = " + note.part() + " AND epoch = " + note.epoch();
            text.append("SET @r")
                    .append(i)
                    .append(" = 0; SELECT 1 INTO @r")
                    .append(i)
                    .append(" FROM tern_claim");
            text.append(key)
                    .append(" FOR UPDATE; UPDATE tern_claim SET done = ")
                    .append(note.done());
            text.append(", mark = ")
                    .append(note.mark())
                    .append(", open = ?, noted = @t")
                    .append(key)
                    .append("; ");
        }
        text.append("COMMIT; SELECT ");
        for (int i = 0; i < notes.size(); i++) {
            text.append(i == 0 ? "@r" : ", @r").append(i);
        }
        boolean[] noted = new boolean[notes.size()];
        try (PreparedStatement statement = connection.prepareStatement(sql(text.toString()))) {
            for (int i = 0; i < notes.size(); i++) {
                statement.setString(i + 1, notes.get(i).open());
            }
            try (ResultSet row = lastRows(statement)) {
                row.next();
                for (int i = 0; i < noted.length; i++) {
                    noted[i] = row.getInt(i + 1) == 1;
                }
            }
        }
        return noted;
    }

    /** What is changed again and again is found as quickly as before: old versions are kept elsewhere. */
    @Override
    public boolean appendsNotes() {
        return false;
    }

    @Override
    public void gather(Connection connection, int group, int part) {
        // notes are in the claims themselves
    }

    @Override
    public boolean beat(Connection connection, String process, long leaseMs) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement(sql("UPDATE tern_process SET until = $now + ? WHERE id = ?"))) {
            statement.setLong(1, leaseMs);
            statement.setString(2, process);
            return statement.executeUpdate() == 1;
        }
    }

    @Override
    public void truncate(Connection connection, String table) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET @tern_wait = @@SESSION.lock_wait_timeout, SESSION lock_wait_timeout = 1");
            try {
                statement.execute(sql("TRUNCATE TABLE " + table));
            } finally {
                statement.execute("SET SESSION lock_wait_timeout = @tern_wait");
            }
        }
    }
}

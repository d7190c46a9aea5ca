package io.ternmq.jdbc;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Empties log tables, by TRUNCATE or in batches of rows. Not thread-safe. */
final class LogTable {

    private static final Logger LOG = LoggerFactory.getLogger(LogTable.class);

    private static final int ROWS = 1_000;

    /** Deleting pauses after this time, so that a connection of the application's pool is not held for long. */
    private static final long DELETING_NANOS = Duration.ofMillis(250).toNanos();

    private static final RowKey START = new RowKey(Integer.MIN_VALUE, 0);

    private final Dialect dialect;
    private final boolean truncates;
    private final LongSupplier nanoTime;
    private boolean isWarned;

    /** The log whose rows are being deleted, and the key to continue from. */
    private long deletingLog = -1;

    private RowKey resumeAt = START;

    private record RowKey(int part, long pos) {}

    LogTable(Dialect dialect, boolean truncates, LongSupplier nanoTime) {
        this.dialect = dialect;
        this.truncates = truncates;
        this.nanoTime = nanoTime;
    }

    /**
     * Empties a log table, or a part of it. Returns false if rows remain to be deleted by another call.
     *
     * @param kept the ids of the partitions whose rows stay
     * @param condition in SQL; each statement deletes only if it is true
     */
    boolean empty(Connection connection, long number, Set<Integer> kept, String condition) throws SQLException {
        String table = Dialect.logTable(number);
        if (number != deletingLog) {
            if (truncates && kept.isEmpty() && truncate(connection, table, condition)) {
                return true;
            }
            deletingLog = number;
            resumeAt = START;
        }
        return delete(connection, table, kept, condition);
    }

    /** Returns whether only the kept rows remain. If not, the next deletion starts from the beginning. */
    boolean confirmEmpty(Connection connection, long number, Set<Integer> kept) throws SQLException {
        deletingLog = -1;
        String table = Dialect.logTable(number);
        RowKey next = find(connection, table, START);
        while (next != null && kept.contains(next.part())) {
            next = findAfter(connection, table, lastOfRun(next.part(), kept));
        }
        return next == null;
    }

    /** Returns false if the user lacks the privilege. */
    private boolean truncate(Connection connection, String table, String condition) throws SQLException {
        try {
            dialect.truncate(connection, table, condition);
            return true;
        } catch (SQLException e) {
            if (!SqlFailures.isForbidden(e)) {
                throw e;
            }
            dialect.afterFailure(connection);
            if (!isWarned) {
                isWarned = true;
                LOG.warn(
                        "Deleting old messages row by row, which is slow, because the database user may "
                                + "not truncate the table {}; grant it the {} privilege: {}",
                        dialect.sql(table),
                        dialect.isMySql() ? "DROP" : "TRUNCATE",
                        e.getMessage());
            }
        }
        return false;
    }

    /** Deletes in primary key order, so that dead rows are scanned only once. */
    private boolean delete(Connection connection, String table, Set<Integer> kept, String condition)
            throws SQLException {
        long beganNanos = nanoTime.getAsLong();
        RowKey next = find(connection, table, resumeAt);
        while (next != null) {
            boolean isKept = kept.contains(next.part());
            if (isKept) {
                resumeAt = new RowKey(lastOfRun(next.part(), kept), Long.MAX_VALUE);
            } else {
                String delete = "DELETE FROM " + table + " WHERE part = ? AND pos >= ? AND pos < ? AND " + condition;
                dialect.update(connection, delete, next.part(), next.pos(), next.pos() + ROWS);
                resumeAt = new RowKey(next.part(), next.pos() + ROWS);
            }
            if (nanoTime.getAsLong() - beganNanos > DELETING_NANOS) {
                return false;
            }
            next = isKept ? findAfter(connection, table, resumeAt.part()) : find(connection, table, resumeAt);
        }
        return true;
    }

    /** Consecutive kept partitions are skipped with one query, since a group can hold thousands. */
    private static int lastOfRun(int part, Set<Integer> kept) {
        int last = part;
        while (kept.contains(last + 1)) {
            last++;
        }
        return last;
    }

    private @Nullable RowKey find(Connection connection, String table, RowKey from) throws SQLException {
        RowKey same = first(connection, table, "part = ? AND pos >= ?", from.part(), from.pos());
        return same != null ? same : findAfter(connection, table, from.part());
    }

    private @Nullable RowKey findAfter(Connection connection, String table, int part) throws SQLException {
        return first(connection, table, "part > ?", part);
    }

    private @Nullable RowKey first(Connection connection, String table, String condition, Object... values)
            throws SQLException {
        String select = "SELECT part, pos FROM " + table + " WHERE " + condition + " ORDER BY part, pos LIMIT 1";
        return dialect.first(connection, select, row -> new RowKey(row.getInt(1), row.getLong(2)), values)
                .orElse(null);
    }
}

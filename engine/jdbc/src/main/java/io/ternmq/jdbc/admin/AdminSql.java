package io.ternmq.jdbc.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.Statements;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Runs statements for a caller that may block. Each statement borrows a connection separately, so that a long scan does
 * not occupy a connection of the application's pool throughout. Thread-safe.
 */
record AdminSql(Session session, Dialect dialect, Duration timeout) {
    private static final String OPERATION = "an admin request";

    <T> T await(CompletableFuture<T> result) {
        return Awaiting.get(result, timeout);
    }

    <T> T call(Session.Work<T> work) {
        return await(session.submit(OPERATION, work));
    }

    /** @param select as for {@link Dialect#sql} */
    <T> List<T> list(String select, Statements.RowReader<T> reader, List<?> values) {
        for (Object value : values) {
            if (value instanceof String text && text.indexOf(0) >= 0) { // PostgreSQL rejects the NUL character
                throw AdminException.invalid("text: '" + text.replace("\0", "\\0") + "' (expected: no NUL character)");
            }
        }
        return call(connection -> dialect.query(connection, select, reader, values.toArray()));
    }

    List<Long> numbers(String select, Object... values) {
        return list(select, row -> row.getLong(1), List.of(values));
    }

    /** Returns an SQL {@code IN} condition for a column. The caller binds the values. */
    static String in(String column, Collection<?> values) {
        return values.isEmpty() ? "1 = 0" : column + " IN (?" + ", ?".repeat(values.size() - 1) + ")";
    }
}

package io.ternmq.jdbc.state;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.runtime.message.Awaiting;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Text values by space and name, and named leases. Thread-safe. The methods block, so they must
 * not be called from an event loop or a session's thread. Failures are {@link io.ternmq.TernMQException}s.
 */
public final class SharedState {

    private static final int LEASE_BYTES_MAX = 64;

    private final Session session;
    private final Dialect dialect;
    private final EntryRows rows;
    private final String process;

    /** @param process the holder of the leases that this object acquires */
    public SharedState(Session session, Dialect dialect, String process) {
        this.session = session;
        this.dialect = dialect;
        this.rows = new EntryRows(dialect);
        this.process = process;
    }

    /**
     * Lists the entries whose names sort after {@code after}, in byte order. Pass an empty string to start at the first
     * entry.
     */
    public List<Entry> list(String space, String after, int countMax) {
        return call(space, connection -> rows.list(connection, space, after, countMax));
    }

    /** Returns a number that changes whenever an entry of the space changes; 0 if the space is empty. */
    public long stamp(String space) {
        return call(space, connection -> rows.stamp(connection, space));
    }

    /**
     * Changes a value atomically, and returns the new one. An empty Optional means that the entry does not exist.
     *
     * @param change runs on the session's thread and must not block; is repeated after a conflict or a lost connection
     */
    public Optional<String> update(String space, String name, UnaryOperator<Optional<String>> change) {
        return call(space, connection -> rows.update(connection, space, name, change));
    }

    /** Takes or renews a lease for a time on the database's clock. Returns false if another process holds it. */
    public boolean acquire(String lease, Duration time) {
        return call(lease, connection -> acquire(connection, lease, time));
    }

    /** Like {@link #acquire(String, Duration)}, on the thread that holds the connection. */
    public boolean acquire(Connection connection, String lease, Duration time) throws SQLException {
        EntryRows.checkName("lease", lease, LEASE_BYTES_MAX);
        String update =
                "UPDATE tern_chore SET owner = ?, until = $now + ? WHERE name = ? AND (owner = ? OR until <= $now)";
        String insert = "INSERT INTO tern_chore (owner, until, name) VALUES (?, $now + ?, ?)";
        return dialect.update(connection, update, process, time.toMillis(), lease, process) == 1
                || dialect.insertIfAbsent(connection, insert, process, time.toMillis(), lease);
    }

    /** Ends a lease early, if this process holds it. */
    public void release(String lease) {
        call(lease, connection -> release(connection, lease));
    }

    /** Like {@link #release(String)}, on the thread that holds the connection. Returns whether the lease was held. */
    public boolean release(Connection connection, String lease) throws SQLException {
        String update = "UPDATE tern_chore SET owner = NULL, until = 0 WHERE name = ? AND owner = ?";
        return dialect.update(connection, update, lease, process) == 1;
    }

    private <T> T call(String what, Session.Work<T> work) {
        return Awaiting.get(session.submit("accessing '" + what + "'", work));
    }
}

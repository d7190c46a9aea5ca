package io.ternmq.jdbc.retention;

import io.ternmq.jdbc.sql.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;

/**
 * Lets one process at a time apply the queue's retention time. Earlier versions would delete more, so each change of
 * the rules has a new lease in {@code tern_chore}, and holds the older ones for ever. Confined to one session's thread.
 */
public final class RetentionLease {
    /** How long a process keeps deleting. It stops well before the lease expires and another process can take over. */
    public static final Duration TURN = Duration.ofSeconds(40);

    /** The lease of versions that keep the messages that a group is owed. */
    public static final String NAME = "hold";

    /** The lease of the versions with retention per topic, up to 0.5. The versions before them use {@code keep}. */
    private static final String PER_TOPIC = "retain";

    private static final long LEASE_MS = 60_000;

    /** A new lease is free once an earlier version has finished its turn. */
    private static final String INSERT =
            "INSERT INTO tern_chore (name, until) VALUES (?, $now + " + (TURN.toMillis() + LEASE_MS) / 2 + ")";

    private final RetentionRows stored;
    private final Dialect dialect;
    private final String process;
    private final Map<String, Long> explicit;
    private boolean knowsTime;
    private boolean isStarted;

    public enum Outcome {
        ACQUIRED,
        TAKEN,
        /** The applications may have a longer retention time, which an earlier version has not stored. */
        TIME_UNKNOWN
    }

    /**
     * @param explicit the values that this process was given, by their names in {@link RetentionRows}
     * @param knowsTime false for a server without a retention time of its own
     */
    public RetentionLease(RetentionRows stored, String process, Map<String, Long> explicit, boolean knowsTime) {
        this.stored = stored;
        this.dialect = stored.dialect();
        this.process = process;
        this.explicit = explicit;
        this.knowsTime = knowsTime;
    }

    /**
     * Stores the explicit settings, and locks out earlier versions. Later calls only repair what a failover has lost,
     * so that the settings of the process that started last prevail.
     */
    public void prepare(Connection connection) throws SQLException {
        stored.store(connection, explicit, !isStarted);
        isStarted = true;
        boolean exists = dialect.number(connection, "SELECT 1 FROM tern_chore WHERE name = ?", NAME)
                .isPresent();
        knowsTime = knowsTime
                || exists
                || dialect.number(connection, "SELECT id FROM tern_topic LIMIT 1")
                        .isEmpty();
        if (!knowsTime) {
            return;
        }
        if (!exists) {
            dialect.insertIfAbsent(connection, INSERT, PER_TOPIC);
        }
        String lock = "UPDATE tern_chore SET until = ? WHERE name IN ('keep', ?) AND until < ?";
        dialect.update(connection, lock, Long.MAX_VALUE, PER_TOPIC, Long.MAX_VALUE);
        if (!exists) {
            dialect.insertIfAbsent(connection, INSERT, NAME);
        }
    }

    public Outcome acquire(Connection connection) throws SQLException {
        prepare(connection);
        if (!knowsTime) {
            return Outcome.TIME_UNKNOWN;
        }
        String update =
                "UPDATE tern_chore SET owner = ?, until = $now + " + LEASE_MS + " WHERE name = ? AND until <= $now";
        return dialect.update(connection, update, process, NAME) > 0 ? Outcome.ACQUIRED : Outcome.TAKEN;
    }

    /** Returns whether this process has taken the latest turn. */
    public boolean wasLastHolder(Connection connection) throws SQLException {
        return dialect.number(connection, "SELECT 1 FROM tern_chore WHERE name = ? AND owner = ?", NAME, process)
                .isPresent();
    }

    /** Locks out the versions that would empty whole log tables regardless of a topic's own retention. */
    static void requirePerTopic(Connection connection, Dialect dialect) throws SQLException {
        dialect.insertIfAbsent(connection, INSERT, PER_TOPIC);
        dialect.update(connection, "UPDATE tern_chore SET until = ? WHERE name = 'keep'", Long.MAX_VALUE);
    }
}

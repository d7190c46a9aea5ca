package io.ternmq.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The database-specific SQL. Each operation takes a connection in auto-commit mode and runs as one transaction. The
 * database never waits for this process in the middle of that transaction. Thread-safe.
 */
public interface Dialect extends Statements {

    /** The number of log tables; log number N is stored in table {@code N % LOG_TABLES}. */
    int LOG_TABLES = 8;

    /** The table name prefix used in the source code; replaced by the configured one. */
    String PREFIX = "tern_";

    List<String> ONCE_KEY = List.of("grp", "part", "pos");

    List<String> SENT_KEY = List.of("high", "low");

    /** Returns the schema script family: {@code postgresql} or {@code mysql}. */
    String family();

    default boolean isMySql() {
        return family().equals("mysql");
    }

    static String logTable(long log) {
        return "tern_log_" + log % LOG_TABLES;
    }

    /**
     * Returns a dialect that qualifies every name, for statements on the application's connections.
     *
     * @param schema the queue's schema; on MySQL and MariaDB, its database
     */
    Dialect qualifiedBy(String schema);

    /**
     * Initializes a new connection.
     *
     * @throws SQLException also if the connection is unsuitable; the message says what to change
     */
    default void begin(Connection connection) throws SQLException {}

    /** Restores a connection's settings before it is closed or returned to a pool. */
    default void end(Connection connection) throws SQLException {}

    /** Rolls back anything that a failed statement left open, so that the connection can be reused. */
    default void afterFailure(Connection connection) throws SQLException {}

    /**
     * Rejects a server configuration that cannot work. Called once, at startup.
     *
     * @param connection in auto-commit mode
     * @throws SQLException with a message that names the setting
     */
    default void checkServer(Connection connection) throws SQLException {}

    /**
     * Returns the setting with which the server acknowledges a commit before its fsync, and the value to use instead. A
     * setting that a client can override is not returned, but overridden from now on.
     */
    Optional<String> settingWithoutFsync(Connection connection) throws SQLException;

    /** Returns the largest sum of {@link NewMessage#encodedBytesMax} that is guaranteed to fit in one statement. */
    default long statementBytesMax() {
        return Long.MAX_VALUE;
    }

    /**
     * Rejects messages that the server would not accept in one statement.
     *
     * @throws io.ternmq.InvalidRequestException naming the server's limit
     */
    default void checkSize(List<NewMessage> messages) {}

    /**
     * Deletes rows without waiting for application transactions; locked rows are skipped.
     *
     * @param table its name with the default prefix
     * @param key the columns of its primary key, all integers
     * @param condition selects the rows; as for {@link #sql}
     * @return the number of deleted rows
     * @throws SQLException if it fails; some rows may already be deleted
     */
    default int deleteUnlocked(Connection connection, String table, List<String> key, String condition)
            throws SQLException {
        String columns = String.join(", ", key);
        try (Statement statement = connection.createStatement()) {
            return statement.executeUpdate(sql("DELETE FROM " + table + " WHERE (" + columns + ") IN (SELECT " + columns
                    + " FROM " + table + " WHERE " + condition + " FOR UPDATE SKIP LOCKED)"));
        }
    }

    /**
     * Returns an expression that hashes the number, partition, message id and send time of a row of
     * {@code tern_waiting}.
     *
     * @param alias of the table
     */
    String waitingStamp(String alias);

    /** Like {@link #deleteUnlocked}, in one statement, for the rows of {@code tern_waiting} with these keys. */
    int deleteWaiting(Connection connection, List<WaitingKey> keys) throws SQLException;

    /**
     * Appends messages.
     *
     * @param log the number of the partitions' current log
     * @param messages at least one; in order within each partition; either all of them have a deduplication id, or none
     *     has
     * @return the first offset by partition; a partition that was deleted or has rolled over is absent, and its
     *     messages are not stored
     * @throws SQLException if it fails; nothing was stored, unless {@link SqlFailures#mayHaveCommitted}
     */
    Map<Integer, AppendPosition> append(Connection connection, long log, List<PartitionMessage> messages)
            throws SQLException;

    /**
     * Moves due messages to the log.
     *
     * @param log the number of the partitions' current log
     * @param messages at least one, in order
     * @return the number moved; -1 if another process is currently moving due messages, or if the log has rolled over
     * @throws SQLException if it fails; nothing was moved, unless {@link SqlFailures#mayHaveCommitted}
     */
    int move(Connection connection, long log, List<DueMessage> messages) throws SQLException;

    /**
     * Finds the messages that {@link #move} could move to the log now. The remaining messages have been deleted or
     * postponed, or are locked by a transaction that is cancelling them.
     *
     * @param messages at least one
     * @return the keys of the movable messages; empty if another process is currently moving due messages, or if this
     *     dialect's {@code move} already skips the unmovable ones
     */
    default Optional<Set<Long>> movable(Connection connection, List<DueMessage> messages) throws SQLException {
        return Optional.empty();
    }

    /**
     * Waits for the running writes that carry the topic's {@link TopicSize}. Later ones wait for the end of the
     * connection's transaction, and then see its changes.
     */
    void excludeOrderedWrites(Connection connection, int topic) throws SQLException;

    /** Switches all partitions that write to one log over to a new log. */
    void rollOver(Connection connection, long log, long nextLog) throws SQLException;

    /**
     * Stores checkpoints of group progress.
     *
     * @param checkpoints at least one
     * @return for each checkpoint, whether its epoch was current; stale ones are not stored
     * @throws SQLException if it fails; nothing was stored, unless {@link SqlFailures#mayHaveCommitted}
     */
    boolean[] checkpoint(Connection connection, List<ClaimCheckpoint> checkpoints) throws SQLException;

    /**
     * Returns whether checkpoints and heartbeats are appended to tern_note and tern_beat, instead of updating
     * tern_claim and tern_process. InnoDB needs no such tables, because it keeps old row versions in the undo log.
     */
    default boolean appendsCheckpoints() {
        return false;
    }

    /**
     * Copies the latest appended checkpoint into the partition's row in tern_claim. Called before the partition changes
     * owner.
     */
    default void mergeCheckpoint(Connection connection, int group, int part) throws SQLException {}

    /**
     * Writes a process's heartbeat.
     *
     * @param leaseMs how long the process counts as alive from now on
     * @return false if it has no row in tern_process
     * @throws SQLException if it fails; nothing was written, unless {@link SqlFailures#mayHaveCommitted}
     */
    default boolean heartbeat(Connection connection, String process, long leaseMs) throws SQLException {
        return update(connection, "UPDATE tern_process SET until = $now + ? WHERE id = ?", leaseMs, process) == 1;
    }

    /**
     * Truncates a table with a short lock timeout.
     *
     * @param table its name with the default prefix
     * @param condition nothing happens unless it is true on the same server; as for {@link #sql}
     */
    void truncate(Connection connection, String table, String condition) throws SQLException;
}

package io.ternmq.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What differs between databases. Each of these is one transaction that does not wait for this process. Thread-safe.
 */
public interface Dialect {

    /** So many log tables there are; number N lies in the table N mod this. */
    int LOG_TABLES = 8;

    /** What the names of all tables begin with in the sources, whatever they begin with in the database. */
    String PREFIX = "tern_";

    /** The primary key of {@code tern_once}. */
    List<String> ONCE_KEY = List.of("grp", "part", "pos");

    /**
     * Which schema scripts are for it.
     *
     * @return {@code postgresql} or {@code mysql}
     */
    String family();

    /**
     * Makes a statement of one that is written for all databases.
     *
     * @param text with names that begin with {@link #PREFIX}, and {@code $now} for the time in milliseconds; {@code $progress} stands for
     *             tern_claim, and {@code $present} for tern_process, with what was noted last
     * @return for this database
     */
    String sql(String text);

    /**
     * An insertion that does nothing where the key is there already.
     *
     * @param text begins with {@code INSERT INTO}
     * @return for this database
     */
    String insertNew(String text);

    /**
     * Sets a new connection up.
     *
     * @param connection commits each statement by itself
     * @throws SQLException also where the connection is not fit for us; its message says what to change
     */
    void begin(Connection connection) throws SQLException;

    /**
     * Leaves a connection as it was found.
     *
     * @param connection will be closed, perhaps by giving it back to a pool
     * @throws SQLException when it is broken
     */
    void end(Connection connection) throws SQLException;

    /**
     * Ends what a statement may have left open that failed.
     *
     * @param connection is used again
     * @throws SQLException when it is broken
     */
    void afterFailure(Connection connection) throws SQLException;

    /**
     * Rejects a server configuration that cannot work. Called once, at startup.
     *
     * @param connection in auto-commit mode
     * @throws SQLException with a message that names the setting
     */
    default void checkServer(Connection connection) throws SQLException {}

    /**
     * The limit of a batch.
     *
     * @return the largest sum of {@link NewMessage#encodedBytesMax} that certainly fits in one statement
     */
    default long statementBytesMax() {
        return Long.MAX_VALUE;
    }

    /**
     * Rejects messages that the server would not accept in one statement.
     *
     * @param messages that must be stored together
     * @throws io.ternmq.InvalidRequestException naming the server's limit
     */
    default void checkSize(List<NewMessage> messages) {}

    /**
     * Deletes rows without waiting for any transaction of the application. Rows that one has locked are left.
     *
     * @param connection in auto-commit mode
     * @param table      its name with the default prefix
     * @param key        the columns of its primary key, all integers
     * @param condition  selects the rows; as for {@link #sql}
     * @throws SQLException as the driver throws it; some rows may be deleted by then
     */
    default void deleteUnlocked(Connection connection, String table, List<String> key, String condition)
            throws SQLException {
        String columns = String.join(", ", key);
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(sql("DELETE FROM " + table + " WHERE (" + columns + ") IN (SELECT " + columns
                    + " FROM " + table + " WHERE " + condition + " FOR UPDATE SKIP LOCKED)"));
        }
    }

    /**
     * Appends messages.
     *
     * @param connection commits each statement by itself
     * @param log        the number of the log where their partitions are
     * @param messages   at least one; those of one partition in order
     * @return where they are, by partition; a partition is missing, and so are its messages, where it is in another log or gone
     * @throws SQLException when nothing was stored, unless {@link SqlFailures#endsConnection}
     */
    Map<Integer, Placed> append(Connection connection, long log, List<PartMessage> messages) throws SQLException;

    /**
     * Moves messages that are due to the log.
     *
     * @param connection commits each statement by itself
     * @param log        the number of the log where their partitions are
     * @param messages   at least one, in order
     * @return how many; -1 when somebody else does so at this moment, or the log is another one by now
     * @throws SQLException when nothing was moved, unless {@link SqlFailures#endsConnection}
     */
    int move(Connection connection, long log, List<DueMessage> messages) throws SQLException;

    /**
     * Finds the messages that {@link #move} could move now. The others are gone, postponed, or locked by a transaction that is
     * cancelling them.
     *
     * @param connection in auto-commit mode
     * @param messages   at least one
     * @return their keys; empty if another process is moving, or if {@code move} skips such messages by itself
     * @throws SQLException as the driver throws it
     */
    default Optional<Set<Long>> movable(Connection connection, List<DueMessage> messages) throws SQLException {
        return Optional.empty();
    }

    /**
     * Has all partitions that are in one log go on in another one.
     *
     * @param connection commits each statement by itself
     * @param log        the number of the old log
     * @param following  the number of the new one
     * @return how many partitions
     * @throws SQLException when it could not be done
     */
    int turn(Connection connection, long log, long following) throws SQLException;

    /**
     * Notes how groups stand.
     *
     * @param connection commits each statement by itself
     * @param notes      at least one
     * @return for each note whether the claim was still the owner's; what was not is not noted
     * @throws SQLException when nothing was noted, unless {@link SqlFailures#endsConnection}
     */
    boolean[] note(Connection connection, List<ClaimNote> notes) throws SQLException;

    /**
     * Whether notes and heartbeats are rows of their own, in tern_note and tern_beat.
     *
     * @return false where they change the rows of tern_claim and tern_process
     */
    boolean appendsNotes();

    /**
     * Has a claim say what its owner noted last, before it goes to another one.
     *
     * @param connection commits each statement by itself
     * @param group      which group
     * @param part       which partition
     * @throws SQLException when it could not be done
     */
    void gather(Connection connection, int group, int part) throws SQLException;

    /**
     * Says that a process is there.
     *
     * @param connection commits each statement by itself
     * @param process    which one
     * @param leaseMs    for how long it counts as present from now on
     * @return false when it has no row in tern_process
     * @throws SQLException when nothing was said, unless {@link SqlFailures#endsConnection}
     */
    boolean beat(Connection connection, String process, long leaseMs) throws SQLException;

    /**
     * Empties a table without waiting long for others who use it.
     *
     * @param connection commits each statement by itself
     * @param table      its name in the sources
     * @throws SQLException when it could not be emptied now
     */
    void truncate(Connection connection, String table) throws SQLException;
}

package io.ternmq.jdbc.sql;

import io.ternmq.InvalidRequestException;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientConnectionException;
import java.util.Set;

/** What went wrong in the database, and what that means for the queue. */
public final class SqlFailures {

    /** Deadlock and serialization failure: nothing was stored, and at once it may succeed. */
    private static final Set<String> AGAIN = Set.of("40001", "40P01");

    /** MySQL and MariaDB: a lock was waited for too long, a deadlock, a row that has changed since it was read. */
    private static final Set<Integer> AGAIN_CODES = Set.of(1205, 1213, 1020);

    /** PostgreSQL: read-only transaction, shut down, crashed, starting. */
    private static final Set<String> AWAY = Set.of("25006", "57P01", "57P02", "57P03");

    /** MySQL and MariaDB: read-only server, or transaction; shutting down; connection killed. */
    private static final Set<Integer> AWAY_CODES = Set.of(1290, 1792, 1836, 1053, 1927, 3169);

    /** MySQL and MariaDB: access denied to a table, a database, an operation or a procedure. */
    private static final Set<Integer> FORBIDDEN_CODES = Set.of(1142, 1044, 1227, 1370);

    private SqlFailures() {}

    /**
     * Whether the user lacks a right.
     *
     * @param e what the driver said
     * @return true when it would succeed for another user
     */
    public static boolean isForbidden(SQLException e) {
        return state(e).equals("42501") || FORBIDDEN_CODES.contains(e.getErrorCode());
    }

    /**
     * Whether a table does not exist. MySQL reports that as a missing privilege to a user without privileges on it.
     *
     * @param e the driver's exception
     * @return true if the user sees no such table
     */
    public static boolean isMissingTable(SQLException e) {
        return state(e).equals("42P01") || e.getErrorCode() == 1146 || e.getErrorCode() == 1142;
    }

    /**
     * Whether a statement was larger than MySQL's {@code max_allowed_packet}.
     *
     * @param e the driver's exception
     * @return true if the server or Connector/J said so; the statement was not executed
     */
    public static boolean isTooLarge(SQLException e) {
        return e.getErrorCode() == 1153 || e.getClass().getSimpleName().equals("PacketTooBigException");
    }

    /**
     * Whether a statement gave up on a lock that another transaction holds.
     *
     * @param e the driver's exception
     * @return true for a lock timeout, and for a failed {@code NOWAIT}
     */
    public static boolean isLocked(SQLException e) {
        return state(e).equals("55P03") || e.getErrorCode() == 3572 || e.getErrorCode() == 1205;
    }

    /**
     * Whether it may succeed when it is tried again at once.
     *
     * @param e what the driver said
     * @return true when the transaction was rolled back because of others
     */
    public static boolean isWorthRepeating(SQLException e) {
        return AGAIN.contains(state(e)) || AGAIN_CODES.contains(e.getErrorCode());
    }

    /**
     * Whether the connection is of no more use, so that another one has to be opened, perhaps to another server.
     *
     * @param e what the driver said
     * @return true also for a server that has become read-only: there is a new primary then
     */
    public static boolean endsConnection(SQLException e) {
        String state = state(e);
        return state.startsWith("08")
                || AWAY.contains(state)
                || AWAY_CODES.contains(e.getErrorCode())
                || e instanceof SQLNonTransientConnectionException
                || e instanceof SQLTransientConnectionException
                || e instanceof SQLRecoverableException;
    }

    /**
     * Says it in the words of the API.
     *
     * @param what was to be done
     * @param e    what the driver said
     * @return to be thrown
     */
    public static TernMQException of(String what, SQLException e) {
        if (isTooLarge(e)) {
            return new InvalidRequestException(
                    what + ": larger than the database's max_allowed_packet (" + e.getMessage() + ")", e);
        }
        return new UnavailableException(what + ": the database says '" + e.getMessage() + "' (" + state(e) + ")", e);
    }

    private static String state(SQLException e) {
        String state = e.getSQLState();
        return state == null ? "" : state;
    }
}

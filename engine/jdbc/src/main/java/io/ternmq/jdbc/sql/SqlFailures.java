package io.ternmq.jdbc.sql;

import io.ternmq.InvalidRequestException;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientConnectionException;
import java.util.Set;
import java.util.regex.Pattern;

/** Classifies SQL exceptions and maps them to API exceptions. */
public final class SqlFailures {

    /** Deadlock and serialization failure: rolled back, so an immediate retry may succeed. */
    private static final Set<String> RETRYABLE_STATES = Set.of("40001", "40P01");

    /** MySQL and MariaDB: lock wait timeout, deadlock, row changed since it was read. */
    private static final Set<Integer> RETRYABLE_CODES = Set.of(1205, 1213, 1020);

    /** PostgreSQL: read-only transaction, shut down, crashed, starting. */
    private static final Set<String> UNAVAILABLE_STATES = Set.of("25006", "57P01", "57P02", "57P03");

    /** MySQL and MariaDB: read-only server, read-only transaction, server shutting down, connection killed. */
    private static final Set<Integer> UNAVAILABLE_CODES = Set.of(1290, 1792, 1836, 1053, 1927, 3169);

    /** MySQL and MariaDB: access denied to a table, a database, an operation or a procedure. */
    private static final Set<Integer> FORBIDDEN_CODES = Set.of(1142, 1044, 1227, 1370);

    /**
     * The classes of SQLSTATE with which a database rejects a statement: unsupported, invalid data, a constraint, the
     * transaction's state, a login, a missing database or schema, a rollback, syntax or privileges, a view's check, an
     * error raised by a trigger, a lack of resources, a limit, and an object's state.
     */
    private static final Pattern REJECTING_STATES =
            Pattern.compile("(0A|22|23|25|28|3D|3F|40|42|44|45|P0|53|54|55)...");

    /** "Statement completion unknown", although in the class of rollbacks. */
    private static final String UNKNOWN_STATE = "40003";

    /** MySQL and MariaDB, which give these no SQLSTATE of their own: the disk or the table is full. */
    private static final Set<Integer> REJECTING_CODES = Set.of(1021, 1114);

    private SqlFailures() {}

    /**
     * Returns false only for a known rejection. Any other error can follow the commit: the connection is lost, a
     * procedure is cancelled before it responds, or a proxy reports its own timeout or failover.
     */
    public static boolean mayHaveCommitted(SQLException e) {
        if (isTooLarge(e)) {
            return false;
        }
        boolean isRejection = REJECTING_STATES.matcher(state(e)).matches()
                || REJECTING_CODES.contains(e.getErrorCode())
                || isRetryable(e);
        return !isRejection || state(e).equals(UNKNOWN_STATE) || endsConnection(e);
    }

    public static boolean isForbidden(SQLException e) {
        return state(e).equals("42501") || FORBIDDEN_CODES.contains(e.getErrorCode());
    }

    /**
     * Returns whether a table does not exist. If the user has no privileges on the table, MySQL reports a missing
     * privilege instead, so that error counts too.
     */
    public static boolean isMissingTable(SQLException e) {
        return state(e).equals("42P01") || e.getErrorCode() == 1146 || e.getErrorCode() == 1142;
    }

    /** Returns whether a statement exceeded MySQL's {@code max_allowed_packet} and was therefore not executed. */
    public static boolean isTooLarge(SQLException e) {
        return e.getErrorCode() == 1153 || e.getClass().getSimpleName().equals("PacketTooBigException");
    }

    public static boolean isDuplicateKey(SQLException e) {
        return state(e).equals("23505") || e.getErrorCode() == 1062;
    }

    /** Returns whether the failure is a lock timeout or a failed {@code NOWAIT}. */
    public static boolean isLocked(SQLException e) {
        return state(e).equals("55P03") || e.getErrorCode() == 3572 || e.getErrorCode() == 1205;
    }

    /** Returns whether the transaction was rolled back by a conflict, so that an immediate retry may succeed. */
    public static boolean isRetryable(SQLException e) {
        return RETRYABLE_STATES.contains(state(e)) || RETRYABLE_CODES.contains(e.getErrorCode());
    }

    /**
     * Returns whether the connection must be replaced. Includes a server that has become read-only, which indicates a
     * failover to a new primary.
     */
    public static boolean endsConnection(SQLException e) {
        String state = state(e);
        return state.startsWith("08")
                || UNAVAILABLE_STATES.contains(state)
                || UNAVAILABLE_CODES.contains(e.getErrorCode())
                || e instanceof SQLNonTransientConnectionException
                || e instanceof SQLTransientConnectionException
                || e instanceof SQLRecoverableException;
    }

    /** Says why the outcome is unknown, after an error that {@link #mayHaveCommitted}. */
    public static String describeUnknown(SQLException e) {
        return endsConnection(e) ? "the database connection was lost" : quote(e);
    }

    private static String quote(SQLException e) {
        return "the database says '" + e.getMessage() + "' (" + state(e) + ")";
    }

    public static TernMQException of(String operation, SQLException e) {
        if (isTooLarge(e)) {
            return new InvalidRequestException(
                    operation + ": larger than the database's max_allowed_packet (" + e.getMessage() + ")", e);
        }
        return new UnavailableException(operation + ": " + quote(e), e);
    }

    private static String state(SQLException e) {
        String state = e.getSQLState();
        return state == null ? "" : state;
    }
}

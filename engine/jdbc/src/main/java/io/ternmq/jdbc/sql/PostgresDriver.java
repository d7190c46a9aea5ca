package io.ternmq.jdbc.sql;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Extensions of PostgreSQL's JDBC driver. They are called by reflection, because the application supplies the driver.
 */
public final class PostgresDriver {

    private static final String EXTENSIONS = "org.postgresql.PGConnection";
    private static final String STATEMENT_EXTENSIONS = "org.postgresql.PGStatement";

    private final Class<?> type;
    private final Object connection;

    private PostgresDriver(Class<?> type, Object connection) {
        this.type = type;
        this.connection = connection;
    }

    /** Returns null for a connection of another driver. */
    static @Nullable PostgresDriver of(Connection connection) throws SQLException {
        Class<?> type = DriverExtensions.find(connection, EXTENSIONS);
        return type == null ? null : new PostgresDriver(type, connection.unwrap(type));
    }

    public static boolean drives(Connection connection) throws SQLException {
        return of(connection) != null;
    }

    /**
     * Detects a connection pooler such as PgBouncer. The process id that a pooler announces at login differs from the
     * id of the server process that runs the queries.
     *
     * @return false for a direct connection, and for other databases
     * @throws SQLException when the connection is broken
     */
    public static boolean isBehindPooler(Connection connection) throws SQLException {
        PostgresDriver driver = of(connection);
        if (driver == null) {
            return false;
        }
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(ReadRouting.PGPOOL_HINT + "SELECT pg_backend_pid()")) {
            return row.next() && row.getInt(1) != driver.get("getBackendPID");
        }
    }

    /**
     * Makes a query return its results in binary. The driver does so only after the query has run as a named statement,
     * by default from the sixth time on each connection. So on a new connection, this method first runs it for one row.
     * It does nothing where named statements are turned off, as they must be behind a pooler.
     *
     * @param query has its parameters, and changes nothing
     */
    void useBinaryResults(PreparedStatement query) throws SQLException {
        try {
            Class<?> extensions = Class.forName(STATEMENT_EXTENSIONS, false, type.getClassLoader());
            if (prepareThreshold() <= 0 || !query.isWrapperFor(extensions)) {
                return;
            }
            Object unwrapped = query.unwrap(extensions);
            Method setThreshold = extensions.getMethod("setPrepareThreshold", int.class);
            setThreshold.invoke(unwrapped, 2);
            boolean hasRun =
                    (Boolean) extensions.getMethod("isUseServerPrepare").invoke(unwrapped);
            setThreshold.invoke(unwrapped, 1);
            if (!hasRun) {
                query.setMaxRows(1);
                query.execute();
                query.setMaxRows(0);
            }
        } catch (ReflectiveOperationException e) {
            throw new SQLException("cannot call " + STATEMENT_EXTENSIONS + ".setPrepareThreshold", e);
        }
    }

    /** @param waitMs how long to wait for the first one; negative for not at all */
    public List<String> notifications(int waitMs) throws SQLException {
        try {
            Method get = type.getMethod("getNotifications", int.class);
            List<String> payloads = new ArrayList<>();
            if (get.invoke(connection, waitMs) instanceof Object[] notifications) {
                Method payload = get.getReturnType().getComponentType().getMethod("getParameter");
                for (Object each : notifications) {
                    payloads.add((String) payload.invoke(each));
                }
            }
            return payloads;
        } catch (ReflectiveOperationException e) {
            throw e.getCause() instanceof SQLException cause
                    ? cause
                    : new SQLException("cannot call " + EXTENSIONS + ".getNotifications", e);
        }
    }

    int prepareThreshold() throws SQLException {
        return get("getPrepareThreshold");
    }

    void setPrepareThreshold(int threshold) throws SQLException {
        try {
            type.getMethod("setPrepareThreshold", int.class).invoke(connection, threshold);
        } catch (ReflectiveOperationException e) {
            throw new SQLException("cannot call " + EXTENSIONS + ".setPrepareThreshold", e);
        }
    }

    private int get(String method) throws SQLException {
        try {
            return (Integer) type.getMethod(method).invoke(connection);
        } catch (ReflectiveOperationException e) {
            throw new SQLException("cannot call " + EXTENSIONS + '.' + method, e);
        }
    }
}

package io.ternmq.jdbc.sql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * Extensions of PostgreSQL's JDBC driver. They are called by reflection, because the application supplies the driver.
 */
public final class PostgresDriver {

    private static final String EXTENSIONS = "org.postgresql.PGConnection";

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

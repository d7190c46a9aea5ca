package io.ternmq.jdbc.sql;

import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Extensions of MySQL's JDBC driver. They are called by reflection, because the application supplies the driver.
 */
final class ConnectorJ {

    /** The driver sends a shorter batch statement by statement. */
    static final int BATCH_STATEMENTS_MIN = 5;

    private static final String EXTENSIONS = "com.mysql.cj.jdbc.JdbcConnection";
    private static final String REWRITES = "rewriteBatchedStatements";
    private static final String CONTINUES = "continueBatchOnError";

    private final Class<?> type;
    private final Connection connection;

    private ConnectorJ(Class<?> type, Connection connection) {
        this.type = type;
        this.connection = connection;
    }

    /** Returns null for a connection of another driver. */
    static @Nullable ConnectorJ of(Connection connection) throws SQLException {
        Class<?> type = DriverExtensions.find(connection, EXTENSIONS);
        return type == null ? null : new ConnectorJ(type, connection);
    }

    /**
     * Sends statements in one request, which the server runs until the first error. The connection accepts several
     * statements only during this call, so the application need not set {@code allowMultiQueries}.
     *
     * @param statements at least {@link #BATCH_STATEMENTS_MIN}; none returns rows
     * @return the update count of each
     */
    int[] executeTogether(List<String> statements) throws SQLException {
        boolean rewrites = swap(REWRITES, true);
        boolean continues = swap(CONTINUES, false);
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            for (String each : statements) {
                statement.addBatch(each);
            }
            return statement.executeBatch();
        } catch (BatchUpdateException e) {
            throw e.getCause() instanceof SQLException cause ? cause : e;
        } finally {
            if (!connection.isClosed()) {
                swap(CONTINUES, continues);
                swap(REWRITES, rewrites);
            }
        }
    }

    /** Sets a property of the connection, and returns its former value. */
    private boolean swap(String name, boolean value) throws SQLException {
        try {
            Object properties = type.getMethod("getPropertySet").invoke(connection.unwrap(type));
            Object property = properties
                    .getClass()
                    .getMethod("getBooleanProperty", String.class)
                    .invoke(properties, name);
            Class<?> propertyType = Class.forName("com.mysql.cj.conf.RuntimeProperty", false, type.getClassLoader());
            boolean former = (Boolean) propertyType.getMethod("getValue").invoke(property);
            propertyType.getMethod("setValue", Object.class).invoke(property, value);
            return former;
        } catch (ReflectiveOperationException e) {
            throw new SQLException("cannot set the driver's property " + name, e);
        }
    }
}

package io.ternmq.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Finds the interface with which a driver extends {@link Connection}, without a dependency on that driver. */
final class DriverExtensions {

    private DriverExtensions() {}

    /** Returns the interface of this name if the connection can be unwrapped to it, otherwise null. */
    static @Nullable Class<?> find(Connection connection, String name) throws SQLException {
        for (Class<?> origin : new Class<?>[] {connection.getClass(), DriverExtensions.class}) {
            try {
                Class<?> type = Class.forName(name, false, origin.getClassLoader());
                if (connection.isWrapperFor(type)) {
                    return type;
                }
            } catch (ClassNotFoundException e) {
                // not visible to this class loader
            }
        }
        return null;
    }
}

package io.ternmq.jdbc.server;

import io.ternmq.admin.problem.Limits;
import io.ternmq.jdbc.sql.BackgroundFailures;
import io.ternmq.jdbc.sql.BorrowedConnection;
import io.ternmq.jdbc.sql.DedicatedConnection;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.LongSupplier;

/** Sessions outside an engine. */
public final class Sessions {
    private Sessions() {}

    /** Opens a plain connection. */
    @FunctionalInterface
    public interface Connector {
        Connection open() throws SQLException;
    }

    public static Session dedicated(String name, Connector connector, Dialect dialect, LongSupplier nanoTime) {
        var connection = new DedicatedConnection(
                () -> BorrowedConnection.of(connector.open()).with(dialect), nanoTime);
        return new Session(name, connection, dialect, new BackgroundFailures(nanoTime), nanoTime, new Limits(() -> 0));
    }
}

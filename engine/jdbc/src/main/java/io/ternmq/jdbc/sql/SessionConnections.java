package io.ternmq.jdbc.sql;

import java.sql.SQLException;

/** Supplies a {@link Session} with a connection for one unit of work at a time. */
public interface SessionConnections {

    /**
     * Blocks until a connection is available. The caller must release or discard it.
     *
     * @throws SQLException if the database is unreachable
     */
    BorrowedConnection acquire() throws SQLException;

    void release(BorrowedConnection borrowed);

    /** Closes a broken connection. */
    void discard(BorrowedConnection borrowed);

    /** Closes the calling session's dedicated connection, if it has one. */
    default void disconnect() {}
}

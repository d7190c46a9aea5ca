package io.ternmq.jdbc.sql;

import java.sql.SQLException;

/** Supplies a {@link Session} with a connection for one unit of work at a time. */
public interface Connections {

    /**
     * Blocks until a connection is available. The caller must release or discard it.
     *
     * @throws SQLException if the database is unreachable
     */
    Loan take() throws SQLException;

    /** Returns a connection after use. */
    void release(Loan loan);

    /** Closes a broken connection. */
    void discard(Loan loan);

    /** Closes the calling session's dedicated connection, if it has one. */
    default void disconnect() {}
}

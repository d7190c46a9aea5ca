package io.ternmq.jdbc.sql;

import java.sql.SQLException;

/** Supplies a {@link Session} with a connection for one unit of work at a time. */
public interface Connections {

    /**
     * Waits for a connection.
     *
     * @return to be released or discarded
     * @throws SQLException when the database cannot be reached
     */
    Loan take() throws SQLException;

    /**
     * Returns a connection after use.
     *
     * @param loan from {@link #take}
     */
    void release(Loan loan);

    /**
     * Closes a connection that is broken.
     *
     * @param loan from {@link #take}
     */
    void discard(Loan loan);

    /** Closes a connection that is kept for the calling session alone. */
    default void disconnect() {}
}

package io.ternmq.bench.jdbc;

import java.sql.SQLException;
import java.util.function.LongConsumer;

/** A queue under test. Thread-safe. */
interface DatabaseQueue extends AutoCloseable {

    /**
     * Starts consuming.
     *
     * @param handler receives each message's send time in nanoseconds
     */
    void consume(LongConsumer handler) throws Exception;

    /** Sends a message, and returns when it is stored. */
    void send(long sentNanos) throws Exception;

    /** Sends a message asynchronously, if the queue supports it. */
    void sendAsync(long sentNanos, Runnable stored) throws Exception;

    @Override
    void close() throws SQLException;
}

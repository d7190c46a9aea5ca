package io.ternmq.bench.jdbc;

import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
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

    /** Sends a message asynchronously, if the queue supports it. The future fails if the message was not stored. */
    default CompletableFuture<?> sendAsync(long sentNanos) throws Exception {
        send(sentNanos);
        return CompletableFuture.completedFuture(true);
    }

    @Override
    void close() throws SQLException;
}

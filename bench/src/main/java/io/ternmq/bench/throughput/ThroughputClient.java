package io.ternmq.bench.throughput;

import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A queue's client with its default settings. Reads start at the oldest message, and fail if messages are missing. */
interface ThroughputClient extends AutoCloseable {
    int PARTITIONS = 4;
    int TIMEOUT_S = 120;

    void createTopic(String topic) throws InterruptedException, ExecutionException;

    /**
     * Sends without waiting for the response. Blocks while too many sends are in flight.
     *
     * @param callback gets null once the message is acknowledged, or the failure
     */
    void send(String topic, byte[] body, Consumer<@Nullable Throwable> callback) throws InterruptedException;

    /** Reads in a new group that acknowledges each message. */
    void readByLease(String topic, int count) throws InterruptedException, ExecutionException;

    void readByOffset(String topic, int count);

    @Override
    void close();
}

package io.ternmq.bench.measure;

import java.io.IOException;

/** The senders and the receiver of a {@link PacedRun}. */
public interface PacedClient extends AutoCloseable {
    /** The size of each message's payload. */
    int PAYLOAD_BYTES = 100;

    /** Sends one message, without waiting for its acknowledgement. */
    void send() throws IOException;

    /** Returns how many messages were both acknowledged and received. Does not block. */
    long completedCount() throws IOException;

    @Override
    void close() throws IOException;
}

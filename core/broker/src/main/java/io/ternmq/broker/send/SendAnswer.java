package io.ternmq.broker.send;

import io.ternmq.broker.request.Answer;
import org.agrona.concurrent.UnsafeBuffer;

/** Receives the outcome of one send and provides the buffer that holds its records until then. */
public interface SendAnswer extends Answer<StoredMessages> {
    /**
     * Provides a buffer, on the sending thread. It must stay untouched until the send completes.
     *
     * @param view rewrapped to the new size, keeping its content
     * @param bytes the new size, larger than the current one
     */
    default void lend(UnsafeBuffer view, int bytes) {
        byte[] larger = new byte[bytes];
        view.getBytes(0, larger, 0, view.capacity());
        view.wrap(larger);
    }
}

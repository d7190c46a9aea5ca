package io.ternmq.broker.send;

import io.ternmq.broker.request.Callback;
import org.agrona.concurrent.UnsafeBuffer;

/** Receives the outcome of one send and provides the buffer that holds its records until then. */
public interface ProduceCallback extends Callback<StoredMessages> {
    /**
     * Provides a buffer, on the sending thread. It must stay untouched until the send completes.
     *
     * @param view rewrapped to the new size, keeping its content
     * @param bytes the new size, larger than the current one
     */
    default void allocate(UnsafeBuffer view, int bytes) {
        byte[] larger = new byte[bytes];
        view.getBytes(0, larger, 0, view.capacity());
        view.wrap(larger);
    }
}

package io.ternmq.protocol.send;

import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ForwardingCallback;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Receives the outcome of one send. Also provides the buffer that holds the encoded records until the send completes.
 */
public interface ProduceCallback extends Callback<StoredMessages> {
    /** Returns a callback that passes a result derived from the stored messages, or the failure, to another one. */
    static <T> ProduceCallback mapping(Callback<T> callback, Function<StoredMessages, T> result) {
        final class Mapping extends ForwardingCallback<StoredMessages> implements ProduceCallback {
            Mapping() {
                super(callback);
            }

            @Override
            public void onSuccess(StoredMessages stored) {
                callback.onSuccess(result.apply(stored));
            }
        }
        return new Mapping();
    }

    /**
     * Provides or enlarges the record buffer. Called on the sending thread. The buffer must stay untouched until the
     * send completes.
     *
     * @param view the implementation must point it at a buffer of the new size, preserving its current content
     * @param bytes the new size, larger than the current one
     */
    default void allocate(UnsafeBuffer view, int bytes) {
        byte[] larger = new byte[bytes];
        view.getBytes(0, larger, 0, view.capacity());
        view.wrap(larger);
    }
}

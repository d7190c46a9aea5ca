package io.ternmq.broker.receive;

import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Passes the outcome of a long poll from the shard to the client's event loop, and ends the client's wait there. */
final class LongPollReply<T> implements Completion {
    private final Client client;
    private final Callback<T> callback;
    private @Nullable T result;
    private @Nullable RejectedException rejection;

    LongPollReply(Client client, Callback<T> callback) {
        this.client = client;
        this.callback = callback;
    }

    boolean isAbandoned() {
        return !client.isOpen();
    }

    void succeed(T value) {
        result = value;
        client.replies().add(this);
    }

    void reject(ErrorCode reason, String detail) {
        rejection = new RejectedException(reason, detail);
        client.replies().add(this);
    }

    @Override
    public void finish() {
        client.endWaiting();
        if (rejection == null) {
            callback.onSuccess(Objects.requireNonNull(result));
        } else {
            callback.onRejected(rejection);
        }
    }

    @Override
    public void failed() {
        callback.onUnknown("the response could not be built");
    }
}

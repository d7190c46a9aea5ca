package io.ternmq.broker.request;

import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.command.Outcome;
import org.jspecify.annotations.Nullable;

/** Passes the outcome of a shard command to a callback on the client's event loop. */
public final class LoopCallback<T> implements Outcome<T>, Completion {
    private final LoopReplies replies;
    private final Callback<? super T> callback;
    private @Nullable T result;
    private @Nullable RejectedException rejection;
    private @Nullable String unknownDetail;

    public LoopCallback(Client client, Callback<? super T> callback) {
        this.replies = client.replies();
        this.callback = callback;
    }

    @Override
    public void onCommitted(T value) {
        result = value;
        replies.add(this);
    }

    @Override
    public void onRejected(ErrorCode errorCode, String detail) {
        rejection = new RejectedException(errorCode, detail);
        replies.add(this);
    }

    @Override
    public void onUnknown(String detail) {
        unknownDetail = detail;
        replies.add(this);
    }

    @Override
    public void finish() {
        if (unknownDetail != null) {
            callback.onUnknown(unknownDetail);
        } else if (rejection != null) {
            callback.onRejected(rejection);
        } else if (result != null) {
            callback.onSuccess(result);
        }
    }

    @Override
    public void failed() {
        if (rejection == null) {
            callback.onUnknown("the request succeeded, but the response could not be built");
        }
    }
}

package io.ternmq.embedded;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.command.Outcome;
import java.util.concurrent.CompletableFuture;

/**
 * The result of a command as a future. It completes on the shard thread, so never attach application callbacks to it
 * directly.
 */
final class CommandFuture<T> extends CompletableFuture<T> implements Outcome<T>, Callback<T> {

    @Override
    public void onCommitted(T result) {
        complete(result);
    }

    @Override
    public void onRejected(ErrorCode errorCode, String detail) {
        completeExceptionally(ApiExceptions.of(errorCode, detail));
    }

    @Override
    public void onSuccess(T result) {
        complete(result);
    }

    @Override
    public void onRejected(RejectedException rejection) {
        onRejected(rejection.errorCode(), rejection.detail());
    }

    @Override
    public void onUnknown(String detail) {
        completeExceptionally(new OutcomeUnknownException(detail));
    }
}

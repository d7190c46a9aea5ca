package io.ternmq.embedded;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.StoredMessages;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The result of a send as a future. It completes on the shard thread, so never attach application callbacks to it
 * directly.
 *
 * @param <T> a receipt, a list of receipts, or a half message
 */
final class EmbeddedSendFuture<T> extends CompletableFuture<T> implements ProduceCallback {
    private final Function<StoredMessages, T> result;

    EmbeddedSendFuture(Function<StoredMessages, T> result) {
        this.result = result;
    }

    @Override
    public void onSuccess(StoredMessages stored) {
        complete(result.apply(stored));
    }

    @Override
    public void onRejected(RejectedException rejection) {
        completeExceptionally(ApiExceptions.of(rejection.errorCode(), rejection.detail()));
    }

    @Override
    public void onUnknown(String detail) {
        completeExceptionally(new OutcomeUnknownException(detail));
    }
}

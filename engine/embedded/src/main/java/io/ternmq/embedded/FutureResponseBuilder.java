package io.ternmq.embedded;

import io.ternmq.UnavailableException;
import io.ternmq.protocol.receive.ResponseCollector;
import io.ternmq.protocol.request.RejectedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Collects messages for a future that the application waits on. If the caller completes the future itself, the request
 * is abandoned.
 *
 * @param <S> the sink that receives records
 * @param <T> how the request ended
 */
abstract class FutureResponseBuilder<S, T, M, F> implements ResponseCollector<S, T> {

    private final CompletableFuture<F> result = new CompletableFuture<>();
    private List<M> messages = new ArrayList<>();

    final CompletableFuture<F> result() {
        return result;
    }

    final List<M> messages() {
        return messages;
    }

    @Override
    public final boolean isAbandoned() {
        return result.isDone();
    }

    @Override
    public final void discard() {
        messages = new ArrayList<>();
    }

    @Override
    public final void onRejected(RejectedException rejection) {
        result.completeExceptionally(ApiExceptions.of(rejection.errorCode(), rejection.detail()));
    }

    @Override
    public final void onUnknown(String detail) {
        result.completeExceptionally(new UnavailableException(detail));
    }
}

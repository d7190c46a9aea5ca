package io.ternmq.embedded;

import io.ternmq.InvalidRequestException;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.request.RejectedException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reports synchronous failures of asynchronous calls through their futures. */
final class AsyncCalls {

    private AsyncCalls() {}

    /** Returns the call's future, or a failed future if the call throws. */
    static <T> CompletableFuture<T> of(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (MalformedMessageException e) {
            return CompletableFuture.failedFuture(new InvalidRequestException(String.valueOf(e.getMessage()), e));
        } catch (RejectedException e) {
            return CompletableFuture.failedFuture(ApiExceptions.of(e.errorCode(), e.detail()));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Starts a request that responds through a callback. */
    static <T> CompletableFuture<T> call(Consumer<CommandFuture<T>> request) {
        return of(() -> {
            CommandFuture<T> result = new CommandFuture<>();
            request.accept(result);
            return result;
        });
    }
}

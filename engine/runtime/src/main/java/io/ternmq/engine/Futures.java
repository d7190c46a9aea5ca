package io.ternmq.engine;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Creates and combines futures. */
public final class Futures {
    private Futures() {}

    /** Returns the call's future, or a failed future if the call throws. */
    public static <T> CompletableFuture<T> of(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    public static CompletableFuture<Void> all(Collection<? extends CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
    }

    public static CompletableFuture<Void> all(Stream<? extends CompletableFuture<?>> futures) {
        return all(futures.toList());
    }

    /** Completes with the results in order, or fails if any future fails. */
    public static <T> CompletableFuture<List<T>> results(Stream<CompletableFuture<T>> futures) {
        List<CompletableFuture<T>> started = futures.toList();
        return all(started)
                .thenApply(done -> started.stream().map(CompletableFuture::join).toList());
    }

    /** Completes when all have succeeded or failed, or else after so much real time. */
    public static CompletableFuture<Void> ended(Collection<? extends CompletableFuture<?>> futures, long timeoutMs) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .handle((all, failure) -> true)
                .completeOnTimeout(false, timeoutMs, TimeUnit.MILLISECONDS)
                .thenAccept(isInTime -> {});
    }
}

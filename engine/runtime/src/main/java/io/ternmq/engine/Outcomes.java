package io.ternmq.engine;

import io.ternmq.OutcomeUnknownException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * Combines the outcomes of a change that takes several requests. The change counts as failed only if none of the
 * requests can have taken effect.
 */
public final class Outcomes {

    private Outcomes() {}

    /** Returns the outcome of a change whose retry failed after an attempt with an unknown outcome. */
    public static OutcomeUnknownException afterUnknown(OutcomeUnknownException earlier, Throwable last) {
        if (last instanceof OutcomeUnknownException unknown) {
            return unknown;
        }
        var both = new OutcomeUnknownException(earlier.getMessage() + "; the retry failed: " + last.getMessage(), last);
        both.addSuppressed(earlier);
        return both;
    }

    /** Completes with the results of the concurrent parts of one change, in order. */
    public static <T> CompletableFuture<List<T>> ofParts(Stream<CompletableFuture<T>> parts) {
        List<CompletableFuture<T>> started = parts.toList();
        return Futures.results(started.stream())
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        started.stream().allMatch(Outcomes::hadNoEffect) ? failure : partlyDone(failure)));
    }

    /** Returns the outcome of a change that failed after a part of it may have taken effect. */
    public static OutcomeUnknownException partlyDone(Throwable failure) {
        Throwable cause = unwrap(failure);
        return new OutcomeUnknownException("the change may be partly applied: " + cause.getMessage(), cause);
    }

    private static boolean hadNoEffect(CompletableFuture<?> done) {
        return done.handle(
                        (result, failure) -> failure != null && !(unwrap(failure) instanceof OutcomeUnknownException))
                .join();
    }

    private static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }
}

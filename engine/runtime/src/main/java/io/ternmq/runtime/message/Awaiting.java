package io.ternmq.runtime.message;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.TernMQException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Blocks on futures for the synchronous API. */
public final class Awaiting {

    /** The timeout for operations that have none of their own. */
    public static final Duration DEFAULT = Duration.ofSeconds(30);

    private static final Duration LONGEST = Duration.ofDays(365);

    private Awaiting() {}

    public static <T> T get(CompletableFuture<T> future) {
        return get(future, DEFAULT);
    }

    /**
     * Waits for a result. An interrupt ends the wait and leaves the interrupt flag set.
     *
     * @throws OutcomeUnknownException on timeout or interrupt
     */
    public static <T> T get(CompletableFuture<T> future, Duration timeout) {
        try {
            return future.get(nanos(timeout), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw rethrown(e);
        } catch (TimeoutException e) {
            throw new OutcomeUnknownException("no response within " + timeout, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OutcomeUnknownException("interrupted while waiting for the response", e);
        }
    }

    /** Converts a duration to nanoseconds, capped at one year to avoid overflow. */
    public static long nanos(Duration duration) {
        return duration.compareTo(LONGEST) < 0 ? duration.toNanos() : LONGEST.toNanos();
    }

    public static Throwable cause(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /** Adds the caller's stack trace to the engine's exception as a suppressed exception. */
    private static RuntimeException rethrown(ExecutionException e) {
        Throwable cause = cause(e);
        if (cause instanceof TernMQException known) {
            if (known.getSuppressed().length == 0) { // a future may be awaited more than once
                known.addSuppressed(new CalledFrom());
            }
            return known;
        }
        if (cause instanceof RuntimeException known) {
            return known;
        }
        return new IllegalStateException("failed: " + cause, cause);
    }

    private static final class CalledFrom extends RuntimeException {
        CalledFrom() {
            super("called from here");
        }
    }
}

package io.ternmq.junit;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tracks running handlers so that the clock can wait for them. A handler that does not finish in time may be waiting
 * for the test. The timeout for a handler is therefore halved each time it expires. Thread-safe.
 */
final class RunningHandlers {

    /** The initial timeout, in real time. */
    static final long TIMEOUT_MS = 500;

    private final Set<Running> running = ConcurrentHashMap.newKeySet();

    private static final class Running {

        private final Thread thread = Thread.currentThread();
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        private volatile long timeoutMs = TIMEOUT_MS;

        CompletableFuture<Boolean> finishedOrTimedOut() {
            return ended.copy()
                    .completeOnTimeout(false, timeoutMs, TimeUnit.MILLISECONDS)
                    .thenApply(hasEnded -> {
                        timeoutMs = hasEnded ? timeoutMs : timeoutMs / 2;
                        return hasEnded;
                    });
        }
    }

    /** Registers a handler on the current thread and returns the action to run when it finishes. */
    Runnable register() {
        Running handler = new Running();
        running.add(handler);
        return () -> {
            running.remove(handler);
            handler.ended.complete(true);
        };
    }

    /** Waits for the running handlers, except the caller's own and those that time out. */
    void awaitAll() {
        CompletableFuture.allOf(running.stream()
                        .filter(handler -> handler.thread != Thread.currentThread())
                        .map(Running::finishedOrTimedOut)
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }
}

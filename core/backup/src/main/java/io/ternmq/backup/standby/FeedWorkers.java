package io.ternmq.backup.standby;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Runs the calls that wait for a feed, so that a feed that hangs cannot block the standby's thread. Thread-safe. */
final class FeedWorkers {
    private final Executor executor;
    private final Semaphore wakeUps = new Semaphore(0);

    FeedWorkers(Executor executor) {
        this.executor = executor;
    }

    <T> CompletableFuture<T> start(Callable<T> work) {
        var result = new CompletableFuture<T>();
        executor.execute(() -> {
            try {
                result.complete(work.call());
            } catch (Exception | OutOfMemoryError e) {
                result.completeExceptionally(e);
            }
            wake();
        });
        return result;
    }

    /** Returns the result of a call that is done, or throws what it has thrown. */
    static <T> T resultOf(CompletableFuture<T> done) throws IOException {
        try {
            return done.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    void wake() {
        wakeUps.release();
    }

    /** Waits until a call ends or {@link #wake} is called, but at most the given time. */
    void await(long timeoutMs) throws InterruptedException {
        if (wakeUps.tryAcquire(timeoutMs, TimeUnit.MILLISECONDS)) {
            var _ = wakeUps.drainPermits();
        }
    }
}

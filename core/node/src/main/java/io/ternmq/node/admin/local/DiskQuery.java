package io.ternmq.node.admin.local;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Asks a disk on another thread, for callers that must go on if the disk hangs. Callers share a running query, so a
 * hung disk takes one thread. Thread-safe.
 */
public final class DiskQuery<T> {
    /** Far longer than a working disk takes, and shorter than any client waits for a health check. */
    public static final long WAIT_MS = 1_000;

    private final Supplier<T> query;
    private CompletableFuture<T> latest = new CompletableFuture<>();
    private long count;
    private volatile long overdue;

    public DiskQuery(Supplier<T> query) {
        this.query = query;
    }

    /** Returns the result, or nothing after the time. No later caller waits for a query that is overdue. */
    public Optional<T> get(long waitMs) {
        CompletableFuture<T> joined;
        long number;
        synchronized (this) {
            if (running() == 0) {
                latest = CompletableFuture.supplyAsync(query, work -> {
                    var thread = new Thread(work, "tern-disk-query");
                    thread.setDaemon(true);
                    thread.start();
                });
                count++;
            }
            joined = latest;
            number = count;
        }
        Optional<T> result = await(joined, number == overdue ? 0 : waitMs);
        if (result.isEmpty()) {
            overdue = number;
        }
        return result;
    }

    /** Returns the number of the running query; 0 if there is none. */
    synchronized long running() {
        return latest.isDone() ? 0 : count;
    }

    /** Returns the result, or nothing after the time. Rethrows a failure. An interrupt is kept for the caller. */
    static <T> Optional<T> await(Future<T> result, long waitMs) {
        boolean isInterrupted = false;
        try {
            while (true) {
                try {
                    return Optional.of(result.get(waitMs, TimeUnit.MILLISECONDS));
                } catch (InterruptedException e) {
                    isInterrupted = true;
                }
            }
        } catch (TimeoutException late) {
            return Optional.empty();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(failed);
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}

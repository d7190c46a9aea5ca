package io.ternmq.http.call;

import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.manage.Desk;
import io.ternmq.broker.manage.Management;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.request.Client;
import io.vertx.core.Context;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Runs requests on the admin threads, no faster than the event loop consumes their results. Reading a page of messages
 * is quicker than encoding it, so unconsumed pages would otherwise fill the heap. Thread-safe.
 */
public final class AdminRequests {
    private static final int RESULTS_MAX = 2;
    private static final long WAIT_MS_MAX = 10_000;

    private final Management management;
    private final Semaphore results = new Semaphore(RESULTS_MAX);

    public AdminRequests(Management management) {
        this.management = management;
    }

    long timeMs() {
        return management.timeMs();
    }

    /** @param loop consumes the result, in a task that is scheduled when the returned future completes */
    <T> CompletableFuture<T> submit(Client client, Context loop, Function<Desk, T> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        AtomicBoolean hasPermit = new AtomicBoolean();
        Runnable release = () -> loop.runOnContext(consumed -> {
            if (hasPermit.getAndSet(false)) {
                results.release();
            }
        });
        Function<Desk, T> throttled = desk -> {
            acquire();
            hasPermit.set(true);
            return request.apply(desk);
        };
        management.ask(client, throttled, new Answer<T>() {
            @Override
            public void done(T value) {
                result.complete(value);
                release.run();
            }

            @Override
            public void refused(RefusedException why) {
                result.completeExceptionally(why);
                release.run();
            }

            @Override
            public void unknown(String detail) {
                result.completeExceptionally(new IllegalStateException(detail));
                release.run();
            }
        });
        return result;
    }

    private void acquire() {
        try {
            if (!results.tryAcquire(WAIT_MS_MAX, TimeUnit.MILLISECONDS)) {
                throw RefusedException.busy();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw RefusedException.busy();
        }
    }
}

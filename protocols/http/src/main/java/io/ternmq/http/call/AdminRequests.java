package io.ternmq.http.call;

import io.ternmq.broker.admin.AdminExecutor;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.broker.request.Callback;
import io.ternmq.broker.request.Client;
import io.ternmq.shard.command.RejectedException;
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

    private final AdminExecutor adminExecutor;
    private final Semaphore results = new Semaphore(RESULTS_MAX);

    public AdminRequests(AdminExecutor adminExecutor) {
        this.adminExecutor = adminExecutor;
    }

    long timeMs() {
        return adminExecutor.timeMs();
    }

    /** @param loop consumes the result, in a task that is scheduled when the returned future completes */
    <T> CompletableFuture<T> submit(Client client, Context loop, Function<AdminService, T> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        AtomicBoolean hasPermit = new AtomicBoolean();
        Runnable release = () -> loop.runOnContext(consumed -> {
            if (hasPermit.getAndSet(false)) {
                results.release();
            }
        });
        Function<AdminService, T> throttled = adminService -> {
            acquire();
            hasPermit.set(true);
            return request.apply(adminService);
        };
        adminExecutor.submit(client, throttled, new Callback<T>() {
            @Override
            public void onSuccess(T value) {
                result.complete(value);
                release.run();
            }

            @Override
            public void onRejected(RejectedException rejection) {
                result.completeExceptionally(rejection);
                release.run();
            }

            @Override
            public void onUnknown(String detail) {
                result.completeExceptionally(new IllegalStateException(detail));
                release.run();
            }
        });
        return result;
    }

    private void acquire() {
        try {
            if (!results.tryAcquire(WAIT_MS_MAX, TimeUnit.MILLISECONDS)) {
                throw RejectedException.busy();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw RejectedException.busy();
        }
    }
}

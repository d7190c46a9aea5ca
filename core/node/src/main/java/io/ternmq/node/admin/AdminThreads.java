package io.ternmq.node.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.broker.admin.AdminExecutor;
import io.ternmq.protocol.access.PasswordHashing;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.request.RejectedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A few threads that may block, and that exit when idle. Thread-safe. */
public final class AdminThreads implements AutoCloseable {
    private static final int THREADS = 4;
    private static final long IDLE_S = 5;
    private static final Logger LOG = LoggerFactory.getLogger(AdminThreads.class);

    private final ThreadPoolExecutor threads;
    private final Limit limit;

    public AdminThreads(String name, Limits limits) {
        this(name, THREADS, limits);
    }

    /** Returns enough threads for {@link PasswordHashing#PARALLEL_MAX} hashes. */
    public static AdminThreads forLogins(String name, Limits limits) {
        return new AdminThreads(name, Math.max(THREADS, PasswordHashing.PARALLEL_MAX), limits);
    }

    private AdminThreads(String name, int count, Limits limits) {
        this.threads = new ThreadPoolExecutor(
                count, count, IDLE_S, TimeUnit.SECONDS, new LinkedBlockingQueue<>(AdminExecutor.WAITING_MAX), work -> {
                    Thread thread = new Thread(work, name);
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
        this.limit = limits.get(LimitKind.ADMIN_QUEUE);
        limit.measure(name, () -> new Limit.Use(threads.getQueue().size(), AdminExecutor.WAITING_MAX));
    }

    /** Returns a future that fails only with an {@link AdminException}. */
    public <T> CompletableFuture<T> submit(Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            threads.execute(() -> {
                try {
                    result.complete(work.get());
                } catch (Throwable failure) { // the caller needs a response even after running out of memory
                    result.completeExceptionally(translate(failure));
                }
            });
        } catch (RejectedExecutionException full) {
            if (!threads.isShutdown()) {
                limit.hit("");
            }
            result.completeExceptionally(RejectedException.busy().toAdminException());
        }
        return result;
    }

    /** Converts any failure of an operation, and logs it unless it is a rejection. */
    static AdminException translate(Throwable failure) {
        if (failure instanceof AdminException rejection) {
            return rejection;
        }
        if (failure instanceof RejectedException rejection) {
            return rejection.toAdminException();
        }
        if (failure instanceof IllegalArgumentException || failure instanceof MalformedMessageException) {
            return AdminException.invalid(String.valueOf(failure.getMessage()));
        }
        LOG.error("An admin request failed", failure);
        return new AdminException(AdminException.Kind.UNAVAILABLE, AdminException.INTERNAL_ERROR, "see the server log");
    }

    /** Shuts down without interrupting the threads: an interrupt would close the file channels shared with a shard. */
    @Override
    public void close() {
        threads.shutdown();
    }
}

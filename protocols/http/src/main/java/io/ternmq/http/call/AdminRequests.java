package io.ternmq.http.call;

import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.AdminEntry;
import io.ternmq.node.admin.AdminLane;
import io.ternmq.protocol.request.RejectedException;
import io.vertx.core.Context;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Runs requests on the admin threads. Read requests start no faster than the event loop consumes their results. Without
 * this limit, pages of messages would fill the heap, because reading a page is faster than encoding it. Thread-safe.
 */
public final class AdminRequests {
    private static final int READS_MAX = 2;
    private static final int WAITING_MAX = LimitKind.ADMIN_QUEUE.max();

    private final AdminEntry admin;
    private final LongSupplier clockMs;
    private final Limits limits;
    private final Map<AdminLane, Reads> reads = new EnumMap<>(AdminLane.class);

    /** The reads of one lane. Guarded by the enclosing object. */
    private static final class Reads {
        private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
        private int runningCount;
    }

    public AdminRequests(AdminEntry admin, LongSupplier clockMs, Limits limits) {
        this.admin = admin;
        this.clockMs = clockMs;
        this.limits = limits;
        for (AdminLane lane : AdminLane.values()) {
            reads.put(lane, new Reads());
        }
        limits.get(LimitKind.ADMIN_QUEUE).measure("HTTP", () -> new Limit.Use(longestQueue(), WAITING_MAX));
    }

    private synchronized int longestQueue() {
        return reads.values().stream()
                .mapToInt(lane -> lane.waiting.size())
                .max()
                .orElse(0);
    }

    Limits limits() {
        return limits;
    }

    long timeMs() {
        return clockMs.getAsLong();
    }

    /**
     * @param isPaced whether the request waits until the results of earlier requests of its lane are consumed
     * @param consumer is called immediately with the future of the result; it must arrange for the result to be
     *     processed on {@code loop}
     */
    <T> void submit(
            AdminLane lane,
            AdminCaller caller,
            Context loop,
            boolean isPaced,
            Function<ServerAdmin, T> request,
            Consumer<CompletableFuture<T>> consumer) {
        if (!isPaced) {
            consumer.accept(admin.submit(lane, caller, request));
            return;
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        consumer.accept(result);
        Reads ofLane = Objects.requireNonNull(reads.get(lane));
        Runnable read = () -> {
            var _ = admin.submit(lane, caller, request).whenComplete((value, failure) -> {
                boolean unusedDone = failure == null ? result.complete(value) : result.completeExceptionally(failure);
                loop.runOnContext(consumed -> startNext(ofLane));
            });
        };
        synchronized (this) {
            if (ofLane.waiting.size() == WAITING_MAX) {
                limits.hit(LimitKind.ADMIN_QUEUE, "");
                result.completeExceptionally(RejectedException.busy());
                return;
            }
            if (ofLane.runningCount == READS_MAX) {
                ofLane.waiting.add(read);
                return;
            }
            ofLane.runningCount++;
        }
        read.run();
    }

    private void startNext(Reads ofLane) {
        Runnable next;
        synchronized (this) {
            next = ofLane.waiting.poll();
            ofLane.runningCount -= next == null ? 1 : 0;
        }
        if (next != null) {
            next.run();
        }
    }
}

package io.ternmq.node.messaging;

import io.ternmq.node.Caller;
import io.ternmq.node.Cancellable;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One receive across several shards. It watches all shards at once, using long polls that report available messages
 * without leasing them. It then leases from one shard at a time, so it never leases messages that it does not return.
 *
 * <p>The first attempt skips the watch and leases from the next shard in round-robin order, so a receive from a busy
 * topic takes only one request. Confined to the caller's event loop.
 */
final class ShardedReceive {
    /**
     * The longest duration of one long poll (watch). It is short because the shard keeps a cancelled poll until the
     * poll expires.
     */
    private static final long WATCH_MS_MAX = 5_000;
    /** The pause before asking a shard again if it keeps responding immediately without messages. */
    private static final long PAUSE_MS = 20;

    private static final long REJECTED_PAUSE_MS = 100;
    /** How long after the deadline to keep waiting for a shard that has not responded. */
    private static final long GRACE_MS = 1_000;

    private static final long TICK_MS = 250;

    private final Caller caller;
    private final LeaseQuery query;
    private final LongSupplier clockMs;
    private final Callback<Received> callback;
    private final long deadlineMs;
    private final List<Source> sources;
    /** The shards that have reported messages. */
    private final Queue<Source> ready = new ArrayDeque<>();

    private boolean isWatching;
    private boolean isLeasing;
    private boolean isDone;

    /** @param shards at least one; the first is asked first */
    ShardedReceive(
            Caller caller,
            LeaseQuery query,
            long deadlineMs,
            List<ShardHandle> shards,
            LongSupplier clockMs,
            Callback<Received> callback) {
        this.caller = caller;
        this.query = query;
        this.clockMs = clockMs;
        this.callback = callback;
        this.deadlineMs = deadlineMs;
        this.sources = shards.stream().map(Source::new).toList();
    }

    void start() {
        Source first = sources.get(0);
        if (sources.size() == 1 || first.shard.state() != ShardHandle.State.LEADERLESS) {
            first.lease();
        } else {
            advance();
        }
    }

    void cancel() {
        isDone = true;
        sources.forEach(Source::cancel);
    }

    private long remainingMs() {
        return deadlineMs - clockMs.getAsLong();
    }

    private void advance() {
        if (!isDone && !isWatching && sources.size() > 1) {
            isWatching = true;
            caller.callerLoop().later(TICK_MS, this::tick);
            sources.forEach(Source::watchFirst);
        }
        if (isDone || isLeasing) {
            return;
        }
        Source next = ready.poll();
        RejectedException first = sources.get(0).rejection;
        if (next != null) {
            next.lease();
        } else if (first != null && sources.stream().allMatch(source -> source.rejection != null)) {
            reject(first);
        } else if (isOver()) {
            finish(new Received(List.of(), missing()));
        }
    }

    private boolean isOver() {
        long remainingMs = remainingMs();
        return remainingMs <= 0
                && sources.stream().anyMatch(source -> source.hasResponded)
                && (remainingMs <= -GRACE_MS || sources.stream().noneMatch(Source::isAwaited));
    }

    private List<String> missing() {
        return sources.stream()
                .filter(Source::isMissing)
                .map(source -> source.shard)
                .sorted(Comparator.comparingInt(ShardHandle::number))
                .map(ShardHandle::brokerName)
                .toList();
    }

    /**
     * Checks the deadline at short intervals. A single timer for the whole wait could not be cancelled, and would keep
     * the caller in memory until it fired.
     */
    private void tick() {
        if (!isDone) {
            caller.callerLoop().later(TICK_MS, this::tick);
            advance();
        }
    }

    private void finish(Received received) {
        cancel();
        callback.onSuccess(received);
    }

    private void reject(RejectedException rejection) {
        cancel();
        callback.onRejected(rejection);
    }

    private final class Source {
        private final ShardHandle shard;
        private @Nullable Step<?> step;
        private boolean wasAsked;

        private boolean hasResponded;
        private @Nullable RejectedException rejection;
        private int emptyLeases;

        Source(ShardHandle shard) {
            this.shard = shard;
        }

        boolean isAwaited() {
            return (step != null || !wasAsked) && shard.state() != ShardHandle.State.LEADERLESS;
        }

        boolean isMissing() {
            return step != null || (rejection != null && rejection.errorCode().kind() != ErrorCode.Kind.NOT_FOUND);
        }

        void watchFirst() {
            if (!isDone && !wasAsked) {
                watch();
            }
        }

        /**
         * Long-polls this shard for messages. If there is only one shard, the lease request itself serves as the long
         * poll.
         */
        private void watch() {
            if (sources.size() == 1) {
                lease();
                return;
            }
            long startMs = clockMs.getAsLong();
            call(new AwaitDeliverable(query, Math.max(0, Math.min(remainingMs(), WATCH_MS_MAX))), isFound -> {
                if (isFound) {
                    ready.add(this);
                } else {
                    watchAgain(clockMs.getAsLong() - startMs < PAUSE_MS ? PAUSE_MS : 0);
                }
            });
        }

        void lease() {
            isLeasing = true;
            call(new LeaseMessages(query, sources.size() == 1 ? Math.max(0, remainingMs()) : 0, null), received -> {
                if (received.deliveries().isEmpty()) {
                    watchAgain(++emptyLeases > 2 ? PAUSE_MS : 0);
                } else {
                    finish(received);
                }
            });
        }

        private void watchAgain(long pauseMs) {
            long remainingMs = remainingMs();
            if (remainingMs <= 0) {
                return;
            }
            if (pauseMs == 0) {
                watch();
                return;
            }
            caller.callerLoop().later(Math.min(pauseMs, remainingMs), () -> {
                if (!isDone) {
                    watch();
                }
            });
        }

        private <R> void call(ShardRequest<R> request, Consumer<R> next) {
            Step<R> started = new Step<>(request instanceof LeaseMessages, next);
            wasAsked = true;
            step = started;
            started.call = shard.call(caller, request, started);
        }

        void cancel() {
            if (step != null && step.call != null) {
                step.call.cancel();
            }
            step = null;
        }

        private final class Step<R> implements Callback<R> {
            private final boolean leases;
            private final Consumer<R> next;
            private @Nullable Cancellable call;

            Step(boolean leases, Consumer<R> next) {
                this.leases = leases;
                this.next = next;
            }

            /** Ends this step. Returns false if it had already ended. */
            private boolean end() {
                if (step != this) {
                    return false;
                }
                step = null;
                isLeasing &= !leases;
                return true;
            }

            @Override
            public void onSuccess(R result) {
                if (end()) {
                    hasResponded = true;
                    rejection = null;
                    next.accept(result);
                    advance();
                }
            }

            @Override
            public void onRejected(RejectedException reason) {
                if (!end()) {
                    return;
                }
                if (sources.size() > 1 && RoutedSend.isOfOneShard(reason.errorCode())) {
                    rejection = reason;
                    watchAgain(REJECTED_PAUSE_MS);
                    advance();
                } else {
                    reject(reason);
                }
            }

            /**
             * The shard's leader changed. If the old leader had leased messages for this request, the new leader
             * releases them.
             */
            @Override
            public void onUnknown(String detail) {
                if (!caller.isOpen()) {
                    onRejected(new RejectedException(ErrorCode.STOPPED, detail));
                } else if (end()) {
                    hasResponded = true;
                    watchAgain(REJECTED_PAUSE_MS);
                    advance();
                }
            }
        }
    }
}

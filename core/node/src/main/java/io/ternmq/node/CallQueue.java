package io.ternmq.node;

import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished calls from one event loop to one replicated shard, oldest first. A call that cannot start yet, for
 * example because there is no leader, is held in this queue. A call does not start while an older call is held or is
 * still running at a former leader, so a leader change does not reorder calls. Use only on that event loop.
 */
final class CallQueue {
    /** How long a call may be held while it waits for a leader. Longer than an election takes. */
    static final long HOLD_MS_MAX = 5_000;

    /** How long a former leader may take to finish its calls. */
    static final long DRAIN_MS_MAX = 1_000;

    private static final long TICK_MS = 25;
    private static final int TICKS_PER_SWEEP = 10;
    private static final int UNKNOWN_OUTCOMES_MAX = 3;

    private final ShardHandle handle;
    private final CallerLoop loop;
    private final Set<Call<?>> calls = new LinkedHashSet<>();
    private final Runnable tick = this::tick;
    private int runningCount;
    /** The leader at which the running calls were started; null if no call is running. */
    private @Nullable ShardLeader runningAt;

    private long drainedMs;
    private long tickCount;
    private long lastTickMs;
    private boolean isTickScheduled;

    CallQueue(ShardHandle handle, CallerLoop loop) {
        this.handle = handle;
        this.loop = loop;
    }

    ShardHandle handle() {
        return handle;
    }

    <R> Cancellable add(Caller caller, ShardRequest<R> request, Callback<? super R> callback) {
        var call = new Call<>(caller, request, callback);
        boolean isNoneHeld = runningCount == calls.size();
        calls.add(call);
        scheduleTick();
        ShardLeader leader = handle.leader();
        if (isNoneHeld && leader != null && mayStartAt(leader)) {
            call.start(leader);
        }
        return call;
    }

    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    private boolean mayStartAt(ShardLeader leader) {
        return runningCount == 0 || leader == runningAt;
    }

    private void scheduleTick() {
        if (!isTickScheduled && !calls.isEmpty()) {
            isTickScheduled = true;
            lastTickMs = handle.monotonicMs();
            loop.later(TICK_MS, tick);
        }
    }

    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    private void tick() {
        // measure the elapsed time, because a busy event loop runs its timers late
        long elapsedMs = handle.monotonicMs() - lastTickMs;
        isTickScheduled = false;
        scheduleTick();
        ShardLeader leader = handle.leader();
        drainedMs = runningCount == 0 || leader == runningAt ? 0 : drainedMs + TICK_MS;
        if (drainedMs >= DRAIN_MS_MAX) {
            List.copyOf(calls).forEach(Call::abort);
        }
        if (runningCount < calls.size()) {
            resumeHeld(leader, elapsedMs);
        }
        if (++tickCount % TICKS_PER_SWEEP == 0) {
            List.copyOf(calls).forEach(Call::endIfDisconnected);
        }
    }

    private void resumeHeld(@Nullable ShardLeader leader, long elapsedMs) {
        boolean isBlocked = false;
        for (Call<?> call : List.copyOf(calls)) {
            if (call.isHeld() && call.keepsWaiting(elapsedMs) && !isBlocked && leader != null && mayStartAt(leader)) {
                call.start(leader);
            }
            isBlocked |= call.isHeld();
        }
    }

    private final class Call<R> implements Callback<R>, Cancellable {
        private final Caller caller;
        private final ShardRequest<R> request;
        private final Callback<? super R> callback;
        private final Principal principal;
        private @Nullable ShardLeader leader;
        private @Nullable Cancellable attempt;
        private @Nullable RejectedException lastRejection;
        private int unknownOutcomes;
        private long heldMs;
        private boolean isDone;

        Call(Caller caller, ShardRequest<R> request, Callback<? super R> callback) {
            this.caller = caller;
            this.request = request;
            this.callback = callback;
            this.principal = caller.principal();
        }

        boolean isHeld() {
            return !isDone && leader == null;
        }

        /**
         * Adds the last timer interval to the time that this call has been held. Rejects the call if it was held too long or
         * the caller has disconnected. Returns whether the call is still waiting.
         */
        boolean keepsWaiting(long elapsedMs) {
            heldMs += Math.max(TICK_MS, elapsedMs);
            if (heldMs > HOLD_MS_MAX || !caller.isOpen()) {
                reject(Objects.requireNonNullElseGet(
                        lastRejection,
                        () -> new RejectedException(
                                ErrorCode.STOPPED, handle.brokerName() + " has no leader; try again later")));
            }
            return !isDone;
        }

        void start(ShardLeader at) {
            leader = at;
            runningAt = at;
            runningCount++;
            // Use the call's original principal: while the call was held, its connection may have switched to another
            // user.
            Caller origin = heldMs == 0 || caller.principal() == principal
                    ? caller
                    : new DetachedCaller(caller.id(), principal, caller.address(), caller.memory(), loop);
            Cancellable started = at.attempt(origin, request, this);
            attempt = leader == null ? null : started;
        }

        void abort() {
            if (attempt != null) {
                attempt.cancel();
                onUnknown("the leader of " + handle.brokerName() + " changed during the request");
            }
        }

        /**
         * Ends a running call whose caller has disconnected. Nothing else would end it: a remote leader cannot see the
         * disconnect, and a local leader drops an abandoned long poll without invoking the callback.
         */
        void endIfDisconnected() {
            if (attempt != null && !caller.isOpen()) {
                cancel();
                callback.onUnknown("the client has disconnected");
            }
        }

        private void endAttempt() {
            if (leader != null && --runningCount == 0) {
                runningAt = null;
            }
            leader = null;
            attempt = null;
        }

        private void finish() {
            endAttempt();
            isDone = true;
            calls.remove(this);
        }

        @Override
        public void cancel() {
            if (attempt != null) {
                attempt.cancel();
            }
            finish();
        }

        @Override
        public void onSuccess(R result) {
            finish();
            callback.onSuccess(result);
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // the same instance is meant
        public void onRejected(RejectedException rejection) {
            ErrorCode code = rejection.errorCode();
            // a shard that is shutting down reports BUSY, as if its command queue were full
            boolean isClosing = code == ErrorCode.BUSY && handle.leader() != leader;
            if (code == ErrorCode.OUTCOME_UNKNOWN) {
                onUnknown(rejection.detail());
            } else if (!isDone && (code == ErrorCode.STOPPED || isClosing)) {
                lastRejection = rejection;
                endAttempt();
            } else {
                reject(rejection);
            }
        }

        /**
         * Ends the call with a rejection. If an earlier attempt may have taken effect, reports an unknown outcome
         * instead, because a rejection guarantees that nothing changed.
         */
        private void reject(RejectedException rejection) {
            finish();
            if (unknownOutcomes > 0) {
                callback.onUnknown(rejection.detail());
            } else {
                callback.onRejected(rejection);
            }
        }

        @Override
        public void onUnknown(String detail) {
            if (!isDone && request.isIdempotent() && ++unknownOutcomes < UNKNOWN_OUTCOMES_MAX) {
                endAttempt();
            } else {
                finish();
                callback.onUnknown(detail);
            }
        }
    }
}

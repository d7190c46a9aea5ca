package io.ternmq.runtime.send;

import io.ternmq.BusyException;
import io.ternmq.Message;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.UnavailableException;
import io.ternmq.engine.Engine;
import io.ternmq.engine.Outcomes;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.SendListener;
import io.ternmq.engine.StaleRouteException;
import io.ternmq.runtime.message.Awaiting;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One send with its retries. After a failed attempt, the next attempt goes to another partition, unless the message is
 * bound to its partition. Application code (the selector and the future's callbacks) runs on the engine's callback
 * executor, or on the caller's thread for a blocking send. To minimise allocation per send, this object also serves as
 * the completion listener of each attempt and as the task for the executor.
 */
public final class SendAttempts<T> implements SendListener<T>, Runnable, SendGate.PendingRetry, SendGate.PendingRoute {

    private static final Logger LOG = LoggerFactory.getLogger(SendAttempts.class);

    /** The delay before the first retry; it doubles with each further failure. */
    private static final Duration BACK_OFF = Duration.ofMillis(20);

    /** The delay before looking up the route again when no server was found. */
    private static final Duration LOOKUP_BACK_OFF = Duration.ofMillis(100);

    private final SendGate sendGate;
    private final Engine engine;
    private final SendPlan plan;
    private final Message message;
    private final Dispatch<T> dispatch;
    private final long startNanos;

    /** The future is separate from this object, so that holding the future does not keep the message in memory. */
    private final CompletableFuture<T> result = new CompletableFuture<>();

    private Executor steps;
    private @Nullable List<Partition> failed;
    private int routeSize;
    private @Nullable Partition chosen;
    private @Nullable T outcome;
    private @Nullable Throwable failure;

    /** The last attempt that may have stored the message. No later failure can rule that out. */
    private @Nullable OutcomeUnknownException unknown;

    /** Set for an asynchronous send whose order matters. */
    private @Nullable Turn turn;

    private @Nullable List<SendAttempts<T>> firstAttempts;
    private long attemptNanos;
    private int attempt;
    private boolean isRedirected;

    private boolean usesCallbacks = true;
    private boolean blocksClose = true;

    public SendAttempts(SendGate sendGate, SendPlan plan, Message message, Dispatch<T> dispatch) {
        this.sendGate = sendGate;
        this.engine = sendGate.engine();
        this.steps = engine.callbacks();
        this.startNanos = engine.nanoTime();
        this.plan = plan;
        this.message = message;
        this.dispatch = dispatch;
    }

    /**
     * Lets the TernMQ instance close without waiting for this send. Used for request-reply, where a send completes only
     * when its reply arrives.
     */
    SendAttempts<T> notBlockingClose() {
        blocksClose = false;
        return this;
    }

    public CompletableFuture<T> start() {
        try {
            if (!plan.selector().isBound(message)) {
                enter();
            } else if (usesCallbacks && (plan.attempts() > 1 || hasKey())) {
                sendGate.startInOrder(message, this);
            } else {
                sendGate.overtake(message);
                enter();
            }
        } catch (RuntimeException | Error e) { // from the application's selector, or too many sends are held back
            fail(e);
        }
        return result;
    }

    void takeTurn(Turn newTurn) {
        turn = newTurn;
    }

    /** Starts an atomic list, which has one of these messages for each of its keys. */
    CompletableFuture<T> startAsList(ListTurn list, List<Message> keyed) {
        turn = list;
        try {
            list.start(keyed);
        } catch (BusyException e) {
            fail(e);
        }
        return result;
    }

    /** Like {@link #startAsPart}, in the place that the whole list had. */
    CompletableFuture<T> continueAsPart(List<SendAttempts<T>> ready, KeySequence.Place place) {
        firstAttempts = ready;
        turn = place;
        place.passTo(this);
        enter();
        return result;
    }

    private boolean hasKey() {
        return !OutgoingMessage.routingKey(message).isEmpty();
    }

    /**
     * Starts a part of a {@link ListSend}. Unless an earlier send holds it back, it adds itself to {@code ready}, and
     * the caller must make its first attempt.
     *
     * @param caller runs the steps of a blocking send; null for an asynchronous one
     */
    CompletableFuture<T> startAsPart(List<SendAttempts<T>> ready, @Nullable Executor caller) {
        firstAttempts = ready;
        if (caller != null) {
            steps = caller;
            usesCallbacks = false;
        }
        return start();
    }

    /** Runs on the thread that has started the send. */
    void enter() {
        List<SendAttempts<T>> ready = firstAttempts;
        if (ready == null) {
            enter(startNanos);
        } else {
            begin();
            ready.add(this);
        }
    }

    private void enter(long nowNanos) {
        begin();
        try {
            CompletableFuture<List<Partition>> writable = sendGate.enter(message.topic(), this, nowNanos);
            if (writable != null) {
                tryWith(writable);
            }
        } catch (RuntimeException e) { // too many queued sends, or the instance is closed
            onComplete(null, e);
        }
    }

    /** Makes the next attempt of a send that has waited in its {@link KeySequence}. */
    void resume(boolean isOvertaken) {
        if (!isOvertaken && !wouldTimeOut(Duration.ZERO)) {
            enter(engine.nanoTime());
            return;
        }
        leaveSequence(mayBeStored());
        giveUp(
                failure != null
                        ? Awaiting.cause(failure)
                        : new UnavailableException("not sent, because an earlier send with the same key failed"));
    }

    boolean mayBeStored() {
        return unknown != null;
    }

    private void leaveSequence(boolean mayBeStored) {
        if (turn != null) {
            turn.leave(mayBeStored);
        }
    }

    private void begin() {
        if (blocksClose) {
            sendGate.attemptBegins();
        }
    }

    /** Starts a one-way send, whose steps run on whichever thread completes the attempt. */
    CompletableFuture<T> startOneWay() {
        steps = Runnable::run;
        usesCallbacks = false;
        return start();
    }

    /**
     * Starts the send and waits for it. An interrupt ends the wait and leaves the interrupt flag set.
     *
     * @throws OutcomeUnknownException on timeout or interrupt
     */
    public T startAndWait(Duration timeout) {
        WaitingCaller caller = new WaitingCaller(sendGate.wakeups());
        steps = caller;
        usesCallbacks = false;

        var _ = start();
        try {
            while (!result.isDone()) {
                if (!caller.runNext(timeout.toNanos() - elapsedNanos())) {
                    dispatch.onAbandoned();
                    throw timedOut(timeout);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            dispatch.onAbandoned();
            throw new OutcomeUnknownException("interrupted while waiting for the response", e);
        }
        return Awaiting.get(result);
    }

    private OutcomeUnknownException timedOut(Duration timeout) {
        String text = "no response within " + timeout;
        Throwable last = failure;
        if (last == null) {
            return new OutcomeUnknownException(text);
        }
        Throwable cause = Awaiting.cause(last);
        return new OutcomeUnknownException(text + ", after " + cause, cause);
    }

    private void tryOnce() {
        begin();
        tryWith(engine.writable(message.topic()));
    }

    @Override
    public void tryWith(CompletableFuture<List<Partition>> writable) {
        if (writable.isDone() && !writable.isCompletedExceptionally()) {
            sendToOneOf(writable.join());
        } else {
            CompletableFuture<List<Partition>> _ = writable.whenComplete((partitions, cause) -> {
                if (cause == null) {
                    sendToOneOf(partitions);
                } else {
                    onComplete(null, cause);
                }
            });
        }
    }

    private void sendToOneOf(List<Partition> writable) {
        try {
            List<Partition> partitions = turn == null || !hasKey() ? writable : turn.route(writable);
            Partition partition = selected(partitions);
            chosen = partition;
            attempt++;
            attemptNanos = plan.observesAttempts() ? engine.nanoTime() : 0;
            dispatch.among(partitions, partition, plan.selector().isBound(message) ? partitions.size() : 0, this);
        } catch (RuntimeException | Error e) { // a selector that throws must not block the sends queued behind this one
            onComplete(null, e);
        }
    }

    private Partition selected(List<Partition> partitions) {
        // The first attempt's partition is the key's only as long as the partition count stays.
        List<Partition> excluded = partitions.size() == routeSize || !hasKey() ? failed : null;
        routeSize = partitions.size();
        failed = excluded;
        if (excluded == null) {
            return plan.selector().select(message, partitions);
        }
        if (plan.selector().isBound(message)) {
            Partition first = excluded.get(0);
            return partitions.contains(first) ? first : plan.selector().select(message, partitions);
        }
        List<Partition> left = partitions.stream()
                .filter(partition -> !excluded.contains(partition))
                .toList();
        return plan.selector().select(message, left.isEmpty() ? partitions : left);
    }

    /** Called when an attempt completes, possibly on an engine thread. */
    @Override
    public void onComplete(@Nullable T value, @Nullable Throwable cause) {
        end(value, cause);
        steps.execute(this);
    }

    @Override
    public @Nullable Runnable onStored(T value) {
        end(value, null);
        if (usesCallbacks) {
            return this;
        }
        steps.execute(this);
        return null;
    }

    private void end(@Nullable T value, @Nullable Throwable cause) {
        if (blocksClose) {
            sendGate.attemptEnds();
        }
        outcome = value;
        failure = cause;
    }

    /** Completes the send or schedules a retry. */
    @Override
    public void run() {
        Partition partition = chosen;
        if (partition != null && plan.observesAttempts()) {
            notifySelector(partition);
        }
        if (failure == null) {
            leaveSequence(true);
            result.complete(outcome);
        } else {
            retryOrFail(partition, Awaiting.cause(failure));
        }
    }

    private void retryOrFail(@Nullable Partition partition, Throwable cause) {
        if (cause instanceof OutcomeUnknownException unanswered) {
            unknown = unanswered;
            LOG.debug(
                    "A send to {} has an unknown outcome, so a retry may store it twice: {}",
                    partition,
                    unanswered.getMessage());
        }
        if (!dispatch.mayRetry()) {
            leaveSequence(mayBeStored());
            giveUp(cause);
            return;
        }
        if (cause instanceof StaleRouteException) {
            redirect(cause);
            return;
        }
        Duration backOff = partition == null ? LOOKUP_BACK_OFF : BACK_OFF.multipliedBy(1L << Math.min(attempt - 1, 10));
        if (partition != null
                && cause instanceof UnavailableException
                && cause.getCause() instanceof ConnectException) {
            backOff = failed == null ? backOff : LOOKUP_BACK_OFF;
            attempt--;
        }
        boolean mustWait = cause instanceof BusyException && plan.attempts() > 1 && dispatch.isPartlyDone();
        if (isRetriable(cause) && (hasAttemptsLeft() || mustWait) && !wouldTimeOut(backOff)) {
            exclude(partition);
            if (turn != null) {
                turn.retryAfter(backOff);
                return;
            }
            if (sendGate.scheduleRetry(this, backOff)) {
                return;
            }
        }
        leaveSequence(mayBeStored());
        giveUp(cause);
    }

    /** Chooses the partition again, because the topic's partition count has changed. That counts as no attempt. */
    private void redirect(Throwable cause) {
        Duration backOff = isRedirected ? BACK_OFF : Duration.ZERO;
        isRedirected = true;
        attempt--;
        chosen = null;
        failed = null;
        if (wouldTimeOut(backOff)) {
            leaveSequence(mayBeStored());
            giveUp(cause);
        } else if (turn != null) {
            turn.redirectAfter(backOff);
        } else if (backOff.isZero()) {
            retry();
        } else if (!sendGate.scheduleRetry(this, backOff)) {
            giveUp(cause);
        }
    }

    private void giveUp(Throwable cause) {
        OutcomeUnknownException earlier = unknown;
        if (earlier != null) {
            dispatch.onAbandoned();
        }
        result.completeExceptionally(earlier == null ? cause : Outcomes.afterUnknown(earlier, cause));
    }

    @Override
    public void retry() {
        steps.execute(this::tryOnce);
    }

    /** Fails the send without further attempts. */
    @Override
    public void fail(Throwable cause) {
        steps.execute(() -> giveUp(cause));
    }

    private void notifySelector(Partition partition) {
        try {
            plan.selector().sent(partition, engine.nanoTime() - attemptNanos, failure != null);
        } catch (RuntimeException | Error e) {
            LOG.warn(
                    "The queue selector threw when given the result of a send to {}; the send is unaffected",
                    partition,
                    e);
        }
    }

    /**
     * Returns whether another attempt is allowed. A failed route lookup or connection does not count as an attempt, so
     * during a server restart or an election only the timeout limits the retries.
     */
    private boolean hasAttemptsLeft() {
        return attempt < plan.attempts() && plan.attempts() > 1;
    }

    private static boolean isRetriable(Throwable cause) {
        return cause instanceof UnavailableException || cause instanceof OutcomeUnknownException;
    }

    private boolean wouldTimeOut(Duration backOff) {
        return elapsedNanos() + backOff.toNanos() >= plan.timeout().toNanos();
    }

    private long elapsedNanos() {
        return engine.nanoTime() - startNanos;
    }

    private void exclude(@Nullable Partition partition) {
        if (partition != null && (failed == null || !failed.contains(partition))) {
            List<Partition> excluded = failed == null ? new ArrayList<>() : new ArrayList<>(failed);
            excluded.add(partition);
            failed = excluded;
        }
        chosen = null;
    }
}

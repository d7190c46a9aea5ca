package io.ternmq.spring.listener;

import io.ternmq.RetryLaterException;
import io.ternmq.spring.Acknowledgement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A listener's manual acknowledgement, which may arrive later. The handler thread waits for it, so the lease stays
 * alive. Public only for TernMQ's own integrations. Thread-safe.
 */
public final class PendingAcknowledgement implements Acknowledgement {

    /** The default time that a listener has to acknowledge after returning. */
    public static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** Completes on an ack, or fails with the exception to report as the handler's failure. */
    private final CompletableFuture<Boolean> outcome = new CompletableFuture<>();

    /** Creates one that has no outcome yet. */
    public PendingAcknowledgement() {}

    /** Thrown to dead-letter the message. The consumer's retry policy must never retry this exception. */
    public static final class DeadLetterRequestedException extends RuntimeException {

        DeadLetterRequestedException() {
            super("dead-lettered by the listener");
        }
    }

    @Override
    public void ack() {
        outcome.complete(true);
    }

    @Override
    public void nack(Duration delay) {
        outcome.completeExceptionally(new RetryLaterException(delay));
    }

    @Override
    public void deadLetter() {
        outcome.completeExceptionally(new DeadLetterRequestedException());
    }

    boolean isRejected() {
        return outcome.isCompletedExceptionally();
    }

    /**
     * Returns once the message is acknowledged.
     *
     * @param timeout how long to wait
     * @throws Exception if it must be retried or dead-lettered
     */
    public void await(Duration timeout) throws Exception {
        try {
            var _ = outcome.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        } catch (TimeoutException e) {
            if (outcome.completeExceptionally(e)) {
                throw new IllegalStateException(
                        "no acknowledgement within " + timeout + " after the listener returned", e);
            }
            await(timeout); // the acknowledgement arrived just at the timeout, so use its outcome
        }
    }
}

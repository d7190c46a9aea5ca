package io.ternmq.runtime.consume;

import io.ternmq.ClosedException;
import io.ternmq.LeaseLostException;
import io.ternmq.engine.Futures;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.receive.LeaseExpiry;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a lease alive while its message is handled, then settles it. Engine calls for one lease are serialised,
 * because a renewal changes the receipt handle. Thread-safe.
 */
final class HeldMessage implements GroupMember.AckListener {

    private static final Logger LOG = LoggerFactory.getLogger(HeldMessage.class);

    /** The delay between attempts to settle a lease. Attempts continue until the lease expires. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private static final String ACKNOWLEDGED = "acknowledged";

    /** From this attempt on, a message whose lease expired is isolated, even if it has many attempts left. */
    private static final int ISOLATED_ATTEMPT = 3;

    private final HeldBatch batch;
    private final LeasedMessage first;
    private LeasedMessage lease;
    private @Nullable CompletableFuture<LeasedMessage> renewing;
    private boolean settled;
    private boolean isOverdue;
    private boolean keepsOverdueLease;

    /** Written by the thread that has the message. {@link HeldBatch#finish} publishes it. */
    private boolean isFinished;

    /** Only for the thread that has the message. */
    private @Nullable CompletableFuture<Void> deadLettering;

    HeldMessage(LeasedMessage lease, HeldBatch batch) {
        this.batch = batch;
        this.first = lease;
        this.lease = lease;
    }

    String memberName() {
        return batch.member().name();
    }

    StoredMessage message() {
        return first.message();
    }

    /** Returns whether later messages may be waiting for this one. */
    boolean isOrdered() {
        return batch.isOrdered() && batch.mode().ordering().covers(message().orderingKey());
    }

    /** Returns the ordering of a handler's messages, which may come from several receives. */
    static Ordering orderingOf(List<HeldMessage> messages) {
        Ordering ordering = Ordering.NONE;
        for (HeldMessage each : messages) {
            ordering = Ordering.stronger(ordering, each.batch.mode().ordering());
        }
        return ordering;
    }

    void setFinished() {
        isFinished = true;
    }

    boolean isFinished() {
        return isFinished;
    }

    HeldBatch batch() {
        return batch;
    }

    /**
     * Returns whether the message may have killed a consumer, and must be handled alone. One crash does not suffice
     * while attempts remain, because handling everything that was leased then one by one would be slow.
     *
     * @param attemptsMax the consumer's limit; 0 if it has none
     */
    boolean needsIsolation(int attemptsMax) {
        int attempt = message().attempt();
        return first.expiry() != LeaseExpiry.NONE
                && attempt > 1
                && (attempt >= ISOLATED_ATTEMPT
                        || first.expiry() == LeaseExpiry.EXPIRED_BEFORE_LAST_ATTEMPT
                        || (attemptsMax > 0 && attempt >= attemptsMax));
    }

    /** Returns whether the consumer's last attempt has expired. A first attempt proves nothing: it is shared. */
    boolean isExhaustedByExpiry(int attemptsMax) {
        return first.expiry() != LeaseExpiry.NONE
                && attemptsMax > 0
                && message().attempt() > Math.max(attemptsMax, 2);
    }

    /**
     * Returns whether the lease has expired, for example after a process pause. Another member may then have consumed
     * this message and the messages that follow it.
     */
    boolean isExpired() {
        long nowMs = batch.engine().clock().millis();
        return nowMs > first.deadline().toEpochMilli()
                && nowMs > currentLease().deadline().toEpochMilli();
    }

    /** Returns whether the lease is still needed, and ends before the given time. */
    synchronized boolean endsBefore(Instant time) {
        return !settled && lease.deadline().isBefore(time);
    }

    /**
     * Called when the lease will no longer be renewed. Shortens the remaining lease time to at most {@code invisible}.
     * A lease can be longer than that under a manual test clock.
     */
    synchronized void abandon(Duration invisible, Instant now) {
        if (lease.deadline().isAfter(now.plus(invisible))) {
            var _ = renew(invisible);
        }
    }

    /** Renews the lease, unless that is needless or in flight. The future never fails. */
    synchronized CompletableFuture<?> renew(Duration invisible) {
        if (settled || (isOverdue && !keepsOverdueLease) || renewing != null) {
            return CompletableFuture.allOf();
        }
        LeasedMessage old = lease;
        CompletableFuture<LeasedMessage> renewal = Futures.of(
                        () -> batch.member().extend(old, invisible))
                .exceptionally(failure -> {
                    batch.log()
                            .warnBriefly(Awaiting.cause(failure), "Failed to renew the lease of message {}", message());
                    return old;
                });
        renewing = renewal;
        return renewal.thenAccept(this::renewed);
    }

    /** Notes that the handler has timed out. That ends the renewals, unless the lease is to be kept. */
    synchronized void setOverdue(boolean keepsLease) {
        keepsOverdueLease = keepsLease;
        isOverdue = true;
    }

    /** Called when the handler has returned after all. */
    synchronized void clearOverdue() {
        isOverdue = false;
    }

    synchronized boolean isOverdue() {
        return isOverdue;
    }

    private synchronized void renewed(LeasedMessage newLease) {
        lease = newLease;
        renewing = null;
    }

    void ack() {
        LeasedMessage last;
        synchronized (this) {
            settled = true;
            last = renewing == null ? lease : null;
        }
        if (last == null) {
            var _ = settle(ACKNOWLEDGED, batch.member()::ack);
            return;
        }
        try {
            batch.member().ack(last, this);
        } catch (RuntimeException e) {
            onAckFailed(e);
        }
    }

    @Override
    public void onAckFailed(Throwable failure) {
        try {
            failed(ACKNOWLEDGED, batch.member()::ack, Awaiting.cause(failure));
        } catch (ClosedException closed) {
            LOG.debug("Message {} was not acknowledged before its queue was closed", message());
        }
    }

    /** @param attemptsMax the total number of attempts; 0 for the group's limit */
    void retry(Duration delay, int attemptsMax, String reason) {
        var _ = settle("nacked", lease -> batch.member().retry(lease, delay, attemptsMax, reason));
    }

    void release() {
        var _ = settle("released", batch.member()::release);
    }

    /** Like {@link #release}; completes when the first request has ended, in any way. */
    CompletableFuture<Boolean> releaseAndReport() {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        var _ = settle(
                "released",
                last -> Futures.of(() -> batch.member().release(last))
                        .whenComplete((nothing, failure) -> ended.complete(failure == null)));
        return ended;
    }

    void deadLetter(String reason) {
        deadLettering = settle(
                "dead-lettered",
                last -> batch.member()
                        .extend(last, InvisibleTime.DEAD_LETTERING)
                        .thenCompose(extended -> batch.member().deadLetter(updateLease(extended), reason)));
    }

    /** Blocks until the dead letter is stored. Returns false if there is none, or storing it fails or takes too long. */
    boolean awaitDeadLetter(long timeoutMs) {
        return deadLettering != null
                && deadLettering
                        .handle((_, failure) -> failure == null)
                        .completeOnTimeout(false, timeoutMs, TimeUnit.MILLISECONDS)
                        .join();
    }

    private synchronized LeasedMessage updateLease(LeasedMessage newLease) {
        lease = newLease;
        return newLease;
    }

    private synchronized LeasedMessage currentLease() {
        return lease;
    }

    /** Returns the first request. One that fails is repeated. */
    private CompletableFuture<Void> settle(String outcome, Function<LeasedMessage, CompletableFuture<Void>> action) {
        LeasedMessage last;
        CompletableFuture<LeasedMessage> open;
        synchronized (this) {
            settled = true;
            last = lease;
            open = renewing;
        }
        CompletableFuture<Void> settling = open == null
                ? settle(last, outcome, action)
                : open.thenCompose(renewed -> settle(renewed, outcome, action));
        batch.settlements().add(settling);
        return settling;
    }

    private CompletableFuture<Void> settle(
            LeasedMessage last, String outcome, Function<LeasedMessage, CompletableFuture<Void>> action) {
        return Futures.of(() -> action.apply(last)).whenComplete((nothing, failure) -> {
            if (failure != null) {
                failed(outcome, action, Awaiting.cause(failure));
            }
        });
    }

    private void failed(String outcome, Function<LeasedMessage, CompletableFuture<Void>> action, Throwable cause) {
        boolean isLost = cause instanceof LeaseLostException
                || batch.engine()
                        .clock()
                        .instant()
                        .plus(RETRY_DELAY)
                        .isAfter(currentLease().deadline());
        if (isLost) {
            batch.log()
                    .warnBriefly(
                            cause,
                            "Message {} was not {} before its lease expired and may be redelivered",
                            message(),
                            outcome);
        } else {
            batch.engine().schedule(RETRY_DELAY, () -> {
                var _ = settle(outcome, action);
            });
        }
    }
}

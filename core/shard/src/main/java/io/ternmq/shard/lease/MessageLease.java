package io.ternmq.shard.lease;

import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.window.WindowEntry;
import io.ternmq.shard.delivery.Deadlines;
import io.ternmq.shard.record.InFlightMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of an in-flight message: delivered to a group and not yet acknowledged. Shard thread only. */
final class MessageLease extends WindowEntry<MessageLease> implements Deadlines.Timed {
    /** The pop time of a lease restored after a restart; matches any handle. */
    static final long ANY_POP_TIME = 0;

    /** An automatic renewal is persisted within this time. */
    private static final long RENEWAL_PERSIST_MS = 2_000;

    enum State {
        /** A consumer is processing the message, until the deadline. */
        HELD,
        /** The consumer set a new deadline, to keep processing or to schedule a retry. */
        DELAYED,
        /** Available for delivery, once the window allows it. */
        READY,
        /** Waiting for a message with the same ordering key in another queue. */
        BLOCKED,
        /**
         * Acknowledged, but an earlier message with the same ordering key is not. This message will be closed or
         * redelivered together with the earlier one.
         */
        ACKNOWLEDGED,
        /** Out of retries; to be dead-lettered. */
        EXHAUSTED,
        /** No longer in flight. */
        CLOSED
    }

    private final QueueLeases queue;
    private final long offset;
    private int attempts;
    private int retryMax;
    private long popTimeMs;

    /** Unlike the pop time, this stays when the lease is extended. */
    private long deliveredMs;

    private long deadlineMs;
    private long timerId = Deadlines.NONE;
    private State state = State.CLOSED;
    private boolean restored;

    /** Whether a consumer has the message and has neither settled nor released it. Extending the lease keeps this. */
    private boolean isWithConsumer;

    /** Whether the last attempt ended because its lease expired. A released delivery is no attempt. */
    private boolean hasExpired;

    private boolean persisted;
    private boolean deadlinePersisted;
    private boolean dirty = true;

    private Audience audience = Audience.UNREAD;
    private @Nullable LaneMembership holder;
    private @Nullable HostAddress holderAddress;
    private @Nullable Renewal renewal;
    private long renewedMs;
    private long renewUntilMs;
    private String failure = "";
    private boolean hasWaitedForKey;

    /** The leases of other queues that wait for this one's next change of state. */
    private @Nullable List<MessageLease> blocked;

    MessageLease(QueueLeases queue, long offset) {
        this.queue = queue;
        this.offset = offset;
    }

    QueueLeases queue() {
        return queue;
    }

    @Override
    public long offset() {
        return offset;
    }

    void setFailure(String reason) {
        failure = reason;
    }

    /** Returns the consumer's reason for dead-lettering; empty if none was given. */
    String failure() {
        return failure;
    }

    int attempts() {
        return attempts;
    }

    /** Returns the retry limit requested by consumers. It applies only if it is higher than the group's limit. */
    int retryMax() {
        return retryMax;
    }

    long popTimeMs() {
        return popTimeMs;
    }

    /** Returns 0 if the last delivery preceded a restart. */
    long deliveredMs() {
        return deliveredMs;
    }

    /** Returns when a held or delayed message becomes visible again. */
    long deadlineMs() {
        return deadlineMs;
    }

    State state() {
        return state;
    }

    /** Returns whether a handle with this pop time belongs to the current holder. */
    boolean matches(long heldSinceMs) {
        return popTimeMs == ANY_POP_TIME || popTimeMs == heldSinceMs;
    }

    /**
     * Leases the message to a consumer.
     *
     * @param membership the consumer's membership in a canary lane
     */
    void deliver(
            long newPopTimeMs, long newDeadlineMs, @Nullable LaneMembership membership, @Nullable HostAddress address) {
        attempts++;
        hasWaitedForKey = false;
        isWithConsumer = true;
        restored = false;
        renewal = null;
        popTimeMs = newPopTimeMs;
        deliveredMs = newPopTimeMs;
        holder = membership;
        holderAddress = address;
        enter(State.HELD, newDeadlineMs, queue.topic().deadlines());
    }

    LeaseSnapshot view() {
        LeaseSnapshot.Status status = switch (state) {
            case HELD -> LeaseSnapshot.Status.HELD;
            case DELAYED -> isWithConsumer ? LeaseSnapshot.Status.EXTENDED : LeaseSnapshot.Status.DELAYED;
            case READY, BLOCKED -> LeaseSnapshot.Status.READY;
            case ACKNOWLEDGED, EXHAUSTED, CLOSED -> LeaseSnapshot.Status.ENDING;
        };
        return new LeaseSnapshot(
                queue.topic().name(),
                queue.queueId(),
                offset,
                attempts,
                status,
                deliveredMs,
                deadlineMs,
                holderAddress);
    }

    /** Sets a new deadline and invalidates earlier handles. */
    void renew(long nowMs, long newDeadlineMs, Deadlines deadlines) {
        popTimeMs = Math.max(nowMs, popTimeMs + 1);
        enter(State.DELAYED, newDeadlineMs, deadlines);
    }

    /** Sets a new deadline. The handle stays valid. */
    void extend(long newDeadlineMs, Deadlines deadlines) {
        enter(State.DELAYED, newDeadlineMs, deadlines);
    }

    /** Called when the deadline has passed. */
    void onDue() {
        hasExpired |= isWithConsumer;
        isWithConsumer = false;
    }

    void onNacked() {
        hasExpired = false;
        isWithConsumer = false;
        reportStatus();
    }

    boolean hasExpired() {
        return hasExpired;
    }

    void raiseRetryMax(int newRetryMax) {
        retryMax = Math.max(retryMax, newRetryMax);
    }

    /** Returns whether both the group's and the consumers' retry limits are exhausted. */
    boolean isExhausted(int groupRetryMax) {
        return attempts > Math.max(groupRetryMax, retryMax);
    }

    /**
     * Restores the lease after a restart. The consumer's retry limit is not stored, so a message gets at least one more
     * attempt if it waits for its retry, or if its attempts show that the consumer's limit is above the group's.
     *
     * @param isPersisted whether the log lists this message individually, rather than as part of an offset range
     */
    void restore(InFlightMessage message, boolean isPersisted, long newDeadlineMs, Deadlines deadlines) {
        attempts = message.attempts();
        retryMax = message.isHeld() && attempts - 1 <= queue.topic().retryMax() ? 0 : attempts;
        popTimeMs = ANY_POP_TIME;
        deliveredMs = 0;
        restored = true;
        isWithConsumer = message.isHeld();
        enter(message.isHeld() ? State.HELD : State.DELAYED, newDeadlineMs, deadlines);
        persisted = isPersisted;
        deadlinePersisted = isPersisted && message.visibleMs() != 0;
        dirty = !isPersisted;
    }

    /** Takes back the attempt that {@link #restore} grants, for a message that may have caused the crash. */
    void resetRetryMax() {
        retryMax = 0;
    }

    /** Changes the state and cancels the deadline. */
    void moveTo(State newState, Deadlines deadlines) {
        deadlines.cancel(timerId);
        timerId = Deadlines.NONE;
        setState(newState);
    }

    /** Reverts a delivery that never reached the consumer, so that it does not count as an attempt. */
    void revertDelivery(long visibleMs, Deadlines deadlines) {
        // Clamped at 0, because the delivery of a restored lease may be reverted twice.
        attempts = Math.max(0, attempts - 1);
        isWithConsumer = false;
        renew(popTimeMs, visibleMs, deadlines);
    }

    /** Excludes the last delivery from the attempt count. */
    void decrementAttempts() {
        attempts--;
        isWithConsumer = false;
        dirty = true;
    }

    void heartbeat(long nowMs) {
        if (holder != null) {
            holder.heartbeat(nowMs);
        }
    }

    void setAudience(Audience newAudience) {
        if (status() != Status.WAITING) {
            audience = newAudience;
            return;
        }
        queue.window().update(this, Status.HIDDEN); // takes it off the old audience's list
        audience = newAudience;
        queue.window().update(this, Status.WAITING);
    }

    @Override
    public Audience audience() {
        return audience;
    }

    /** Returns whether the message could be delivered if it were the first of its ordering key. */
    boolean isVisible() {
        return state == State.READY || state == State.BLOCKED;
    }

    boolean isWithConsumer() {
        return isWithConsumer && (state == State.HELD || state == State.DELAYED);
    }

    /** Returns whether the lease has been {@linkplain #block blocked} since its last delivery. */
    boolean hasWaitedForKey() {
        return hasWaitedForKey;
    }

    /** Blocks a lease of another queue until this one changes its state. */
    void block(MessageLease other) {
        other.moveTo(State.BLOCKED, queue.topic().deadlines());
        other.hasWaitedForKey = true;
        blocked = blocked == null ? new ArrayList<>(1) : blocked;
        blocked.add(other);
    }

    @Override
    protected boolean isUndelivered() {
        return isVisible() && attempts == 0;
    }

    private void setState(State newState) {
        state = newState;
        reportStatus();
        unblock();
    }

    private void reportStatus() {
        Status unleased = state == State.READY ? Status.WAITING : Status.HIDDEN;
        queue.window().update(this, isWithConsumer() ? Status.LEASED : unleased);
    }

    private void unblock() {
        List<MessageLease> waiting = blocked;
        if (waiting != null) {
            blocked = null;
            waiting.stream()
                    .filter(other -> other.state == State.BLOCKED)
                    .forEach(other -> other.queue.makeReady(other));
        }
    }

    /** Returns whether a consumer appears to be processing the message. */
    boolean isBeingProcessed(long nowMs) {
        boolean isRecent = popTimeMs == ANY_POP_TIME || nowMs - popTimeMs < ReaderAdmission.HELD_MS_MAX;
        return state == State.HELD && (isRecent || (renewal != null && renewal.isWanted()));
    }

    /**
     * Returns whether the last delivery happened before a restart. It is then unknown whether that delivery went to an
     * ordered consumer.
     */
    boolean isRestored() {
        return restored;
    }

    /** Returns whether a consumer held the message when the shard shut down or crashed. */
    boolean isHeldSinceRestart() {
        return state == State.HELD && popTimeMs == ANY_POP_TIME;
    }

    /**
     * Returns whether this delivery must be persisted now, because a crash would otherwise redeliver too early or with
     * a wrong attempt count.
     */
    boolean needsImmediatePersist() {
        return state == State.HELD && (persisted || attempts > 1 || hasExpired);
    }

    /** Returns whether the log lists the message as in flight. */
    boolean isPersisted() {
        return persisted;
    }

    boolean isDirty() {
        return dirty;
    }

    /** Marks the lease as persisted and returns the entry to write. */
    InFlightMessage toRecord() {
        persisted = true;
        deadlinePersisted = true;
        dirty = false;
        // An extended lease and an expired one are stored as held, so that a restart does not take them for retries.
        if (state != State.HELD && !isWithConsumer && !hasExpired) {
            return new InFlightMessage(offset, attempts, Math.max(1, deadlineMs));
        }
        return InFlightMessage.held(offset, attempts, renewal == null ? deadlineMs : deadlineMs + RENEWAL_PERSIST_MS);
    }

    /** Returns an entry for the log that has no deadline. The deadline must be written later with {@link #toRecord}. */
    InFlightMessage toProvisionalRecord() {
        persisted = true;
        deadlinePersisted = false;
        return InFlightMessage.held(offset, attempts, 0);
    }

    /** Returns whether the log contains the deadline. */
    boolean hasPersistedDeadline() {
        return deadlinePersisted;
    }

    /**
     * Returns whether the lease renews automatically. The consumer then has no need to extend it, so an explicit
     * deadline change is treated as a request to retry.
     */
    boolean isKeptAlive() {
        return renewal != null;
    }

    /**
     * Renews the lease automatically while its consumer is connected. Renewal stops when the message is redelivered or
     * the deadline is changed explicitly.
     */
    void keepAlive(Renewal newRenewal, long nowMs) {
        renewal = newRenewal;
        renewedMs = deadlineMs - nowMs;
        renewUntilMs = nowMs + Renewal.MS_MAX;
    }

    @Override
    public void due(long nowMs) {
        timerId = Deadlines.NONE;
        if (renewal != null && state == State.HELD && nowMs < renewUntilMs && renewal.isWanted()) {
            heartbeat(nowMs);
            enter(State.HELD, nowMs + renewedMs, queue.topic().deadlines());
            queue.markDirty();
        } else {
            queue.expired(this);
        }
    }

    private void enter(State newState, long newDeadlineMs, Deadlines deadlines) {
        deadlines.cancel(timerId);
        setState(newState);
        deadlineMs = newDeadlineMs;
        timerId = deadlines.schedule(this, newDeadlineMs);
        dirty = true;
    }
}

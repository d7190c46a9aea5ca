package io.ternmq.broker.lease;

import io.ternmq.broker.delivery.Deadlines;
import io.ternmq.broker.record.OpenMessage;
import io.ternmq.protocol.message.HostAddress;
import org.jspecify.annotations.Nullable;

/** A message that was handed out to a group and is not done. Shard thread only. */
final class Lease implements Deadlines.Timed {
    /** The pop time of a lease that was taken before a restart: any is accepted. */
    static final long ANY_POP_TIME = 0;

    /** A renewed lease is noted within that time. */
    private static final long RENEWAL_NOTED_MS = 2_000;

    /** What may happen next to an open message. */
    enum State {
        /** A consumer works on it, until its deadline. */
        HELD,
        /** Its consumer has chosen another deadline: to go on working, or to have it retried then. */
        DELAYED,
        /** It can be handed out again. */
        READY,
        /** It waits for an earlier message of its ordering key. */
        BLOCKED,
        /** It was acknowledged before an earlier message of its ordering key: it is done together with that one, or handed out again with it. */
        ACKNOWLEDGED,
        /** All its attempts have failed: it becomes a dead letter. */
        EXHAUSTED,
        /** It is done. */
        CLOSED
    }

    private final QueueLeases queue;
    private final long offset;
    private int attempts;
    private int retryMax;
    private long popTimeMs;
    private long deadlineMs;
    private long timerId = Deadlines.NONE;
    private State state = State.CLOSED;
    private boolean restored;
    private boolean inReadyList;
    private boolean noted;
    private boolean notedDeadline;
    private boolean changedSinceNote = true;
    private long orderingKey;
    private Audience audience = Audience.UNREAD;
    private @Nullable LaneSeat holder;
    private @Nullable HostAddress holderAddress;
    private @Nullable Renewal renewal;
    private long renewedMs;
    private long renewUntilMs;
    private String failure = "";

    Lease(QueueLeases queue, long offset) {
        this.queue = queue;
        this.offset = offset;
    }

    QueueLeases queue() {
        return queue;
    }

    long offset() {
        return offset;
    }

    /** Says why its holder gives it up. */
    void failedBy(String reason) {
        failure = reason;
    }

    /** Why its holder gave it up; empty where it did not say. */
    String failure() {
        return failure;
    }

    /** How often it was handed out. */
    int attempts() {
        return attempts;
    }

    /** How many retries its consumers have asked for, where that is more than their group's setting. */
    int retryMax() {
        return retryMax;
    }

    long popTimeMs() {
        return popTimeMs;
    }

    /** When it can be handed out again, while it is held or delayed. */
    long deadlineMs() {
        return deadlineMs;
    }

    State state() {
        return state;
    }

    /** @return whether an acknowledgement that names this time is of the present holder */
    boolean isOf(long heldSinceMs) {
        return popTimeMs == ANY_POP_TIME || popTimeMs == heldSinceMs;
    }

    /**
     * A consumer gets it.
     *
     * @param to who asked
     */
    void handOut(long newPopTimeMs, long newDeadlineMs, TakeMessages to, Deadlines deadlines) {
        attempts++;
        restored = false;
        renewal = null;
        popTimeMs = newPopTimeMs;
        holder = to.seat();
        holderAddress = to.terms().holder();
        enter(State.HELD, newDeadlineMs, deadlines);
    }

    /** @return how it stands, for operators */
    OpenLease view() {
        OpenLease.Standing standing = switch (state) {
            case HELD -> OpenLease.Standing.HELD;
            case DELAYED -> OpenLease.Standing.DELAYED;
            case READY, BLOCKED -> OpenLease.Standing.READY;
            case ACKNOWLEDGED, EXHAUSTED, CLOSED -> OpenLease.Standing.ENDING;
        };
        return new OpenLease(
                queue.topic().name(),
                queue.queueId(),
                offset,
                attempts,
                standing,
                popTimeMs,
                deadlineMs,
                holderAddress);
    }

    /** Its consumer wants another deadline. Handles from before are worth nothing from now on. */
    void renew(long nowMs, long newDeadlineMs, Deadlines deadlines) {
        popTimeMs = Math.max(nowMs, popTimeMs + 1);
        enter(State.DELAYED, newDeadlineMs, deadlines);
    }

    /** Its consumer wants so many retries, even if its group's setting is lower. */
    void allow(int newRetryMax) {
        retryMax = Math.max(retryMax, newRetryMax);
    }

    /** Whether it was tried as often as its group says, and as its consumers said if that is more. */
    boolean isExhausted(int groupRetryMax) {
        return attempts > Math.max(groupRetryMax, retryMax);
    }

    /**
     * As the log says it was before a restart. What was delayed is tried at least once more, since the log does not keep what its consumer
     * allowed.
     *
     * @param isNoted whether the log names this message, or only a range of offsets
     */
    void restore(OpenMessage message, boolean isNoted, long newDeadlineMs, Deadlines deadlines) {
        attempts = message.attempts();
        retryMax = message.isHeld() ? 0 : attempts;
        popTimeMs = ANY_POP_TIME;
        restored = true;
        enter(message.isHeld() ? State.HELD : State.DELAYED, newDeadlineMs, deadlines);
        noted = isNoted;
        notedDeadline = isNoted && message.visibleMs() != 0;
        changedSinceNote = !isNoted;
    }

    /** It goes on without a deadline. */
    void moveTo(State newState, Deadlines deadlines) {
        deadlines.cancel(timerId);
        timerId = Deadlines.NONE;
        state = newState;
    }

    /** It was handed out, but did not arrive: that was no attempt, and nobody has it. */
    void takeBack(long visibleMs, Deadlines deadlines) {
        attempts = Math.max(0, attempts - 1); // it may be said twice, about a lease of before a restart
        renew(popTimeMs, visibleMs, deadlines);
    }

    /** Its last hand-out does not count as an attempt. */
    void uncount() {
        attempts--;
        changedSinceNote = true;
    }

    /** Its consumer has done something with it, so it is there. */
    void sign(long nowMs) {
        if (holder != null) {
            holder.sign(nowMs);
        }
    }

    /** Whom it is for from now on. */
    void isFor(Audience newAudience) {
        audience = newAudience;
    }

    /** Whom it is for, as far as anybody has said or looked. */
    Audience audience() {
        return audience;
    }

    /** It is ordered by this key. */
    void join(long key) {
        orderingKey = key;
    }

    long orderingKey() {
        return orderingKey;
    }

    /** Whether it could be handed out, were it the first of its ordering key. */
    boolean isVisible() {
        return state == State.READY || state == State.BLOCKED;
    }

    /** Whether a consumer works on it, as far as can be told. */
    boolean isInHands(long nowMs) {
        boolean isRecent = popTimeMs == ANY_POP_TIME || nowMs - popTimeMs < ReaderAdmission.HELD_MS_MAX;
        return state == State.HELD && (isRecent || (renewal != null && renewal.isWanted()));
    }

    /** Whether it was handed out before a restart: then nobody knows whether in order. */
    boolean isRestored() {
        return restored;
    }

    /** Whether a consumer was working on it when the shard was closed, or its process lost. */
    boolean isHeldSinceBefore() {
        return state == State.HELD && popTimeMs == ANY_POP_TIME;
    }

    /** Whether a crash would bring it too early, or with a wrong count of attempts, unless the log is told that a consumer has it now. */
    boolean isToNoteAtOnce() {
        return state == State.HELD && (noted || attempts > 1);
    }

    /** Whether the list of ready messages has it, be it in another state by now: it is there once at most. */
    boolean isInReadyList() {
        return inReadyList;
    }

    void inReadyList(boolean isThere) {
        inReadyList = isThere;
    }

    /** Whether the log names it as an open message. */
    boolean isNoted() {
        return noted;
    }

    /** Whether the log does not say what it should. */
    boolean isToNote() {
        return changedSinceNote;
    }

    /** @return what the log says about it from now on */
    OpenMessage note() {
        noted = true;
        notedDeadline = true;
        changedSinceNote = false;
        if (state != State.HELD) {
            return new OpenMessage(offset, attempts, Math.max(1, deadlineMs));
        }
        return OpenMessage.held(offset, attempts, renewal == null ? deadlineMs : deadlineMs + RENEWAL_NOTED_MS);
    }

    /** @return a record that it is held, to be followed by a {@link #note} */
    OpenMessage noteWithoutDeadline() {
        noted = true;
        notedDeadline = false;
        return OpenMessage.held(offset, attempts, 0);
    }

    /** Whether the log says until when it is hidden. */
    boolean hasNotedDeadline() {
        return notedDeadline;
    }

    /** Whether its consumer needs to ask for no time to go on: if it chooses a deadline, it wants a retry then. */
    boolean isKeptAlive() {
        return renewal != null;
    }

    /** From now on it does not expire while its consumer is there, until it is handed out again or gets another deadline. */
    void keepAlive(Renewal newRenewal, long nowMs) {
        renewal = newRenewal;
        renewedMs = deadlineMs - nowMs;
        renewUntilMs = nowMs + Renewal.MS_MAX;
    }

    @Override
    public void due(long nowMs) {
        timerId = Deadlines.NONE;
        if (renewal != null && state == State.HELD && nowMs < renewUntilMs && renewal.isWanted()) {
            sign(nowMs);
            enter(State.HELD, nowMs + renewedMs, queue.topic().deadlines());
            queue.touch();
        } else {
            queue.expired(this);
        }
    }

    private void enter(State newState, long newDeadlineMs, Deadlines deadlines) {
        deadlines.cancel(timerId);
        state = newState;
        deadlineMs = newDeadlineMs;
        timerId = deadlines.schedule(this, newDeadlineMs);
        changedSinceNote = true;
    }
}

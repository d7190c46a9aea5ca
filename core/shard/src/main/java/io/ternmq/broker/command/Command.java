package io.ternmq.broker.command;

import org.jspecify.annotations.Nullable;

/** One request to a shard. Any thread makes it and submits it once; from then on it belongs to the shard thread. */
public abstract class Command {
    private static final int WAITING_REQUEST_BYTES = 1_024;

    private @Nullable Refusal refusal;
    private String refusalDetail = "";
    private boolean outOfSight;

    /**
     * Reads state and hands its changes to the decision; shard thread. Whatever it throws, the command is refused alone and what it
     * has appended is dropped: by {@link RefusedException} with its reason, else as {@link Refusal#FAILED}.
     */
    public abstract void decide(Decision decision);

    /** @return whether it may change something: who may only look is refused it */
    public boolean isChange() {
        return true;
    }

    /** @return how many bytes outside the heap it holds until it is answered; counted against the mailbox's limit */
    public int heldBytes() {
        return 0;
    }

    /** @return an estimate of the heap that its whole request takes while it waits for messages, in bytes */
    public int heapBytes() {
        return WAITING_REQUEST_BYTES;
    }

    /** Refuses the command; {@code detail} names the thing, its value and what was expected. */
    public final void refuse(Refusal reason, String detail) {
        this.refusal = reason;
        this.refusalDetail = detail;
    }

    /** Nobody knows whether what it decided was stored, unless it was refused before; {@code detail} says why. */
    public final void loseSight(String detail) {
        if (refusal == null) {
            outOfSight = true;
            refusalDetail = detail;
        }
    }

    /** @return whether it was refused */
    public final boolean isRefused() {
        return refusal != null;
    }

    /** Answers it; the shard calls this once, after the commit. */
    public final void complete() {
        if (outOfSight) {
            unknown(refusalDetail);
        } else if (refusal == null) {
            committed();
        } else {
            refused(refusal, refusalDetail);
        }
    }

    /** What was decided is committed. On the shard thread; must return quickly and must not throw. */
    protected abstract void committed();

    /** Nothing was changed. On the shard thread; must return quickly and must not throw. */
    protected abstract void refused(Refusal reason, String detail);

    /**
     * What was decided may have been stored or not. On the shard thread; must return quickly and must not throw. Passed on as {@link
     * Refusal#OUTCOME_UNKNOWN} by commands that have no other word for it.
     */
    protected void unknown(String detail) {
        refused(Refusal.OUTCOME_UNKNOWN, detail);
    }
}

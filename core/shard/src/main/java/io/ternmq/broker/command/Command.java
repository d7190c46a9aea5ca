package io.ternmq.broker.command;

import org.jspecify.annotations.Nullable;

/** A request to a shard. Any thread may create it and submit it once; it then belongs to the shard thread. */
public abstract class Command {
    private static final int WAITING_REQUEST_BYTES = 1_024;

    private @Nullable Refusal refusal;
    private String refusalDetail = "";
    private boolean outOfSight;

    /**
     * Reads state and appends the resulting changes to the decision, on the shard thread. If this throws, only this
     * command is rejected and its appends are discarded. The error code is that of a {@link RefusedException},
     * otherwise {@link Refusal#FAILED}.
     */
    public abstract void decide(Decision decision);

    /** Returns whether the command may change state, in which case it is rejected for read-only callers. */
    public boolean isChange() {
        return true;
    }

    /** Returns the off-heap bytes held until completion, which count against the mailbox limit. */
    public int heldBytes() {
        return 0;
    }

    /** Returns the estimated heap size of the whole request during a long poll. */
    public int heapBytes() {
        return WAITING_REQUEST_BYTES;
    }

    /** Rejects the command. {@code detail} has the form {@code name: value (expected: ...)}. */
    public final void refuse(Refusal reason, String detail) {
        this.refusal = reason;
        this.refusalDetail = detail;
    }

    /** Marks the outcome as unknown, unless the command was already rejected. */
    public final void loseSight(String detail) {
        if (refusal == null) {
            outOfSight = true;
            refusalDetail = detail;
        }
    }

    public final boolean isRefused() {
        return refusal != null;
    }

    /** Invokes the completion callback. The shard calls this once, after the commit. */
    public final void complete() {
        if (outOfSight) {
            unknown(refusalDetail);
        } else if (refusal == null) {
            committed();
        } else {
            refused(refusal, refusalDetail);
        }
    }

    /** Called when the changes are committed. Runs on the shard thread; must return quickly and must not throw. */
    protected abstract void committed();

    /**
     * Called when the command was rejected and changed nothing. Runs on the shard thread; must return quickly and must
     * not throw.
     */
    protected abstract void refused(Refusal reason, String detail);

    /**
     * Called when the changes may or may not have been stored; by default reports {@link Refusal#OUTCOME_UNKNOWN}.
     * Runs on the shard thread; must return quickly and must not throw.
     */
    protected void unknown(String detail) {
        refused(Refusal.OUTCOME_UNKNOWN, detail);
    }
}

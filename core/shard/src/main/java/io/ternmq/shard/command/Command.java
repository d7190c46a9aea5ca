package io.ternmq.shard.command;

import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import org.jspecify.annotations.Nullable;

/** A request to a shard. Any thread may create it and submit it once; it then belongs to the shard thread. */
public abstract class Command {
    private static final int WAITING_REQUEST_BYTES = 1_024;

    private @Nullable ErrorCode errorCode;
    private String errorDetail = "";
    private boolean outcomeUnknown;
    private Owner owner = Owner.SERVER;

    /** Returns the client on whose behalf this command takes memory. */
    public final Owner owner() {
        return owner;
    }

    /** Sets the owner, unless the command has one. Call before submitting it. */
    @SuppressWarnings("ReferenceEquality") // the constant marks a command without an owner
    public final Command ownedBy(Owner client) {
        owner = owner == Owner.SERVER ? client : owner;
        return this;
    }

    /**
     * Reads state and appends the resulting changes to the decision, on the shard thread. If this throws, only this
     * command is rejected and its appends are discarded. The error code is that of a {@link RejectedException},
     * otherwise {@link ErrorCode#FAILED}.
     */
    public abstract void decide(Decision decision);

    /** Returns whether the command may change state, in which case it is rejected for read-only callers. */
    public boolean isChange() {
        return true;
    }

    /** Returns the off-heap bytes that this command holds until it completes. They count against the mailbox limit. */
    public int heldBytes() {
        return 0;
    }

    /** Returns the estimated heap bytes that the whole request occupies while it waits in a long poll. */
    public int heapBytes() {
        return WAITING_REQUEST_BYTES;
    }

    /** Rejects the command. {@code detail} has the form {@code name: value (expected: ...)}. */
    public final void reject(ErrorCode reason, String detail) {
        this.errorCode = reason;
        this.errorDetail = detail;
    }

    /** Marks the outcome as unknown, unless the command was already rejected. */
    public final void markUnknown(String detail) {
        if (errorCode == null) {
            outcomeUnknown = true;
            errorDetail = detail;
        }
    }

    public final boolean isRejected() {
        return errorCode != null;
    }

    /** Invokes the completion callback. The shard calls this once, after the commit. */
    public final void complete() {
        if (outcomeUnknown) {
            onUnknown(errorDetail);
        } else if (errorCode == null) {
            onCommitted();
        } else {
            onRejected(errorCode, errorDetail);
        }
    }

    /** Called when the changes are committed. Runs on the shard thread; must return quickly and must not throw. */
    protected abstract void onCommitted();

    /**
     * Called when the command was rejected and changed nothing. Runs on the shard thread; must return quickly and must
     * not throw.
     */
    protected abstract void onRejected(ErrorCode reason, String detail);

    /**
     * Called when the changes may or may not have been stored; by default reports {@link ErrorCode#OUTCOME_UNKNOWN}.
     * Runs on the shard thread; must return quickly and must not throw.
     */
    protected void onUnknown(String detail) {
        onRejected(ErrorCode.OUTCOME_UNKNOWN, detail);
    }
}

package io.ternmq.shard.command;

import org.jspecify.annotations.Nullable;

/**
 * A long poll that waits, without a thread, until a queue has a message at or after an offset. {@link #onCommitted()}
 * signals that the caller should read again or that the deadline has passed.
 */
public abstract class AwaitMessages extends Command {
    private final int queueNo;
    private final long offset;
    private final int @Nullable [] tagHashes;
    private final long deadlineMs;

    /**
     * @param offset the first unread offset
     * @param tagHashes the tag hashes to wake up for; null for any
     * @param deadlineMs in epoch milliseconds
     */
    protected AwaitMessages(int queueNo, long offset, int @Nullable [] tagHashes, long deadlineMs) {
        this.queueNo = queueNo;
        this.offset = offset;
        this.tagHashes = tagHashes;
        this.deadlineMs = deadlineMs;
    }

    @Override
    public final void decide(Decision decision) {
        decision.await(this);
    }

    /** Returns whether the client has disconnected. Abandoned waiters are removed lazily. */
    public abstract boolean isAbandoned();

    public final int queueNo() {
        return queueNo;
    }

    public final long offset() {
        return offset;
    }

    public final long deadlineMs() {
        return deadlineMs;
    }

    public final boolean wants(int tagHash) {
        if (tagHashes == null) {
            return true;
        }
        for (int wanted : tagHashes) {
            if (wanted == tagHash) {
                return true;
            }
        }
        return false;
    }
}

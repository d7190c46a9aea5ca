package io.ternmq.cli.client;

import io.ternmq.Filter;
import io.ternmq.Partition;
import org.jspecify.annotations.Nullable;

/** This member's offsets in one assigned queue. Confined to the member's thread. */
final class QueueProgress {

    private final Partition queue;
    private final Filter filter;
    private long pullOffset;
    private long consumedOffset;
    private long committedOffset;
    private long retryAtMs;
    private int readyCount;
    private @Nullable Object pullInFlight;

    QueueProgress(Partition queue, Filter filter, long startOffset, long committedOffset) {
        this.queue = queue;
        this.filter = filter;
        this.pullOffset = startOffset;
        this.consumedOffset = startOffset;
        this.committedOffset = committedOffset;
    }

    Partition queue() {
        return queue;
    }

    Filter filter() {
        return filter;
    }

    long pullOffset() {
        return pullOffset;
    }

    /** Returns whether a pull may start: none is in flight, no message is buffered, and the backoff is over. */
    boolean mayPull(long nowMs) {
        return pullInFlight == null && readyCount == 0 && nowMs >= retryAtMs;
    }

    /** Starts a pull, and returns the token to pass to {@link #endPull} when the response arrives. */
    Object beginPull() {
        Object ticket = new Object();
        pullInFlight = ticket;
        return ticket;
    }

    /** Ends a pull. Returns false if the response is stale, because a seek happened after the pull started. */
    boolean endPull(Object ticket) {
        boolean expected = pullInFlight == ticket;
        if (expected) {
            pullInFlight = null;
        }
        return expected;
    }

    void retryAt(long timeMs) {
        retryAtMs = timeMs;
    }

    /** Records a pull result. If no message matched, the consumed offset advances immediately. */
    void pulledTo(long offset, int messageCount) {
        pullOffset = offset;
        readyCount = messageCount;
        if (messageCount == 0) {
            consumedOffset = offset;
        }
    }

    void onDelivered() {
        readyCount--;
    }

    void consumedTo(long offset) {
        consumedOffset = offset;
    }

    /** Moves to another offset and invalidates the pull in flight. */
    void seek(long offset) {
        pullOffset = offset;
        consumedOffset = offset;
        readyCount = 0;
        pullInFlight = null;
    }

    /** Returns the offset to commit, or -1 if it is already committed. */
    long offsetToCommit() {
        return consumedOffset == committedOffset ? -1 : consumedOffset;
    }

    void committed(long offset) {
        committedOffset = offset;
    }
}

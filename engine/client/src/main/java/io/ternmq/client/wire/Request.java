package io.ternmq.client.wire;

import io.ternmq.TernMQException;
import io.ternmq.protocol.remoting.RemotingFrame;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to a server. Exactly one of {@link #onResponse} and {@link #fail} is called, once, and neither may block.
 *
 * <p>All methods except the getters run on the connection's event loop. As an exception, {@link #fail} may also run on
 * the submitting thread.
 */
public abstract class Request {

    private int opaque;
    private long deadlineMs;
    private long readsBefore;
    private @Nullable RequestBatcher sourceBatch;

    /** Describes the operation for error messages, in which the description follows the word "cannot". */
    protected abstract String description();

    /** Returns the approximate size of this request, which counts towards the connection's byte limit. */
    protected abstract int heldBytes();

    /** Returns the response timeout, which must be positive. It starts when the request is written. */
    protected abstract long timeoutMs();

    /** Returns whether the request is idempotent. If not, a lost response means an unknown outcome. */
    protected boolean isIdempotent() {
        return true;
    }

    protected boolean isLongPoll() {
        return false;
    }

    /**
     * Returns whether the request has no response. For such a request, {@link #onResponse} is called with null after
     * the write.
     */
    protected boolean isOneWay() {
        return false;
    }

    /** Writes the complete frame, including the calls to begin and end. */
    protected abstract void write(RequestWriter out);

    /**
     * Handles the response.
     *
     * @param response valid only during the call; null for a one-way request
     */
    protected abstract void onResponse(@Nullable RemotingFrame response);

    protected abstract void fail(TernMQException failure);

    /** Returns the number of original requests: 1 unless this is a batch. */
    protected int count() {
        return 1;
    }

    /** Returns the key under which requests may be merged, or null if this one is never batched. */
    protected @Nullable Object batchKey() {
        return null;
    }

    /**
     * Returns the {@link #batchKey} of the batch that must be written before this request, or null if the order does
     * not matter. Applies only to requests that are not batched.
     */
    protected @Nullable Object orderedAfterKey() {
        return null;
    }

    /** Like {@link #orderedAfterKey}, for further batches. */
    protected List<?> alsoOrderedAfter() {
        return List.of();
    }

    /** Starts a batch with this request, which must have a {@link #batchKey}. */
    protected RequestBatcher newBatch() {
        throw new IllegalStateException(description() + ": cannot be batched");
    }

    final int opaque() {
        return opaque;
    }

    final void opaque(int newOpaque) {
        opaque = newOpaque;
    }

    /** Returns the deadline on the connection's clock. */
    final long deadlineMs() {
        return deadlineMs;
    }

    final void deadlineMs(long newDeadlineMs) {
        deadlineMs = newDeadlineMs;
    }

    /** Returns how many reads the connection had made when this request was written. */
    final long readsBefore() {
        return readsBefore;
    }

    final void readsBefore(long count) {
        readsBefore = count;
    }

    /**
     * Returns the batcher that produced this request, or null if the request is not a batch. Used to count the batches
     * in flight.
     */
    final @Nullable RequestBatcher sourceBatch() {
        return sourceBatch;
    }

    final void sourceBatch(@Nullable RequestBatcher requestBatcher) {
        sourceBatch = requestBatcher;
    }

    /** Returns whether the request changes state, so that its outcome is unknown if no response arrives. */
    protected boolean isChange() {
        return !isIdempotent();
    }
}

package io.ternmq.log.index;

/** The readable range of the log. Called from any thread, so the methods are volatile reads. */
public interface LogBounds {
    /** Returns the end of the committed data; entries at or after it are invisible to readers. Never decreases. */
    long committedPosition();

    /** Returns the first retained position. Entries before it are deleted. Never decreases. */
    long startPosition();

    /** Returns the positions before the start, and those of the ranges that were freed after it. Only grows. */
    default PositionRanges deleted() {
        return PositionRanges.of(0, startPosition());
    }

    /**
     * Returns whether each queue starts at its {@link #firstOffset}, whatever is left of it in the log. Otherwise it
     * starts no earlier than its first message after the {@link #startPosition}.
     */
    default boolean hasStoredStarts() {
        return false;
    }

    /**
     * Returns the offset below which a queue's messages count as deleted, even if the log still has them; 0 for most
     * queues.
     */
    default long firstOffset(int queueNo) {
        return 0;
    }

    /** Returns the queue's open and aborted transactions. They cover every message before the committed position. */
    default QueueTransactions transactions(int queueNo) {
        return QueueTransactions.NONE;
    }
}

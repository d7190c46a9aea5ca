package io.ternmq.log.index;

/** The readable range of the log. Called from any thread, so the methods are volatile reads. */
public interface LogBounds {
    /** Returns the end of the committed data; entries at or after it are invisible to readers. Never decreases. */
    long committedPosition();

    /** Returns the first retained position. Entries before it are deleted. Never decreases. */
    long startPosition();

    /** Returns the offset before which a queue's messages are deleted wherever they are stored; 0 for most queues. */
    default long firstOffset(int queueNo) {
        return 0;
    }
}

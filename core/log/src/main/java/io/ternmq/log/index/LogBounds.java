package io.ternmq.log.index;

/** The readable range of the log. Called from any thread, so both methods are volatile reads. */
public interface LogBounds {
    /** Returns the end of the committed data; entries at or after it are invisible to readers. Never decreases. */
    long committedPosition();

    /** Returns the first retained position. Entries before it are deleted. Never decreases. */
    long startPosition();
}

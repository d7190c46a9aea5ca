package io.ternmq.log;

import io.ternmq.log.index.LogBounds;

/**
 * The range of positions visible to readers. Both bounds only increase. Written by the writer thread, read by any
 * thread.
 */
final class PublishedBounds implements LogBounds {
    private volatile long committedPosition;
    private volatile long startPosition;

    @Override
    public long committedPosition() {
        return committedPosition;
    }

    @Override
    public long startPosition() {
        return startPosition;
    }

    void commit(long position) {
        committedPosition = position;
    }

    void start(long position) {
        startPosition = position;
    }
}

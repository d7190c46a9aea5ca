package io.ternmq.log.index;

/** Log bounds that a test sets. Initially everything is retained and committed. */
final class IndexBounds implements LogBounds {
    volatile long startPosition;
    volatile long committedPosition = Long.MAX_VALUE;

    @Override
    public long committedPosition() {
        return committedPosition;
    }

    @Override
    public long startPosition() {
        return startPosition;
    }
}

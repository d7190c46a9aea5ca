package io.ternmq.log;

import io.ternmq.log.index.IndexEntries;

/**
 * Selects the markers of one read. Of those in a range that compaction has emptied, it passes on only the last, because
 * a changelog can have millions between two messages. Not thread-safe.
 */
final class MarkerFilter {

    private static final long NONE = Long.MAX_VALUE;

    private final MarkerSink sink;
    private long pendingOffset = NONE;
    private long pendingPosition;
    private boolean isInRemovedRange;
    private boolean hasMessages;
    private boolean isFull;

    MarkerFilter(MarkerSink sink) {
        this.sink = sink;
    }

    /** Returns false if the sink is full. */
    boolean onHole(IndexEntries entries, int i) {
        isInRemovedRange |= entries.isRemoved(i) || (i == 0 && entries.skippedCount() > 0);
        if (entries.isMarker(i) && (isInRemovedRange || flush())) {
            pendingOffset = entries.offset(i);
            pendingPosition = entries.position(i);
        }
        return !isFull;
    }

    /** Returns false if the sink is full. */
    boolean beforeMessage() {
        isInRemovedRange = false;
        hasMessages = true;
        return flush();
    }

    /** Ends the read, and returns where the next one continues: at a marker that the sink lacks, if there is one. */
    long finish(long fromOffset, long nextOffset, ReadResult.End end) {
        if (hasMessages || !isInRemovedRange || end == ReadResult.End.QUEUE_END || pendingOffset == fromOffset) {
            var _ = flush();
        }
        return Math.min(pendingOffset, nextOffset);
    }

    private boolean flush() {
        if (pendingOffset != NONE && !isFull) {
            isFull = !sink.accept(pendingOffset, pendingPosition);
            pendingOffset = isFull ? pendingOffset : NONE;
        }
        return !isFull;
    }
}

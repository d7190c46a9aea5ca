package io.ternmq.log.segment;

import io.ternmq.log.index.LogBounds;
import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.index.QueueTransactions;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The range of positions visible to readers. Both bounds only increase. Written by the writer thread, read by any
 * thread.
 */
public final class PublishedBounds implements LogBounds {
    private volatile long committedPosition;
    private volatile long startPosition;
    private volatile PositionRanges deleted = PositionRanges.EMPTY;
    private volatile boolean hasStoredStarts;
    private final Map<Integer, Long> firstOffsets = new ConcurrentHashMap<>();
    private final Map<Integer, QueueTransactions> transactions = new ConcurrentHashMap<>();

    @Override
    public long committedPosition() {
        return committedPosition;
    }

    @Override
    public long startPosition() {
        return startPosition;
    }

    public void commit(long position) {
        committedPosition = position;
    }

    @Override
    public PositionRanges deleted() {
        return deleted;
    }

    public boolean isDeleted(long position) {
        return deleted.contains(position);
    }

    /** @param ranges include all that were deleted before */
    public void deleted(PositionRanges ranges) {
        deleted = ranges;
        startPosition = ranges.skip(0);
    }

    @Override
    public boolean hasStoredStarts() {
        return hasStoredStarts;
    }

    public void hasStoredStarts(boolean has) {
        hasStoredStarts = has;
    }

    @Override
    public long firstOffset(int queueNo) {
        return firstOffsets.isEmpty() ? 0 : firstOffsets.getOrDefault(queueNo, 0L);
    }

    public void firstOffset(int queueNo, long offset) {
        if (offset == 0) {
            firstOffsets.remove(queueNo);
        } else {
            firstOffsets.put(queueNo, offset);
        }
    }

    @Override
    public QueueTransactions transactions(int queueNo) {
        return transactions.isEmpty()
                ? QueueTransactions.NONE
                : transactions.getOrDefault(queueNo, QueueTransactions.NONE);
    }

    public void transactions(int queueNo, QueueTransactions current) {
        if (current == QueueTransactions.NONE) {
            transactions.remove(queueNo);
        } else {
            transactions.put(queueNo, current);
        }
    }
}

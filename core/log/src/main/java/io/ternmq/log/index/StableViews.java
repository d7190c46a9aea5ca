package io.ternmq.log.index;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** The queues without the messages of open and aborted transactions. Thread-safe. */
final class StableViews {
    private final QueueViews views;
    private final LogBounds bounds;

    StableViews(QueueViews views, LogBounds bounds) {
        this.views = views;
        this.bounds = bounds;
    }

    long lastStableOffset(int queueNo) {
        // In this order, because a transaction is registered before its messages are published.
        long highWatermark = views.maxOffset(queueNo);
        long firstOpen = bounds.transactions(queueNo).firstOpenOffset();
        return firstOpen >= highWatermark ? highWatermark : Math.max(firstOpen, views.minOffset(queueNo));
    }

    int copy(int queueNo, long fromOffset, int countMax, IndexEntries dst) {
        QueueTransactions transactions;
        do {
            transactions = bounds.transactions(queueNo);
            long from = fromOffset < transactions.firstOpenOffset()
                    ? transactions.aborted().skip(fromOffset)
                    : fromOffset;
            var _ = views.copy(queueNo, from, countMax, dst);
        } while (transactions != bounds.transactions(queueNo));
        transactions.hideIn(dst);
        return dst.count();
    }

    long firstAborted(int queueNo, long fromOffset) {
        OffsetRanges aborted = bounds.transactions(queueNo).aborted();
        var entry = new IndexEntries(1);
        long offset = aborted.ceiling(fromOffset);
        while (offset != Long.MAX_VALUE) {
            var _ = views.copy(queueNo, offset, 1, entry);
            if (entry.firstOffset() <= offset) {
                break;
            }
            offset = aborted.ceiling(entry.firstOffset());
        }
        return offset;
    }

    @Nullable
    Removal removalOfAborted(int queueNo, long fromOffset, long endOffset) {
        OffsetRanges aborted = bounds.transactions(queueNo).aborted();
        long first = firstAborted(queueNo, fromOffset);
        if (first >= endOffset) {
            return null;
        }
        long end = Math.min(endOffset, first + Removal.OFFSETS_MAX);
        var offsets = new BitSet();
        for (int i = aborted.indexOf(first); i < aborted.count() && aborted.first(i) < end; i++) {
            offsets.set((int) Math.max(0, aborted.first(i) - first), (int) (Math.min(aborted.end(i), end) - first));
        }
        return new Removal(queueNo, first, offsets);
    }
}

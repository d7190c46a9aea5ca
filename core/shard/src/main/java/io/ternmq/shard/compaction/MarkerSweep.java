package io.ternmq.shard.compaction;

import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.log.index.Removal;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Finds the transaction markers in the ranges of a queue that compaction has emptied, except the last of each range.
 * Reads skip the same ones, but retention would copy them for ever. Runs on the log's background thread.
 */
final class MarkerSweep {
    private static final int ENTRIES_PER_STEP = 2_048;
    private static final long NONE = -1;

    private final QueueIndex queues;
    private final int queueNo;
    private final LongPredicate isRemoved;
    private final IndexEntries entries = new IndexEntries(ENTRIES_PER_STEP);
    private long next;
    private boolean isEmptied;

    /** The last marker of the current emptied range. */
    private long lastMarker = NONE;

    /** @param isRemoved tests an offset whose removal may not have reached the index yet */
    MarkerSweep(QueueIndex queues, int queueNo, LongPredicate isRemoved) {
        this.queues = queues;
        this.queueNo = queueNo;
        this.isRemoved = isRemoved;
    }

    /** Runs one step, which finds one removal at most. Returns false if nothing was left to do. */
    boolean work(long endOffset, Consumer<Removal> removals) {
        if (next >= endOffset || queues.copy(queueNo, next, ENTRIES_PER_STEP, entries) == 0) {
            return false;
        }
        isEmptied |= entries.firstOffset() > next;
        next = entries.firstOffset();
        long first = NONE;
        var obsolete = new BitSet();
        for (int i = 0; i < entries.count() && next < endOffset; i++, next++) {
            if (entries.isMarker(i)) {
                if (lastMarker != NONE) {
                    first = first == NONE ? lastMarker : first;
                    if (lastMarker - first >= Removal.OFFSETS_MAX) {
                        break;
                    }
                    obsolete.set((int) (lastMarker - first));
                }
                lastMarker = isEmptied ? next : NONE;
            } else {
                isEmptied = entries.isHole(i) || isRemoved.test(next);
                lastMarker = isEmptied ? lastMarker : NONE;
            }
        }
        if (first != NONE) {
            removals.accept(new Removal(queueNo, first, obsolete));
        }
        return true;
    }
}

package io.ternmq.shard.retention;

import io.ternmq.log.index.Holes;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.receive.TransactionMarker;
import io.ternmq.shard.compaction.AgeSearch;
import java.util.function.LongPredicate;

/** Extends a queue's expired range over the aborted messages and markers that follow it. Not thread-safe. */
final class ExpiredMarkers {

    private final int queueNo;

    // The last gap, and the store time of the marker with which it ends.
    private long gapStart = -1;
    private long gapEnd;
    private long markerMs;

    ExpiredMarkers(int queueNo) {
        this.queueNo = queueNo;
    }

    /** Returns the end of the gap at this offset if that is an expired marker, and otherwise the offset. */
    long skip(long offset, LongPredicate isExpired, QueueTally.Source source) {
        if (offset != gapStart) {
            gapStart = offset;
            gapEnd = offset;
            markerMs = AgeSearch.UNKNOWN;
        }
        if (markerMs == AgeSearch.UNKNOWN) {
            QueueIndex queues = source.log().queues();
            IndexEntries last = source.entries();
            gapEnd = Holes.skip(queues, queueNo, gapEnd);
            if (gapEnd > offset && queues.copy(queueNo, gapEnd - 1, 1, last) == 1 && last.isMarker(0)) {
                TransactionMarker marker = source.markers().marker(gapEnd - 1, last.position(0));
                markerMs = marker == null ? AgeSearch.UNKNOWN : marker.timeMs();
            }
        }
        return markerMs != AgeSearch.UNKNOWN && isExpired.test(markerMs) ? gapEnd : offset;
    }
}

package io.ternmq.shard.retention;

import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.shard.compaction.AgeSearch;
import io.ternmq.shard.compaction.MessageSizes;
import io.ternmq.shard.participant.MarkerOutcomes;
import java.util.function.LongPredicate;

/**
 * The retained messages of one queue, counted incrementally from its index. Used only by the running {@link Survey}, or
 * by the shard thread between surveys.
 */
final class QueueTally {
    /** Without a size limit, a queue is counted again once this fraction of its messages has been resized. */
    private static final int RESIZED_DIVISOR = 16;

    private final int queueNo;
    private final AgeSearch ages;
    private final ExpiredMarkers markers;
    private final AgeSearch overdueAges;

    /** The messages before this offset are older than the server's retention time. */
    private long overdueEnd;

    private long datedOffset = -1;
    private long datedMs;

    private long first;
    private long end;
    private long logBytes;
    private long bytes;

    private long copyBytes;
    private long resizedCount;
    private long unstableFirst;
    private long unstableEnd;
    private long unstableBytes;

    /** The log, with the buffers that all tallies share. */
    record Source(
            CommitLog log,
            IndexEntries entries,
            ReadScratch scratch,
            MessageSizes sizes,
            MarkerOutcomes.Lookup markers) {
        /** Copies to {@link #entries}, up to the last stable offset. */
        int copy(int queueNo, long offset) {
            return log.queues().copyDecided(queueNo, offset, entries.capacity(), entries);
        }
    }

    QueueTally(int queueNo) {
        this.queueNo = queueNo;
        this.ages = new AgeSearch(queueNo);
        this.overdueAges = new AgeSearch(queueNo);
        this.markers = new ExpiredMarkers(queueNo);
    }

    /** Returns the first offset that is to be retained. */
    long first() {
        return first;
    }

    /** Returns the offset after the last counted message. */
    long end() {
        return end;
    }

    /** Estimates the size in the log of so many retained messages. */
    long averageBytes(long count) {
        return (long) ((double) logBytes * count / Math.max(1, end - first));
    }

    /** Estimates the size of the retained messages once they are moved. */
    long copyBytes() {
        return copyBytes + unstableBytes;
    }

    /** Call before counting, with the number of messages that moves have resized. */
    void onResized(long count, boolean hasSizeLimit) {
        resizedCount += count;
        if (resizedCount > (hasSizeLimit ? 0 : (end - first) / RESIZED_DIVISOR)) {
            restartAt(first);
        }
    }

    /** Returns a lower bound of what the retained messages take in the log. */
    long logBytes() {
        return logBytes;
    }

    long oldestMs() {
        return ages.oldestMs();
    }

    /** Counts the next batch of messages before the offset, and returns whether all of them are now counted. */
    boolean countTo(long offset, Source source) {

        IndexEntries entries = source.entries();
        int copied = end < offset ? source.copy(queueNo, end) : 0;
        if (restartIfOvertaken(source)) {
            return false;
        }
        for (int i = 0; i < copied; i++) {
            add(source, i, 1);
        }
        end = copied == 0 ? end : entries.firstOffset() + copied;
        return copied == 0 || end >= offset;
    }

    /** Restarts the count after a purge or trim, because the sizes of deleted messages can no longer be subtracted. */
    private boolean restartIfOvertaken(Source source) {
        long min = source.log().queues().minOffset(queueNo);
        if (min <= first) {
            return false;
        }
        restartAt(min);
        return true;
    }

    private void restartAt(long offset) {
        first = offset;
        end = offset;
        logBytes = 0;
        bytes = 0;
        copyBytes = 0;
        resizedCount = 0;
        unstableFirst = -1;
    }

    private void add(Source source, int i, long sign) {
        if (source.entries().isHole(i)) {
            return;
        }
        bytes += sign * source.sizes().recordBytes(queueNo, source.entries(), i);
        logBytes += sign * source.sizes().logBytes(queueNo, source.entries(), i);
        copyBytes += sign * source.sizes().copyBytes(queueNo, source.entries(), i);
    }

    /** Like {@link #countTo}, for the messages from an open transaction on. They take space, but no limit applies. */
    boolean countUnstableTo(long offset, Source source) {
        if (unstableFirst != end) {
            unstableFirst = end;
            unstableEnd = end;
            unstableBytes = 0;
        }
        IndexEntries entries = source.entries();
        int copied = unstableEnd < offset
                ? source.log().queues().copyUnaborted(queueNo, unstableEnd, entries.capacity(), entries)
                : 0;
        for (int i = 0; i < copied; i++) {
            unstableBytes += source.sizes().copyBytes(queueNo, entries, i);
        }
        unstableEnd = copied == 0 ? unstableEnd : entries.offset(copied);
        return copied == 0 || unstableEnd >= offset;
    }

    /** Estimates by how much the messages grow when they are first moved. */
    long growthBytes(Source source) {
        long unmovedCount = end - Math.max(first, source.log().queues().movedEnd(queueNo));
        return unmovedCount <= 0 ? 0 : (copyBytes - logBytes) / (end - first) * unmovedCount;
    }

    /**
     * Removes the next batch of oldest messages from the count. A message is removed if it is before the offset, or if
     * at least {@code bytesMax} bytes remain without the rest of its batch. The shares of a batch are estimates that
     * change when it is moved, and a move must not delete a message.
     *
     * @return whether no more are to be dropped
     */
    boolean drop(long offset, long bytesMax, Source source) {
        if (first >= end || (first >= offset && bytes <= bytesMax)) {
            return true;
        }
        IndexEntries entries = source.entries();
        int copied = source.copy(queueNo, first);
        if (restartIfOvertaken(source)) {
            return true;
        }
        for (int i = 0; i < copied; i++) {
            if (entries.offset(i) >= end
                    || (entries.offset(i) >= offset
                            && bytes - source.sizes().bytesToRecordEnd(queueNo, entries, i) < bytesMax)) {
                return true;
            }
            add(source, i, -1);
            first = entries.offset(i) + 1;
        }
        return copied == 0;
    }

    /**
     * Returns the log size of the retained messages before the offset. Stops counting once the given size is exceeded.
     */
    long logBytesBefore(long offset, long bytesMax, Source source) {
        IndexEntries entries = source.entries();
        long sum = 0;
        long next = first;
        while (next < offset && sum <= bytesMax && source.copy(queueNo, next) > 0) {
            for (int i = 0; i < entries.count() && entries.offset(i) < offset; i++) {
                sum += source.sizes().logBytes(queueNo, entries, i);
            }
            next = entries.firstOffset() + entries.count();
        }
        return sum;
    }

    /** Returns the offset after the last counted message or marker that has expired. */
    long expiredEnd(LongPredicate isExpired, Source source) {
        return expiredEnd(ages, first, isExpired, source);
    }

    /** Like {@link #expiredEnd}, for the server's retention time. Held messages are not searched again. */
    long overdueEnd(LongPredicate isExpired, Source source) {
        overdueEnd = overdueEnd > first && overdueEnd <= end
                ? expiredEnd(overdueAges, overdueEnd, isExpired, source)
                : expiredEnd(isExpired, source);
        return overdueEnd;
    }

    private long expiredEnd(AgeSearch search, long from, LongPredicate isExpired, Source source) {
        long offset = search.oldEnd(from, end, isExpired, source.log().reader(), source.scratch());
        return offset < end ? Math.min(end, markers.skip(offset, isExpired, source)) : offset;
    }

    /** Returns when a counted message was stored, or {@link AgeSearch#UNKNOWN}. */
    long storedMs(long offset, Source source) {
        if (datedOffset != offset) {
            var search = new AgeSearch(queueNo);
            long _ = search.oldEnd(
                    offset, Math.min(end, offset + 1), any -> true, source.log().reader(), source.scratch());
            datedOffset = offset;
            datedMs = search.oldestMs();
        }
        return datedMs;
    }
}

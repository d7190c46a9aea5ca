package io.ternmq.log;

import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.IndexedSize;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertiesSink;
import io.ternmq.protocol.message.RecordSink;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One read of a queue. Filters the index entries, fetches records that lie close together with a single file read (a
 * span), and tracks what was delivered. Not thread-safe.
 */
final class QueueRead {
    /** Up to about this size, reading across a gap of other queues' messages is cheaper than another system call. */
    private static final int GAP_BYTES_MAX = 4 * 1024;

    /** From this size on, a system call that reads a batch to its place in the response is cheaper than a copy. */
    private static final int IN_PLACE_BYTES_MIN = 8 * 1024;

    /** Bounds the work of a read whose few messages come from many large batches. */
    private static final long DECOMPRESSED_BYTES_MAX = 8 << 20;

    /** Tells whether every message of an entry's batch may still be read. */
    interface WholeBatches {
        boolean include(IndexEntries entries, int i);
    }

    private final SpanReader spans;
    private final @Nullable WholeBatches wholeBatches;
    private final ReadLimits limits;
    private final TagFilter filter;
    private final RecordSink sink;
    private final boolean isScan;
    private final @Nullable MarkerFilter markers;
    private long fromOffset;
    private long nextOffset;
    private int count;
    private int bytes;
    private int corruptCount;
    private long bytesMax;
    private long batchPosition = -1;
    /** Set when reading the whole span failed, so records are read individually. */
    private boolean oneByOne;

    /** @param wholeBatches null if the sink gets only single messages */
    QueueRead(
            SpanReader spans,
            ReadLimits limits,
            TagFilter filter,
            RecordSink sink,
            @Nullable WholeBatches wholeBatches,
            @Nullable MarkerSink markers) {
        this.markers = markers == null ? null : new MarkerFilter(markers);
        this.wholeBatches = wholeBatches;
        this.spans = spans;
        this.limits = limits;
        this.filter = filter;
        this.sink = sink;
        this.isScan = sink instanceof PropertiesSink;
        this.bytesMax = limits.bytesMax();
    }

    void begin(long offset) {
        fromOffset = offset;
        nextOffset = offset;
    }

    /** Skips offsets that no longer exist. */
    void skipTo(long offset) {
        nextOffset = Math.max(nextOffset, offset);
    }

    long nextOffset() {
        return nextOffset;
    }

    /** Without a filter, no more index entries are needed than messages were requested. */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    int copyCountMax() {
        return filter == TagFilter.ALL ? Math.max(1, limits.countMax() - count) : Integer.MAX_VALUE;
    }

    ReadResult result(ReadResult.End end) {
        long next = markers == null ? nextOffset : markers.finish(fromOffset, nextOffset, end);
        return new ReadResult(next, count, bytes, corruptCount, next < nextOffset ? ReadResult.End.LIMIT : end);
    }

    /**
     * Reads the matching entries and passes them to the sink. Stops at a record that was deleted after its index entry
     * was copied. Compaction may have relocated that message, so the index must be queried again.
     *
     * @return false if a limit was reached or the sink stopped the read
     */
    boolean deliver(IndexEntries entries) {
        int i = 0;
        while (i < entries.count()) {
            if (markers != null && !(entries.isHole(i) ? markers.onHole(entries, i) : markers.beforeMessage())) {
                return false;
            }
            if (!matches(entries, i)) {
                i++;
                nextOffset = entries.firstOffset() + i;
                continue;
            }
            boolean isBatched = entries.isBatched(i);
            if (isFull(bytes, count, isBatched ? 1 : entries.size(i))) {
                return false;
            }
            int spanEnd = isBatched ? i + 1 : spanEnd(entries, i);
            if (!(isBatched ? deliverBatched(entries, i) : deliverSpan(entries, i, spanEnd))) {
                return false;
            }
            bytesMax = (long) limits.bytesMax() + Math.min(sink.savedBytes(), limits.savedBytesMax());
            if (nextOffset < entries.firstOffset() + spanEnd) {
                return true;
            }
            i = (int) (nextOffset - entries.firstOffset());
        }
        return !isFull(bytes, count, 1);
    }

    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    private boolean matches(IndexEntries entries, int i) {
        return entries.size(i) > 0
                && (filter == TagFilter.ALL || filter.matches(entries.tagHash(i)))
                && !sink.skips(entries.offset(i));
    }

    private boolean isFull(int usedBytes, int usedCount, int nextBytes) {
        return usedCount >= limits.countMax() || (usedCount > 0 && usedBytes + (long) nextBytes > bytesMax);
    }

    /** Reads the span that starts with entry {@code begin} and returns the index after its last entry. */
    private int spanEnd(IndexEntries entries, int begin) {
        long spanBegin = entries.position(begin);
        long segmentEnd = spans.acquire(spanBegin);
        long end = spanBegin + entries.storedBytes(begin);
        int spanCount = count + 1;
        int spanBytes = bytes + entries.size(begin);
        int spanEnd = begin + 1;
        for (int i = begin + 1; i < entries.count(); i++) {
            if (markers != null && entries.isMarker(i)) {
                break;
            }
            if (!matches(entries, i)) {
                continue;
            }
            long position = entries.position(i);
            long recordEnd = position + entries.storedBytes(i);
            boolean joins = !entries.isBatched(i)
                    && position >= end
                    && position - end <= GAP_BYTES_MAX
                    && recordEnd <= segmentEnd
                    && recordEnd - spanBegin <= ReadScratch.SPAN_BYTES_MAX
                    && !isFull(spanBytes, spanCount, entries.size(i));
            if (!joins) {
                break;
            }
            spanCount++;
            spanBytes += entries.size(i);
            end = recordEnd;
            spanEnd = i + 1;
        }
        oneByOne = !spans.read(spanBegin, (int) (end - spanBegin));
        return spanEnd;
    }

    /** Delivers a message of a batch. With a batch's first message in this read, offers the whole batch instead. */
    private boolean deliverBatched(IndexEntries entries, int i) {
        if (entries.recordPosition(i) != batchPosition) {
            batchPosition = entries.recordPosition(i);
            boolean isOffered = wholeBatches != null && isWanted(entries, i) && wholeBatches.include(entries, i);
            if (isOffered
                    ? isFull(bytes, count, entries.storedBytes(i))
                    : count > 0 && spans.decompressedBytes() >= DECOMPRESSED_BYTES_MAX) {
                return false;
            }
            if (!isOffered && !spans.isDecompressed(batchPosition, isScan)) {
                readBatches(entries, i);
            }
            int taken = isOffered ? offerBatch(entries, i) : 0;
            if (taken != 0) {
                return taken != RecordSink.FULL;
            }
        }
        return deliverSpan(entries, i, i + 1);
    }

    /** Reads the span of the batches from entry {@code begin} on. After an I/O error, they are read one by one. */
    private void readBatches(IndexEntries entries, int begin) {
        if (spans.holds(batchPosition, entries.storedBytes(begin))) {
            return;
        }
        long endMax = Math.min(
                spans.acquire(batchPosition), batchPosition + Math.min(bytesMax - bytes, ReadScratch.SPAN_BYTES_MAX));
        long end = batchPosition + entries.storedBytes(begin);
        int i = begin + entries.countInRecord(begin) - entries.indexInRecord(begin);
        for (; i < entries.count() && (entries.isBatched(i) || entries.isHole(i)); i += entries.countInRecord(i)) {
            if (entries.isHole(i)) {
                continue;
            }
            long position = entries.recordPosition(i);
            if (position < end || position - end > GAP_BYTES_MAX || position + entries.storedBytes(i) > endMax) {
                break;
            }
            end = position + entries.storedBytes(i);
        }
        var _ = spans.read(batchPosition, (int) (end - batchPosition));
    }

    private boolean isWanted(IndexEntries entries, int i) {
        int batchCount = entries.countInRecord(i);
        int covered = Math.min(batchCount - entries.indexInRecord(i), limits.countMax() - count);
        return sink.wantsBatch(covered, batchCount, entries.storedBytes(i), entries.size(i));
    }

    /** Returns null if the batch cannot be read, which the delivery of its single messages then reports. */
    private @Nullable MessageRecord readBatch(IndexEntries entries, int i) {
        int storedBytes = entries.storedBytes(i);
        ByteBuffer space = storedBytes < IN_PLACE_BYTES_MIN || spans.holds(batchPosition, storedBytes)
                ? null
                : sink.spaceForBatch(storedBytes);
        MessageRecord inPlace = space == null ? null : spans.readBatchInto(space, batchPosition);
        if (inPlace != null) {
            return inPlace;
        }
        readBatches(entries, i);
        int index = spans.readBatch(batchPosition, entries.indexedSize(i), entries.crc(i));
        return index < 0 ? null : spans.storedBatch(index, entries.indexedSize(i));
    }

    private int offerBatch(IndexEntries entries, int i) {
        if (!sink.hasRoomForBatch(entries.storedBytes(i))) {
            return RecordSink.FULL;
        }
        MessageRecord batch = readBatch(entries, i);
        int taken = batch == null ? 0 : sink.acceptBatch(batch, entries.offset(i), limits.countMax() - count);
        if (taken > 0) {
            count += taken;
            bytes += entries.storedBytes(i);
            nextOffset = entries.offset(i) + taken;
        }
        return taken;
    }

    private boolean deliverSpan(IndexEntries entries, int begin, int end) {
        for (int i = begin; i < end; i++) {
            long offset = entries.firstOffset() + i;
            if (matches(entries, i)) {
                int index = indexOf(entries, i);
                if (index == SpanReader.UNREADABLE) {
                    if (count > 0) {
                        return false; // deliver what was read; the next read retries this record
                    }
                    index = spans.reportUnreadable(entries.position(i), entries.indexedSize(i), entries.crc(i));
                }
                if (index == SpanReader.GONE) {
                    return true;
                } else if (index < 0) {
                    corruptCount++;
                } else {
                    if (i + 1 < end && !isDelta(entries, i) && isDelta(entries, i + 1)) {
                        sink.beginBatch();
                    }
                    int length = spans.length(entries.indexedSize(i));
                    if (isFull(bytes, count, length) || !spans.deliver(sink, index, length, offset)) {
                        return false;
                    }
                    count++;
                    bytes += length;
                }
            }
            nextOffset = offset + 1;
        }
        return true;
    }

    private static boolean isDelta(IndexEntries entries, int i) {
        return IndexedSize.isDelta(entries.indexedSize(i));
    }

    private int indexOf(IndexEntries entries, int i) {
        long position = entries.position(i);
        if (entries.isBatched(i)) {
            return isScan
                    ? spans.readBatchedProperties(position, entries.indexedSize(i), entries.crc(i))
                    : spans.readBatched(position, entries.indexedSize(i), entries.crc(i));
        }
        spans.expect(entries.offset(i));
        if (!oneByOne) {
            return spans.indexOf(position, entries.indexedSize(i), entries.crc(i));
        }
        var _ = spans.acquire(position);
        return spans.readOne(position, entries.indexedSize(i), entries.crc(i));
    }
}

package io.ternmq.log;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.ternmq.log.entry.DeltaExpander;
import io.ternmq.log.fault.CorruptionTracker;
import io.ternmq.log.fault.NotInMemoryException;
import io.ternmq.log.index.IndexedSize;
import io.ternmq.log.segment.PublishedBounds;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.segment.SegmentFiles;
import io.ternmq.protocol.batch.DecompressedBatch;
import io.ternmq.protocol.batch.StoredBatch;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.PropertiesSink;
import io.ternmq.protocol.message.RecordSink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a contiguous span of a segment, from the cache or the file, into the scratch buffer. Verifies its records and
 * expands its deltas and batches. A record's size is an {@link IndexedSize}. Not thread-safe.
 */
final class SpanReader {
    /** The record failed verification; already reported. */
    static final int CORRUPT = -1;
    /** The record was deleted by retention. */
    static final int GONE = -2;
    /** Reading the record failed with an I/O error; not yet reported. */
    static final int UNREADABLE = -3;

    private final SegmentFiles files;
    private final PublishedBounds bounds;
    private final CorruptionTracker corruptionTracker;
    private final BatchCache cache;
    private final ReadScratch scratch;
    private @Nullable Segment acquired;
    private long spanBegin;
    private int spanBytes;
    private int requestedBytes;
    /** Set when no file contains the span. Recovery has already reported the missing file. */
    private boolean missing;

    /** Set when the span is from the cache, whose bytes are intact. */
    private boolean isCached;

    private long expectedOffset = Long.MIN_VALUE;

    private @Nullable IOException problem;
    /** Set when the read error is in the base of a delta, and not in the record itself. */
    private boolean isBaseUnreadable;

    private boolean isDelta;
    private boolean awaitsRepairs = true;
    private @Nullable DecompressedBatch batch;

    /** The message that was last read, if it is from a batch. */
    private @Nullable MessageRecord expanded;

    /** Takes the place of {@link #expanded} after {@link #readBatchedProperties}. */
    private @Nullable MessageFields scanned;

    private long corruptBatchPosition = -1;
    private long decompressedBytes;

    SpanReader(
            SegmentFiles files,
            PublishedBounds bounds,
            CorruptionTracker corruptionTracker,
            BatchCache cache,
            ReadScratch scratch) {
        this.cache = cache;
        this.files = files;
        this.bounds = bounds;
        this.corruptionTracker = corruptionTracker;
        this.scratch = scratch;
    }

    /** For a caller that can turn to another replica instead. */
    SpanReader withoutWaiting() {
        awaitsRepairs = false;
        return this;
    }

    /**
     * Acquires the position's segment until the next {@link #read}.
     *
     * @return the segment's end, or 0 if there is no such segment
     */
    long acquire(long position) {
        Segment segment = files.acquire(position);
        acquired = segment;
        return segment == null ? 0 : segment.end();
    }

    /**
     * Reads the span from the acquired segment and releases the segment.
     *
     * @return false on an I/O error; the records may still be readable individually
     */
    boolean read(long begin, int bytes) {
        spanBegin = begin;
        requestedBytes = bytes;
        spanBytes = 0;
        Segment segment = acquired;
        acquired = null;
        missing = segment == null;
        if (segment == null) {
            return true;
        }
        try {
            ByteBuffer span = scratch.cleared(bytes);
            isCached = files.cache().read(span, begin);
            spanBytes = isCached ? bytes : readFile(segment, span, begin);
            return true;
        } catch (IOException e) {
            problem = e;
            isBaseUnreadable = false;
            return false;
        } finally {
            segment.release();
        }
    }

    private int readFile(Segment segment, ByteBuffer dst, long position) throws IOException {
        if (scratch.isForEventLoop()) {
            throw new NotInMemoryException(position);
        }
        files.cache().onMiss();
        return segment.file().read(dst, position - segment.begin());
    }

    /**
     * Names the queue offset of the next single record. The index's checksum also proves that its entry points to the
     * right record. For a cached record, the offset proves that instead.
     */
    void expect(long offset) {
        expectedOffset = offset;
    }

    /**
     * Reads a single record from the acquired segment.
     *
     * @return the same as {@link #indexOf}
     */
    int readOne(long position, int size, int crc) {
        if (IndexedSize.isBatched(size)) {
            if (acquired != null) {
                acquired.release();
                acquired = null;
            }
            return readBatched(position, size, crc);
        }
        return read(position, IndexedSize.storedBytes(size)) ? indexOf(position, size, crc) : UNREADABLE;
    }

    /** Returns whether the span contains this range. */
    boolean holds(long position, int bytes) {
        return position >= spanBegin && position + bytes <= spanBegin + spanBytes;
    }

    /** Returns whether the messages of a batch can be read without its bytes. */
    boolean isDecompressed(long batchPosition, boolean isScan) {
        if (batch == null || batch.position() != batchPosition) {
            batch = cache.get(batchPosition, isScan);
        }
        return batch != null;
    }

    long decompressedBytes() {
        return decompressedBytes;
    }

    /** Like {@link #readOne}, for a message of a batch. No segment must have been acquired. */
    int readBatched(long position, int size, int crc) {
        return readBatched(position, size, crc, false);
    }

    /** Like {@link #readBatched}, for a message that is then delivered to a {@link PropertiesSink}. */
    int readBatchedProperties(long position, int size, int crc) {
        return readBatched(position, size, crc, true);
    }

    private int readBatched(long position, int size, int crc, boolean isScan) {
        int number = IndexedSize.indexInRecord(size, crc);
        if (!isDecompressed(position - number, isScan)) {
            int index = readBatch(position - number, size, crc);
            if (index < 0) {
                return index;
            }
            batch = cache.decompress(storedBatch(index, size), isScan);
            decompressedBytes += batch.heapBytes();
        }
        isDelta = false;
        DecompressedBatch source = Objects.requireNonNull(batch);
        scanned = isScan ? scratch.expander().load(source, number) : null;
        expanded = isScan ? null : scratch.expander().expand(source, number);
        return 0;
    }

    /** Like {@link #readBatched}, for the {@link #storedBatch} itself. */
    int readBatch(long position, int size, int crc) {
        if (position == corruptBatchPosition) {
            return CORRUPT;
        }
        if (!holds(position, IndexedSize.storedBytes(size))) {
            var _ = acquire(position);
            if (!read(position, IndexedSize.storedBytes(size))) {
                return UNREADABLE;
            }
        }
        int index = indexOf(position, size, crc);
        corruptBatchPosition = index == CORRUPT ? position : -1;
        return index;
    }

    /**
     * Reads and verifies a batch in the caller's memory, which has its size. No segment must have been acquired.
     *
     * @return null if that fails; {@link #readBatch} then finds and reports the reason
     */
    @Nullable
    MessageRecord readBatchInto(ByteBuffer space, long position) {
        Segment segment = position == corruptBatchPosition ? null : files.acquire(position);
        if (segment == null) {
            return null;
        }
        try {
            int bytes = space.capacity();
            var stored = new MessageRecord().wrap(new UnsafeBuffer(space), 0, bytes);
            if (files.cache().read(space, position)) {
                return isBatchAt(stored, position) ? stored : null;
            }
            boolean isValid = readFile(segment, space, position) == bytes
                    && isBatchAt(stored, position)
                    && stored.bodyCrc()
                            == scratch.checksumOf(space, StoredBatch.CHECKED_FROM, bytes - StoredBatch.CHECKED_FROM);
            return isValid ? stored : null;
        } catch (IOException e) {
            return null;
        } finally {
            segment.release();
        }
    }

    private static boolean isBatchAt(MessageRecord stored, long position) {
        return stored.isBatch() && stored.totalSize() == stored.length() && stored.position() == position;
    }

    MessageRecord storedBatch(int index, int size) {
        return new MessageRecord().wrap(scratch.view(), index, IndexedSize.storedBytes(size));
    }

    /** Returns the length of the record in {@link #view}. */
    int length(int size) {
        if (scanned != null) {
            return MessageRecordLayout.RECORD_BYTES_MIN
                    + scanned.bodyLength()
                    + scanned.propertiesBytes().capacity();
        }
        return expanded == null ? IndexedSize.fullBytes(size) : expanded.length();
    }

    /**
     * Reports an unreadable record, and reads it again if a replica may have repaired it.
     *
     * @return the same as {@link #readOne}
     */
    int reportUnreadable(long position, int size, int crc) {
        long begin =
                isBaseUnreadable ? scratch.deltas().basePosition() : position - IndexedSize.indexInRecord(size, crc);
        int bytes = isBaseUnreadable ? scratch.deltas().baseBytesMax() : IndexedSize.storedBytes(size);
        if (!reportAndAwait(begin, bytes, "cannot be read: " + (problem == null ? "" : problem.getMessage()))) {
            return skipBatchIfUnreadable(UNREADABLE, begin);
        }
        var _ = acquire(position);
        return skipBatchIfUnreadable(readOne(position, size, crc), begin);
    }

    /** A failing read may take seconds, so it is not repeated for a batch's other messages. */
    private int skipBatchIfUnreadable(int result, long recordPosition) {
        corruptBatchPosition = result == UNREADABLE ? recordPosition : corruptBatchPosition;
        return result;
    }

    /** Returns whether the range is worth reading again. */
    private boolean reportAndAwait(long position, int bytes, String reason) {
        corruptionTracker.report(position, bytes, reason);
        return awaitsRepairs && corruptionTracker.awaitRepair(position);
    }

    /** Returns a buffer with the full record of the last {@link #indexOf}. Each call expands a delta again. */
    DirectBuffer view() {
        if (expanded != null) {
            return expanded.buffer();
        }
        if (!isDelta) {
            return scratch.view();
        }
        int unusedLength = scratch.deltas().expand();
        return scratch.deltas().expanded();
    }

    /** Passes the record of the last {@link #indexOf} to the sink, and returns whether the sink has consumed it. */
    boolean deliver(RecordSink sink, int index, int length, long offset) {
        if (scanned != null) {
            return ((PropertiesSink) sink)
                    .acceptProperties(scanned.sysFlag(), scanned.propertiesBytes(), length, offset);
        }
        DeltaExpander deltas = scratch.deltas();
        return (isDelta && sink.tryCopy(deltas.delta(), deltas.basePosition(), length, offset))
                || sink.accept(view(), index, length, offset);
    }

    /**
     * Verifies the record and returns its index in {@link #view}, or {@link #CORRUPT}, {@link #GONE} or
     * {@link #UNREADABLE}. Waits if a replica may repair the record, because a consumer never returns to a message that
     * it has skipped.
     */
    int indexOf(long position, int size, int crc) {
        int index = (int) (position - spanBegin);
        int result = isValid(index, position, size, crc) ? index : indexAfterRepair(index, position, size, crc);
        expanded = null;
        scanned = null;
        isDelta = IndexedSize.isDelta(size);
        return isDelta && result >= 0 ? verifyBase(position, size) : result;
    }

    private boolean isValid(int index, long position, int size, int crc) {
        if (index + IndexedSize.storedBytes(size) > spanBytes) {
            return false;
        }
        return (isCached && isWellFormed(index, position, size) && isExpected(index, size))
                || (matchesChecksum(index, size, crc) && isWellFormed(index, position, size));
    }

    private boolean isExpected(int index, int size) {
        if (IndexedSize.isBatched(size)) {
            return storedBatch(index, size).isBatch(); // the index has no checksum of a batch
        }
        return IndexedSize.isDelta(size)
                ? scratch.deltas().hasOffset(expectedOffset)
                : scratch.view().getLong(index + MessageRecordLayout.QUEUE_OFFSET, BIG_ENDIAN) == expectedOffset;
    }

    private boolean isWellFormed(int index, long position, int size) {
        int bytes = IndexedSize.storedBytes(size);
        DirectBuffer span = scratch.view();
        return IndexedSize.isDelta(size)
                ? scratch.deltas().select(span, index, index + bytes, position)
                : bytes >= MessageRecordLayout.RECORD_BYTES_MIN
                        && span.getInt(index + MessageRecordLayout.TOTAL_SIZE, BIG_ENDIAN) == bytes
                        && span.getLong(index + MessageRecordLayout.PHYSICAL_OFFSET, BIG_ENDIAN) == position;
    }

    private boolean matchesChecksum(int index, int size, int crc) {
        int bytes = IndexedSize.storedBytes(size);
        if (!IndexedSize.isBatched(size)) {
            return scratch.checksumOf(index, bytes) == crc;
        }
        MessageRecord stored = storedBatch(index, size);
        return bytes >= MessageRecordLayout.RECORD_BYTES_MIN
                && stored.isBatch()
                && stored.bodyCrc()
                        == scratch.checksumOf(index + StoredBatch.CHECKED_FROM, bytes - StoredBatch.CHECKED_FROM);
    }

    private int indexAfterRepair(int index, long position, int size, int crc) {
        if (bounds.isDeleted(position)) {
            return GONE;
        }
        int bytes = IndexedSize.storedBytes(size);
        int count = IndexedSize.countInRecord(size, crc);
        String record = count == 1 ? "the record" : "the batch of " + count + " messages";
        if (missing || !reportAndAwait(position, bytes, record + " does not match its checksum, size or position")) {
            return CORRUPT;
        }
        var _ = acquire(spanBegin);
        if (read(spanBegin, requestedBytes) && isValid(index, position, size, crc)) {
            return index;
        }
        return bounds.isDeleted(position) ? GONE : CORRUPT;
    }

    /** Loads the base of the verified delta. It usually is the last one used, or else earlier in the span. */
    private int verifyBase(long position, int size) {
        DeltaExpander deltas = scratch.deltas();
        if (!deltas.hasBase() && deltas.basePosition() >= spanBegin) {
            var _ = deltas.loadBase(scratch.view(), (int) (deltas.basePosition() - spanBegin));
        }
        int result = deltas.hasBase() ? 0 : readBase(position);
        if (result == CORRUPT && reportAndAwait(deltas.basePosition(), deltas.baseBytesMax(), DeltaExpander.BAD_BASE)) {
            result = readBase(position);
        }
        if (result == 0 && deltas.fullLength() != IndexedSize.fullBytes(size)) {
            corruptionTracker.report(position, IndexedSize.storedBytes(size), "the record does not match its size");
            return CORRUPT;
        }
        return result;
    }

    /** Returns 0 if the base of the delta at the position is intact. */
    private int readBase(long position) {
        Segment segment = files.acquire(position);
        if (segment == null) {
            return bounds.isDeleted(position) ? GONE : CORRUPT;
        }
        try {
            DeltaExpander deltas = scratch.deltas();
            DeltaExpander.SegmentBytes bytes =
                    (dst, at) -> files.cache().read(dst, at) ? dst.position() : readFile(segment, dst, at);
            return deltas.loadBase(bytes, segment.begin()) && deltas.hasBase() ? 0 : CORRUPT;
        } catch (IOException e) {
            problem = e;
            isBaseUnreadable = true;
            return UNREADABLE;
        } finally {
            segment.release();
        }
    }
}

package io.ternmq.log;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import java.io.IOException;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads published messages directly from the segments and verifies each one's checksum, stored position and structure.
 * Corrupt messages are counted, reported once and skipped. Usable from any engine thread with its own
 * {@link ReadScratch}, but never from an application thread: an interrupt would close the files for all readers.
 */
public final class LogReader {
    /** Record prefix length that includes the store timestamp, even with an IPv6 born host. */
    private static final int TIME_BYTES =
            MessageRecordLayout.BORN_HOST + MessageRecordLayout.HOST_BYTES_IPV6 + Long.BYTES;

    /** Record prefix length that includes the record's stored position. */
    private static final int LOOK_BYTES = MessageRecordLayout.PHYSICAL_OFFSET + Long.BYTES;

    private final SegmentFiles files;
    private final Indexes indexes;
    private final Damage damage;
    private final PublishedBounds bounds;
    private final LogSettings settings;
    private final EntryAround entryAround;

    LogReader(
            SegmentFiles files,
            Indexes indexes,
            Damage damage,
            PublishedBounds bounds,
            LogSettings settings,
            EntryAround entryAround) {
        this.files = files;
        this.indexes = indexes;
        this.damage = damage;
        this.bounds = bounds;
        this.settings = settings;
        this.entryAround = entryAround;
    }

    /**
     * Reads messages of a queue in order.
     *
     * @param filter applied to the tag hashes in the index, before records are read
     * @param sink receives each matching message
     */
    public ReadResult read(
            int queueNo, long fromOffset, ReadLimits limits, TagFilter filter, RecordSink sink, ReadScratch scratch) {
        if (fromOffset < indexes.queues().minOffset(queueNo)) {
            return new ReadResult(fromOffset, 0, 0, 0, ReadResult.End.BEFORE_MIN);
        }
        if (fromOffset > indexes.queues().maxOffset(queueNo)) {
            return new ReadResult(fromOffset, 0, 0, 0, ReadResult.End.BEHIND_MAX);
        }
        QueueRead read = new QueueRead(new SpanReader(files, bounds, damage, scratch), limits, filter, sink);
        ReadResult.End end = read(read, queueNo, fromOffset, limits, scratch.entries());
        scratch.shrink();
        return read.result(end);
    }

    private ReadResult.End read(QueueRead read, int queueNo, long fromOffset, ReadLimits limits, IndexEntries entries) {
        long offset = fromOffset;
        int scanned = 0;
        read.begin(fromOffset);
        while (scanned < limits.scanCountMax()) {
            int wanted = Math.min(limits.scanCountMax() - scanned, entries.capacity());
            int count = indexes.queues().copy(queueNo, offset, Math.min(wanted, read.copyCountMax()), entries);
            read.skipTo(entries.firstOffset());
            if (count == 0) {
                return ReadResult.End.QUEUE_END;
            }
            if (!read.take(entries)) {
                return ReadResult.End.LIMIT;
            }
            scanned += count + entries.skippedCount();
            offset = read.nextOffset();
        }
        return ReadResult.End.LIMIT;
    }

    /** The result of reading one message. */
    public enum Reading {
        /** The sink accepted the message. */
        READ,
        /** The message does not exist or has been deleted. */
        NONE,
        /** The message failed verification. */
        DAMAGED,
        /** An I/O error occurred; a later read may succeed. */
        UNREADABLE
    }

    /**
     * Reads the message of an index entry. A corrupt or unreadable message is counted and reported once.
     *
     * @param entries entries copied from the index
     * @param i index of an entry that is not a hole
     */
    public Reading readEntry(IndexEntries entries, int i, RecordSink sink, ReadScratch scratch) {
        long position = entries.position(i);
        int size = entries.size(i);
        SpanReader span = new SpanReader(files, bounds, damage, scratch);
        if (position < bounds.startPosition() || span.hold(position) == 0) {
            return Reading.NONE;
        }
        try {
            int index = span.readOne(position, size, entries.crc(i));
            if (index == SpanReader.UNREADABLE) {
                long unused = span.hold(position);
                index = span.readOne(position, size, entries.crc(i));
            }
            if (index == SpanReader.UNREADABLE) {
                span.reportUnreadable(position, size);
                return Reading.UNREADABLE;
            }
            if (index == SpanReader.DAMAGED) {
                return Reading.DAMAGED;
            }
            boolean taken = index != SpanReader.GONE && sink.accept(span.view(), index, size, entries.offset(i));
            return taken ? Reading.READ : Reading.NONE;
        } finally {
            scratch.shrink();
        }
    }

    /**
     * Reads the message whose record starts at a position. The position is untrusted client input, so it is checked
     * against the entry's table and the whole record is verified.
     *
     * @return false if no published message could be read there
     */
    public boolean readAt(long position, RecordSink sink, ReadScratch scratch) {
        return tryReadAt(position, sink, scratch) == Reading.READ;
    }

    /**
     * Like {@link #readAt}, but returns the detailed result. Corruption is counted and reported once. Bytes that do
     * not look like a record for that position are not corruption, since clients may pass any position.
     */
    public Reading tryReadAt(long position, RecordSink sink, ReadScratch scratch) {
        return tryTwice(position, scratch, segment -> readAt(segment, position, sink, scratch));
    }

    /**
     * Like {@link #tryReadAt(long, RecordSink, ReadScratch)}, with a hint of the message's queue. The queue index
     * holds the checksum, which avoids reading the whole entry.
     *
     * @param queueNo -1 if unknown
     */
    public Reading tryReadAt(int queueNo, long position, RecordSink sink, ReadScratch scratch) {
        IndexEntries entries = scratch.entries();
        Reading looked = tryTwice(position, scratch, segment -> {
            boolean is = queueNo >= 0 && looksLikeMessage(segment, position, scratch);
            return is && isIndexed(queueNo, position, scratch) ? Reading.READ : Reading.NONE;
        });
        return looked == Reading.READ ? readEntry(entries, 0, sink, scratch) : tryReadAt(position, sink, scratch);
    }

    private boolean isIndexed(int queueNo, long position, ReadScratch scratch) {
        long offset = scratch.view().getLong(MessageRecordLayout.QUEUE_OFFSET, BIG_ENDIAN);
        IndexEntries entries = scratch.entries();
        return offset >= 0
                && indexes.queues().copy(queueNo, offset, 1, entries) == 1
                && entries.firstOffset() == offset
                && entries.position(0) == position
                && !entries.isHole(0);
    }

    /** A read that runs while a reference to the segment is held. */
    private interface SegmentRead {
        Reading read(Segment segment) throws IOException;
    }

    private Reading tryTwice(long position, ReadScratch scratch, SegmentRead read) {
        if (position < bounds.startPosition()) {
            return Reading.NONE;
        }
        Segment segment = files.hold(position);
        if (segment == null) {
            return Reading.NONE;
        }
        try {
            return read.read(segment);
        } catch (IOException e) {
            return tryAgain(position, segment, read);
        } finally {
            segment.release();
            scratch.shrink();
        }
    }

    private Reading tryAgain(long position, Segment segment, SegmentRead read) {
        try {
            return read.read(segment);
        } catch (IOException e) {
            damage.report(position, MessageRecordLayout.RECORD_BYTES_MIN, "cannot be read: " + e.getMessage());
            return Reading.UNREADABLE;
        }
    }

    private Reading readAt(Segment segment, long position, RecordSink sink, ReadScratch scratch) throws IOException {
        if (!looksLikeMessage(segment, position, scratch)) {
            return Reading.NONE;
        }
        long limit = Math.min(segment.end(), bounds.committedPosition());
        switch (entryAround.find(segment, position, limit, scratch)) {
            case MESSAGE -> {
                return give(scratch.entry(), sink) ? Reading.READ : Reading.NONE;
            }
            case DAMAGED_MESSAGE ->
                damage.report(position, scratch.entry().recordBytes(), "the record does not match its checksum");
            case NO_ENTRY ->
                damage.report(position, MessageRecordLayout.RECORD_BYTES_MIN, "the record is not in a valid entry");
            case NO_MESSAGE -> {
                return Reading.NONE;
            }
        }
        return Reading.DAMAGED;
    }

    private static boolean give(EntryView entry, RecordSink sink) {
        MessageRecord record = new MessageRecord().wrap(entry.buffer(), entry.recordIndex(), entry.recordBytes());
        return record.validate() == null
                && sink.accept(entry.buffer(), entry.recordIndex(), entry.recordBytes(), record.queueOffset());
    }

    /** A cheap plausibility check that rejects most invalid positions. */
    private boolean looksLikeMessage(Segment segment, long position, ReadScratch scratch) throws IOException {
        long limit = Math.min(segment.end(), bounds.committedPosition());
        if (limit - position < MessageRecordLayout.RECORD_BYTES_MIN
                || segment.file().read(scratch.cleared(LOOK_BYTES), position - segment.begin()) < LOOK_BYTES) {
            return false;
        }
        DirectBuffer record = scratch.view();
        int length = record.getInt(MessageRecordLayout.TOTAL_SIZE, BIG_ENDIAN);
        int magic = record.getInt(MessageRecordLayout.MAGIC, BIG_ENDIAN);
        return length >= MessageRecordLayout.RECORD_BYTES_MIN
                && length <= Math.min(settings.recordBytesMax(), limit - position)
                && (magic == MessageRecordLayout.MAGIC_V1 || magic == MessageRecordLayout.MAGIC_V2)
                && record.getLong(MessageRecordLayout.PHYSICAL_OFFSET, BIG_ENDIAN) == position;
    }

    /** Returns the timestamp of the oldest retained entry in epoch milliseconds, or -1 if it cannot be read. */
    public long oldestMs(ReadScratch scratch) {
        Segment segment = files.hold(bounds.startPosition());
        if (segment == null) {
            return -1;
        }
        try {
            boolean isThere = entryAround.load(segment, segment.begin(), endPosition(), scratch);
            return isThere ? scratch.entry().timeMs() : -1;
        } catch (IOException e) {
            return -1;
        } finally {
            segment.release();
            scratch.shrink();
        }
    }

    /**
     * Returns the queue's first offset with a store time at or after {@code timeMs}, or its max offset if there is
     * none.
     */
    public long offsetOfTime(int queueNo, long timeMs, ReadScratch scratch) {
        long low = indexes.queues().minOffset(queueNo);
        long high = indexes.queues().maxOffset(queueNo);
        while (low < high) {
            long middle = (low + high) >>> 1;
            long probed = middle;
            long found = storeTimeMs(queueNo, probed, scratch);
            while (found < 0 && probed + 1 < high) {
                // a hole has no timestamp, so use the next message; long runs of holes are skipped in one step
                probed = Math.max(
                        probed + 1, Math.min(high - 1, scratch.entries().firstOffset()));
                found = storeTimeMs(queueNo, probed, scratch);
            }
            if (found >= 0 && found < timeMs) {
                low = probed + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Returns the store time of the message at the offset in epoch milliseconds, or -1 if there is none. Reads only
     * the record header.
     */
    public long storeTimeMs(int queueNo, long offset, ReadScratch scratch) {
        IndexEntries entries = scratch.entries();
        boolean known = indexes.queues().copy(queueNo, offset, 1, entries) == 1
                && entries.firstOffset() == offset
                && entries.size(0) >= MessageRecordLayout.RECORD_BYTES_MIN;
        if (!known) {
            return -1;
        }
        @Nullable Segment segment = files.hold(entries.position(0));
        if (segment == null) {
            return -1;
        }
        try {
            return storeTimeMs(segment, entries.position(0), scratch);
        } catch (IOException e) {
            return -1;
        } finally {
            segment.release();
        }
    }

    private static long storeTimeMs(Segment segment, long position, ReadScratch scratch) throws IOException {
        if (segment.file().read(scratch.cleared(TIME_BYTES), position - segment.begin()) < TIME_BYTES) {
            return -1;
        }
        DirectBuffer record = scratch.view();
        if (record.getLong(MessageRecordLayout.PHYSICAL_OFFSET, BIG_ENDIAN) != position) {
            return -1;
        }
        int sysFlag = record.getInt(MessageRecordLayout.SYS_FLAG, BIG_ENDIAN);
        return record.getLong(MessageRecordLayout.storeTimestamp(sysFlag), BIG_ENDIAN);
    }

    /** Returns the position after the last readable record. It never decreases. */
    public long endPosition() {
        return bounds.committedPosition();
    }
}

package io.ternmq.log;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.ternmq.log.append.Indexes;
import io.ternmq.log.entry.DeltaExpander;
import io.ternmq.log.entry.EntryView;
import io.ternmq.log.entry.RecordKind;
import io.ternmq.log.entry.TableRows;
import io.ternmq.log.fault.CorruptionTracker;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.IndexedSize;
import io.ternmq.log.segment.PublishedBounds;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.segment.SegmentFiles;
import io.ternmq.protocol.batch.ThinnedBatch;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.RecordSink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;
import org.agrona.collections.MutableLong;
import org.jspecify.annotations.Nullable;

/**
 * Reads published messages from the cache or the segments. It verifies each one's stored position and structure, and
 * the checksum of what comes from a file. Corrupt messages are counted, reported once and skipped. Usable from any
 * engine thread with its own {@link ReadScratch}, but never from an application thread: an interrupt would close the
 * files for all readers.
 */
public final class LogReader {
    /**
     * How many leading bytes of a record must be read to include its store timestamp, even if the born host is an IPv6
     * address.
     */
    private static final int TIME_BYTES =
            MessageRecordLayout.BORN_HOST + MessageRecordLayout.HOST_BYTES_IPV6 + Long.BYTES;

    /** A record's location takes two longs: its position, then its {@link IndexedSize} and checksum. */
    public static final int LONGS_PER_LOCATION = 2;

    /**
     * The expanded size of the batches that one {@link #locate} may select from. The index has only their messages' mean
     * size, so a few messages can be as large as their batches.
     */
    private static final long LOCATED_BATCHES_BYTES_MAX = 4 << 20;

    private final SegmentFiles files;
    private final Indexes indexes;
    private final CorruptionTracker corruptionTracker;
    private final PublishedBounds bounds;
    private final EntryLocator entryLocator;
    private final BatchCache batches = new BatchCache();

    LogReader(
            SegmentFiles files,
            Indexes indexes,
            CorruptionTracker corruptionTracker,
            PublishedBounds bounds,
            EntryLocator entryLocator) {
        this.files = files;
        this.indexes = indexes;
        this.corruptionTracker = corruptionTracker;
        this.bounds = bounds;
        this.entryLocator = entryLocator;
    }

    /**
     * Returns whether a queue can probably be read from an offset on without the disk, with
     * {@link ReadScratch#forEventLoop}.
     *
     * @param first receives the offset's index entry
     */
    public boolean isInMemory(int queueNo, long offset, IndexEntries first) {
        return indexes.queues().copyUncommitted(queueNo, offset, 1, first) > 0
                && offset >= indexes.queues().movedEnd(queueNo) // a moved message may precede older positions
                && files.cache().offers(first.isHole(0) ? first.position(0) : first.recordPosition(0));
    }

    /**
     * Reads messages of a queue in order.
     *
     * @param filter applied to the tag hashes in the index, before records are read
     * @param sink receives each matching message
     */
    public ReadResult read(
            int queueNo, long fromOffset, ReadLimits limits, TagFilter filter, RecordSink sink, ReadScratch scratch) {
        return read(queueNo, fromOffset, limits, filter, sink, null, scratch, false);
    }

    /** Like {@link #read}, for all messages, including those of open and aborted transactions. */
    public ReadResult readUncommitted(
            int queueNo, long fromOffset, ReadLimits limits, RecordSink sink, ReadScratch scratch) {
        return read(queueNo, fromOffset, limits, TagFilter.ALL, sink, null, scratch, true);
    }

    /** Like {@link #read} or {@link #readUncommitted}, with the transaction markers among the messages. */
    public ReadResult readWithMarkers(
            int queueNo,
            long fromOffset,
            ReadLimits limits,
            boolean isUncommitted,
            RecordSink sink,
            MarkerSink markers,
            ReadScratch scratch) {
        return read(queueNo, fromOffset, limits, TagFilter.ALL, sink, markers, scratch, isUncommitted);
    }

    /**
     * Passes the log entry that contains a position to the visitor, which must verify the records that it uses. Does
     * nothing if the entry is deleted or corrupt. A {@link MarkerSink} may pass the scratch of its read.
     */
    public void visitEntry(long position, ReadScratch scratch, Consumer<EntryView> visitor) {
        ReadScratch nested = scratch.nested();
        ReadStatus _ = readWithRetry(position, nested, segment -> {
            long limit = Math.min(segment.end(), bounds.committedPosition());
            if (entryLocator.find(segment, position, limit, nested) == EntryLocator.Found.NO_ENTRY) {
                reportNoEntry(position);
            } else {
                visitor.accept(nested.entry());
            }
            return ReadStatus.READ;
        });
    }

    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    private ReadResult read(
            int queueNo,
            long fromOffset,
            ReadLimits limits,
            TagFilter filter,
            RecordSink sink,
            @Nullable MarkerSink markers,
            ReadScratch scratch,
            boolean isUncommitted) {
        if (fromOffset < indexes.queues().minOffset(queueNo)) {
            return new ReadResult(fromOffset, 0, 0, 0, ReadResult.End.BEFORE_MIN);
        }
        if (fromOffset > indexes.queues().highWatermark(queueNo)) {
            return new ReadResult(fromOffset, 0, 0, 0, ReadResult.End.BEHIND_MAX);
        }
        QueueRead.WholeBatches whole = filter == TagFilter.ALL && sink.takesBatches()
                ? (entries, i) -> entries.offset(i) - entries.indexInRecord(i) >= bounds.firstOffset(queueNo)
                        && indexes.queues().isBatchWhole(queueNo, entries, i, scratch.batchEntries())
                : null;
        QueueRead read = new QueueRead(spans(scratch), limits, filter, sink, whole, markers);
        ReadResult.End end = read(read, queueNo, fromOffset, limits, scratch.entries(), isUncommitted);
        scratch.shrink();
        return read.result(end);
    }

    private SpanReader spans(ReadScratch scratch) {
        return new SpanReader(files, bounds, corruptionTracker, batches, scratch);
    }

    private ReadResult.End read(
            QueueRead read,
            int queueNo,
            long fromOffset,
            ReadLimits limits,
            IndexEntries entries,
            boolean isUncommitted) {
        long offset = fromOffset;
        int scanned = 0;
        read.begin(fromOffset);
        while (scanned < limits.scanCountMax()) {
            int wanted = Math.min(limits.scanCountMax() - scanned, read.copyCountMax());
            int count = isUncommitted
                    ? indexes.queues().copyUncommitted(queueNo, offset, wanted, entries)
                    : indexes.queues().copy(queueNo, offset, wanted, entries);
            read.skipTo(entries.firstOffset());
            if (count == 0) {
                return ReadResult.End.QUEUE_END;
            }
            if (!read.deliver(entries)) {
                return ReadResult.End.LIMIT;
            }
            scanned += count + entries.skippedCount();
            offset = read.nextOffset();
        }
        return ReadResult.End.LIMIT;
    }

    /** Reads the first valid message from an offset on, however many holes precede it. The sink must accept it. */
    public ReadResult readNext(int queueNo, long fromOffset, RecordSink sink, ReadScratch scratch) {
        return read(queueNo, fromOffset, new ReadLimits(1, 1, Integer.MAX_VALUE), TagFilter.ALL, sink, scratch);
    }

    /**
     * Reads exactly the message at an offset.
     *
     * @param use receives the record, which is valid only during the call
     * @return the result of {@code use}; null if the message is deleted or corrupt
     */
    public <T> @Nullable T readOne(int queueNo, long offset, ReadScratch scratch, Function<MessageRecord, T> use) {
        List<T> result = new ArrayList<>(1);
        RecordSink sink = (buffer, index, length, at) ->
                at != offset || result.add(use.apply(new MessageRecord().wrap(buffer, index, length)));
        read(queueNo, offset, ReadLimits.ONE, TagFilter.ALL, sink, scratch);
        return result.isEmpty() ? null : result.get(0);
    }

    /**
     * Selects the same messages as {@link #read}, but collects only their locations from the index, so that another
     * replica can read the records. It may select fewer from large batches, or none.
     *
     * @param fromOffset within the queue's range
     * @param endPosition the selection stops at the first matching record that ends after this position
     */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    public ReadResult locate(
            int queueNo,
            long fromOffset,
            ReadLimits limits,
            TagFilter filter,
            long endPosition,
            LongArrayList locations,
            ReadScratch scratch) {
        IndexEntries entries = scratch.entries();
        long offset = fromOffset;
        int count = 0;
        int bytes = 0;
        long batchPosition = -1;
        long batchesBytes = 0;
        for (int scanned = 0; scanned < limits.scanCountMax(); scanned += entries.count() + entries.skippedCount()) {
            int wanted = filter == TagFilter.ALL ? limits.countMax() : limits.scanCountMax() - scanned;
            if (indexes.queues().copy(queueNo, offset, Math.min(wanted, entries.capacity()), entries) == 0) {
                return new ReadResult(offset, count, bytes, 0, ReadResult.End.QUEUE_END);
            }
            for (int i = 0; i < entries.count(); i++) {
                int size = entries.size(i);
                if (size > 0 && filter.matches(entries.tagHash(i))) {
                    if (entries.isBatched(i) && entries.recordPosition(i) != batchPosition) {
                        batchPosition = entries.recordPosition(i);
                        batchesBytes += (long) size * entries.countInRecord(i);
                    }
                    boolean fits = batchesBytes <= LOCATED_BATCHES_BYTES_MAX
                            && (count == 0 || bytes + (long) size <= limits.bytesMax());
                    if (!fits || entries.recordPosition(i) + entries.storedBytes(i) > endPosition) {
                        return new ReadResult(offset, count, bytes, 0, ReadResult.End.LIMIT);
                    }
                    locations.addLong(entries.position(i));
                    locations.addLong(
                            (long) entries.indexedSize(i) << Integer.SIZE | Integer.toUnsignedLong(entries.crc(i)));
                    count++;
                    bytes += size;
                }
                offset = entries.offset(i) + 1;
                if (count == limits.countMax()) {
                    return new ReadResult(offset, count, bytes, 0, ReadResult.End.LIMIT);
                }
            }
        }
        return new ReadResult(offset, count, bytes, 0, ReadResult.End.LIMIT);
    }

    /**
     * Reads the records that {@link #locate} selected in another replica of this log.
     *
     * @return false if any record is not committed here, or is deleted, corrupt or unreadable; records are never
     *     skipped
     */
    public boolean readLocated(long[] locations, RecordSink sink, ReadScratch scratch) {
        SpanReader span = spans(scratch).withoutWaiting();
        try {
            for (int i = 0; i < locations.length; i += LONGS_PER_LOCATION) {
                long position = locations[i];
                int size = (int) (locations[i + 1] >>> Integer.SIZE);
                long recordPosition = position - IndexedSize.indexInRecord(size, (int) locations[i + 1]);
                if (bounds.isDeleted(position)
                        || recordPosition + IndexedSize.storedBytes(size) > bounds.committedPosition()
                        || span.acquire(position) == 0) {
                    return false;
                }
                int index = span.readOne(position, size, (int) locations[i + 1]);
                if (index < 0) {
                    return false;
                }
                DirectBuffer record = span.view();
                long offset = record.getLong(index + MessageRecordLayout.QUEUE_OFFSET, BIG_ENDIAN);
                if (!sink.accept(record, index, span.length(size), offset)) {
                    return false;
                }
            }
            return true;
        } finally {
            scratch.shrink();
        }
    }

    /** The result of reading one message. */
    public enum ReadStatus {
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
    public ReadStatus readEntry(IndexEntries entries, int i, RecordSink sink, ReadScratch scratch) {
        long position = entries.position(i);
        int size = entries.indexedSize(i);
        SpanReader span = spans(scratch);
        if (bounds.isDeleted(position) || span.acquire(position) == 0) {
            return ReadStatus.NONE;
        }
        try {
            span.expect(entries.offset(i));
            int index = span.readOne(position, size, entries.crc(i));
            if (index == SpanReader.UNREADABLE) {
                var _ = span.acquire(position);
                index = span.readOne(position, size, entries.crc(i));
            }
            if (index == SpanReader.UNREADABLE) {
                index = span.reportUnreadable(position, size, entries.crc(i));
            }
            if (index == SpanReader.UNREADABLE) {
                return ReadStatus.UNREADABLE;
            }
            if (index == SpanReader.CORRUPT) {
                return ReadStatus.DAMAGED;
            }
            boolean accepted =
                    index != SpanReader.GONE && sink.accept(span.view(), index, span.length(size), entries.offset(i));
            return accepted ? ReadStatus.READ : ReadStatus.NONE;
        } finally {
            scratch.shrink();
        }
    }

    /**
     * Reads the stored batch of an index entry.
     *
     * @return null if the batch cannot be read, for which {@link #readEntry} has the reason; otherwise the result of
     *     {@code use}
     */
    public <T> @Nullable T readBatch(IndexEntries entries, int i, ReadScratch scratch, Function<MessageRecord, T> use) {
        SpanReader span = spans(scratch);
        try {
            int index = span.readBatch(entries.recordPosition(i), entries.indexedSize(i), entries.crc(i));
            return index < 0 ? null : use.apply(span.storedBatch(index, entries.indexedSize(i)));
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
        return tryReadAt(position, sink, scratch) == ReadStatus.READ;
    }

    /**
     * Like {@link #readAt}, but returns the detailed result. Corruption is counted and reported once. If the bytes at
     * the position do not look like the start of a record, that does not count as corruption, because clients may pass
     * any position.
     */
    public ReadStatus tryReadAt(long position, RecordSink sink, ReadScratch scratch) {
        RecordSink unlessRemoved = (buffer, index, length, offset) ->
                !isRemoved(scratch.entry(), offset) && sink.accept(buffer, index, length, offset);
        return tryReadEvenIfRemoved(position, unlessRemoved, scratch);
    }

    /** Like {@link #tryReadAt(long, RecordSink, ReadScratch)}, and also finds a message that compaction has removed. */
    public ReadStatus tryReadEvenIfRemoved(long position, RecordSink sink, ReadScratch scratch) {
        MutableLong damagedPosition = new MutableLong(position);
        SegmentRead read = segment -> readAt(segment, position, sink, scratch, damagedPosition);
        ReadStatus status = readWithRetry(position, scratch, read);
        // A delta and its base are repaired separately.
        for (int left = 2; left > 0 && status == ReadStatus.DAMAGED; left--) {
            if (corruptionTracker.awaitRepair(damagedPosition.get())) {
                status = readWithRetry(position, scratch, read);
            }
        }
        return status;
    }

    /**
     * Like {@link #tryReadAt(long, RecordSink, ReadScratch)}, with a hint of the message's queue. With the hint, the
     * record's checksum is taken from the queue index, so the whole log entry need not be read.
     *
     * @param queueNo -1 if unknown
     */
    public ReadStatus tryReadAt(int queueNo, long position, RecordSink sink, ReadScratch scratch) {
        IndexEntries entries = scratch.entries();
        ReadStatus probe = readWithRetry(position, scratch, segment -> {
            boolean plausible = queueNo >= 0 && probe(segment, position, scratch) != Probe.NOTHING;
            return plausible && isIndexed(queueNo, position, scratch) ? ReadStatus.READ : ReadStatus.NONE;
        });
        return probe == ReadStatus.READ ? readEntry(entries, 0, sink, scratch) : tryReadAt(position, sink, scratch);
    }

    /**
     * Like {@link #tryReadAt(int, long, RecordSink, ReadScratch)}, with a hint that is derived from the record.
     *
     * @param queueOf receives the unverified record, and returns its queue's number or -1
     */
    public ReadStatus tryReadAt(
            ToIntFunction<MessageRecord> queueOf, long position, RecordSink sink, ReadScratch scratch) {
        ReadStatus probe = readWithRetry(position, scratch, segment -> {
            Probe found = probe(segment, position, scratch);
            int length = found != Probe.NOTHING
                    ? scratch.view().getInt(MessageRecordLayout.TOTAL_SIZE, BIG_ENDIAN)
                    : Integer.MAX_VALUE;
            // Skip the queue lookup for a large record. The lookup only avoids reading the whole log entry, and a large
            // record makes up most of its entry anyway.
            if (length > ReadScratch.SPAN_BYTES_MAX
                    || (found == Probe.RECORD
                            && segment.file().read(scratch.cleared(length), position - segment.begin()) < length)) {
                return ReadStatus.NONE;
            }
            MessageRecord record = new MessageRecord().wrap(scratch.view(), 0, length);
            int queueNo = record.validate() == null ? queueOf.applyAsInt(record) : -1;
            return queueNo >= 0 && isIndexed(queueNo, position, scratch) ? ReadStatus.READ : ReadStatus.NONE;
        });
        return probe == ReadStatus.READ
                ? readEntry(scratch.entries(), 0, sink, scratch)
                : tryReadAt(position, sink, scratch);
    }

    /**
     * Returns the key hashes with which a moved message was written. Reads the whole log entry.
     *
     * @return an empty array if there is no moved message at the position, or if it is corrupt or unreadable (the
     *     corruption is reported)
     */
    public long[] movedKeyHashes(long position, ReadScratch scratch) {
        LongArrayList hashes = new LongArrayList();
        EntryView entry = scratch.entry();
        RecordSink sink = (buffer, index, length, offset) -> {
            for (int key = 0;
                    entry.kind() == RecordKind.MOVED && key < entry.row().keyCount();
                    key++) {
                hashes.addLong(entry.row().keyHash(key));
            }
            return true;
        };
        var _ = readAt(position, sink, scratch);
        return hashes.toLongArray();
    }

    /**
     * Reads the messages that share one entry of the key index: those of a batch, or those from the position up to the
     * next one with indexed keys (see {@link io.ternmq.protocol.message.IdRange}). A deleted or corrupt message does
     * not hide the others.
     *
     * @param position a position from the key index
     */
    void readSharingKey(long position, RecordSink sink, ReadScratch scratch) {
        ReadStatus _ = readWithRetry(position, scratch, segment -> {
            long limit = Math.min(segment.end(), bounds.committedPosition());
            switch (entryLocator.find(segment, position, limit, scratch)) {
                case MESSAGE, DAMAGED_MESSAGE -> deliverSharingKey(scratch, sink);
                case NO_ENTRY -> reportNoEntry(position);
                case NO_MESSAGE -> {}
            }
            return ReadStatus.READ;
        });
    }

    private void deliverSharingKey(ReadScratch scratch, RecordSink sink) {
        EntryView entry = scratch.entry();
        TableRows row = entry.row();
        if (row.batch() != null) {
            deliverRow(scratch, sink);
            return;
        }
        do {
            if (entry.kind() == RecordKind.MESSAGE) {
                deliverRow(scratch, sink);
            }
        } while (entry.nextRow() && row.keyCount() == 0 && row.batch() == null);
    }

    private void deliverRow(ReadScratch scratch, RecordSink sink) {
        EntryView entry = scratch.entry();
        boolean isValid = entry.isRecordValid() && entry.message() != null;
        for (int i = 0; i < entry.row().messageCount(); i++) {
            if (isDeleted(entry, i) || isRemoved(entry, entry.row().queueOffset(0) + i)) {
                continue;
            }
            if (!isValid) {
                var _ = reportDamaged(entry);
                return;
            }
            var _ = deliver(scratch, i, sink);
        }
    }

    /** Returns the position of the reported range. */
    private long reportDamaged(EntryView entry) {
        if (entry.row().isDelta() && entry.isRecordValid()) {
            corruptionTracker.report(entry.row().basePosition(), entry.row().baseBytes(), DeltaExpander.BAD_BASE);
            return entry.row().basePosition();
        }
        corruptionTracker.report(entry.recordPosition(), entry.recordBytes(), "the record does not match its checksum");
        return entry.recordPosition();
    }

    private void reportNoEntry(long position) {
        corruptionTracker.report(position, MessageRecordLayout.RECORD_BYTES_MIN, "the record is not in a valid entry");
    }

    private boolean isIndexed(int queueNo, long position, ReadScratch scratch) {
        long offset = scratch.view().getLong(MessageRecordLayout.QUEUE_OFFSET, BIG_ENDIAN);
        IndexEntries entries = scratch.entries();
        return offset >= 0 && indexes.queues().copyOne(queueNo, offset, entries) && entries.position(0) == position;
    }

    /** A read that runs while a reference to the segment is held. */
    private interface SegmentRead {
        ReadStatus read(Segment segment) throws IOException;
    }

    private ReadStatus readWithRetry(long position, ReadScratch scratch, SegmentRead read) {
        if (bounds.isDeleted(position)) {
            return ReadStatus.NONE;
        }
        Segment segment = files.acquire(position);
        if (segment == null) {
            return ReadStatus.NONE;
        }
        try {
            return read.read(segment);
        } catch (IOException e) {
            return retry(position, segment, read);
        } finally {
            segment.release();
            scratch.shrink();
        }
    }

    private ReadStatus retry(long position, Segment segment, SegmentRead read) {
        try {
            return read.read(segment);
        } catch (IOException e) {
            corruptionTracker.report(
                    position, MessageRecordLayout.RECORD_BYTES_MIN, "cannot be read: " + e.getMessage());
            return ReadStatus.UNREADABLE;
        }
    }

    private ReadStatus readAt(
            Segment segment, long position, RecordSink sink, ReadScratch scratch, MutableLong damagedPosition)
            throws IOException {
        Probe found = probe(segment, position, scratch);
        long limit = Math.min(segment.end(), bounds.committedPosition());
        EntryLocator.Found located =
                position < limit ? entryLocator.find(segment, position, limit, scratch) : EntryLocator.Found.NO_ENTRY;
        EntryView entry = scratch.entry();
        // No probe recognizes a position within a batch.
        if (found == Probe.NOTHING
                && (located == EntryLocator.Found.NO_ENTRY || entry.row().batch() == null)) {
            return ReadStatus.NONE;
        }
        switch (located) {
            case MESSAGE -> {
                int number = (int) (position - entry.recordPosition());
                return !isDeleted(entry, number) && deliver(scratch, number, sink) ? ReadStatus.READ : ReadStatus.NONE;
            }
            case DAMAGED_MESSAGE -> damagedPosition.set(reportDamaged(scratch.entry()));
            case NO_ENTRY -> {
                if (found == Probe.DOUBTFUL_DELTA) {
                    return ReadStatus.NONE;
                }
                reportNoEntry(position);
            }
            case NO_MESSAGE -> {
                return ReadStatus.NONE;
            }
        }
        return ReadStatus.DAMAGED;
    }

    private boolean isRemoved(EntryView entry, long offset) {
        return entry.row().destinationCount() > 0
                && indexes.queues().isRemoved(entry.row().queueNo(0), offset);
    }

    private boolean isDeleted(EntryView entry, int number) {
        return entry.row().destinationCount() > 0
                && entry.row().queueOffset(0) + number
                        < bounds.firstOffset(entry.row().queueNo(0));
    }

    private boolean deliver(ReadScratch scratch, int number, RecordSink sink) {
        MessageRecord record = scratch.entry().message();
        if (record != null && scratch.entry().row().batch() != null) {
            int taken = sink.takesBatches() && ThinnedBatch.blankCount(record.flag()) == 0
                    ? sink.acceptBatch(record, record.queueOffset() + number, 1)
                    : 0;
            if (taken != 0) {
                return taken > 0;
            }
            record = scratch.expander().expand(batches.decompress(record, false), number);
        }
        return record != null
                && record.validate() == null
                && sink.accept(record.buffer(), record.recordIndex(), record.length(), record.queueOffset());
    }

    private Probe probe(Segment segment, long position, ReadScratch scratch) throws IOException {
        long limit = Math.min(segment.end(), bounds.committedPosition());
        return Probe.at(segment, position, limit, scratch);
    }

    /**
     * Returns when the first retained entry was written, in epoch milliseconds, or -1 if it cannot be read. A moved
     * message may be older.
     */
    public long firstEntryMs(ReadScratch scratch) {
        Segment segment = files.acquire(bounds.startPosition());
        if (segment == null) {
            return -1;
        }
        try {
            boolean loaded = entryLocator.load(segment, segment.begin(), endPosition(), scratch);
            return loaded ? scratch.entry().timeMs() : -1;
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
                // an offset without a message has no timestamp, so use the next message; a long gap is skipped in one
                // step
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
        boolean indexed = indexes.queues().copy(queueNo, offset, 1, entries) == 1
                && entries.firstOffset() == offset
                && entries.size(0) >= MessageRecordLayout.RECORD_BYTES_MIN;
        DirectBuffer record = indexed ? readHeader(entries, 0, scratch) : null;
        if (record == null) {
            return -1;
        }
        int sysFlag = record.getInt(MessageRecordLayout.SYS_FLAG, BIG_ENDIAN);
        return record.getLong(MessageRecordLayout.storeTimestamp(sysFlag), BIG_ENDIAN);
    }

    /**
     * Reads the fields of a message's record, or of its batch, up to the store time. No checksum is verified.
     *
     * @return null if they cannot be read; valid until the next use of the scratch
     */
    public @Nullable DirectBuffer readHeader(IndexEntries entries, int i, ReadScratch scratch) {
        long position = entries.recordPosition(i);
        Segment segment = files.acquire(position);
        if (segment == null) {
            return null;
        }
        try {
            boolean isRead = IndexedSize.isDelta(entries.indexedSize(i))
                    ? probe(segment, position, scratch) == Probe.DELTA
                    : segment.file().read(scratch.cleared(TIME_BYTES), position - segment.begin()) == TIME_BYTES;
            return isRead && scratch.view().getLong(MessageRecordLayout.PHYSICAL_OFFSET, BIG_ENDIAN) == position
                    ? scratch.view()
                    : null;
        } catch (IOException e) {
            return null;
        } finally {
            segment.release();
        }
    }

    /** Begins a search for the first message whose producer gave it at least this timestamp. */
    public TimeSearch searchTimestamp(int queueNo, long timestampMs) {
        return new TimeSearch(this, indexes, queueNo, false, timestampMs);
    }

    /** Begins a search for the first of the messages with the greatest producer timestamp. */
    public TimeSearch searchGreatestTimestamp(int queueNo) {
        return new TimeSearch(this, indexes, queueNo, true, Long.MAX_VALUE);
    }

    /** Returns the position after the last readable record. It never decreases. */
    public long endPosition() {
        return bounds.committedPosition();
    }
}

package io.ternmq.log.append;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.ternmq.log.entry.BatchRow;
import io.ternmq.log.entry.ChainLink;
import io.ternmq.log.entry.ControlRecordLayout;
import io.ternmq.log.entry.EntryLayout;
import io.ternmq.log.entry.EntryView;
import io.ternmq.log.entry.GrowingBuffer;
import io.ternmq.log.entry.RangeChecksum;
import io.ternmq.log.entry.RecordBatchBuilder;
import io.ternmq.log.entry.TableRows;
import io.ternmq.log.index.IndexedSize;
import io.ternmq.protocol.batch.BatchSummary;
import io.ternmq.protocol.batch.StoredBatch;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.MessageRecordPlaceholders;
import java.nio.ByteBuffer;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Builds the entries of a batch in one buffer. An entry consists of a header, the records, and a table with one row
 * per record. Because the table comes last, a record's position and offset are known as soon as the record is
 * appended. An entry's checksum is computed when the entry is closed. Writer thread only.
 */
public final class EntryBuilder implements AutoCloseable {
    private static final int INITIAL_BYTES = 128 * 1024;
    private static final int INITIAL_TABLE_BYTES = 16 * 1024;

    private long logId;
    private final RangeChecksum checksum = new RangeChecksum();
    private final GrowingBuffer batch;
    private final GrowingBuffer table;
    private final SegmentBoundaries boundaries;

    private long beginPosition;
    private long entryIndex;
    private int previousChecksum;
    private long timeMs;

    private int length;
    private int entryBegin;
    private boolean entryOpen;
    private int recordBegin;
    private int recordCount;
    private int tableLength;
    private int featureLevel = EntryLayout.FEATURE_LEVEL_PLAIN;
    private final MessageRecord record = new MessageRecord();
    private final RecordBatchBuilder recordBatch;
    private final TableRows rows = new TableRows();

    /** State at the start of the current command, for rollback. */
    private int commandBegin;

    private int commandTableBegin;
    private int commandRecordCount;
    private boolean commandOpensEntry;
    /** By how many bytes deltas have shortened the current command. */
    private int commandSavedBytes;

    /**
     * @param batchBytesMax maximum bytes buffered before {@link #markWritten} is called, including headers and tables
     */
    public EntryBuilder(int batchBytesMax, SegmentBoundaries boundaries) {
        this.boundaries = boundaries;
        this.recordBatch = new RecordBatchBuilder();
        this.batch = new GrowingBuffer(INITIAL_BYTES, Math.max(INITIAL_BYTES, batchBytesMax));
        this.table = new GrowingBuffer(INITIAL_TABLE_BYTES, Math.max(INITIAL_BYTES, batchBytesMax));
    }

    /** Resumes at the end of the existing log. */
    public void resume(long newLogId, ChainLink next) {
        logId = newLogId;
        beginPosition = next.position();
        entryIndex = next.entryIndex();
        previousChecksum = next.previousChecksum();
        timeMs = next.timeMs();
    }

    /** Advances the timestamp. A value below the current timestamp is ignored. */
    public void advanceTime(long newTimeMs) {
        timeMs = Math.max(timeMs, newTimeMs);
    }

    public long timeMs() {
        return timeMs;
    }

    /** Returns the log position of the first buffered byte. */
    public long beginPosition() {
        return beginPosition;
    }

    /** Returns the number of buffered bytes, including the table of the open entry. */
    public int pendingBytes() {
        return length + tableLength;
    }

    /** Returns the log position of the open entry. */
    public long entryPosition() {
        return beginPosition + entryBegin;
    }

    public int entryBytes() {
        return entryOpen ? length - entryBegin + tableLength : 0;
    }

    /** Returns the position at which the log would end if the open entry were closed now. */
    public long endPosition() {
        return beginPosition + pendingBytes();
    }

    public ChainLink nextLink() {
        return new ChainLink(endPosition(), entryIndex, previousChecksum, timeMs);
    }

    public void beginCommand() {
        commandBegin = length;
        commandTableBegin = tableLength;
        commandRecordCount = recordCount;
        commandOpensEntry = !entryOpen;
        commandSavedBytes = 0;
        recordBatch.end();
    }

    /** Rolls back the records of the current command. */
    public void dropCommand() {
        length = commandBegin;
        tableLength = commandTableBegin;
        recordCount = commandRecordCount;
        entryOpen &= !commandOpensEntry;
        commandSavedBytes = 0;
        recordBatch.end();
    }

    /** Returns the size of the command's records and table rows, counted as in {@link CommandLimits}. */
    public int commandBytes() {
        int header = commandOpensEntry && entryOpen ? EntryLayout.HEADER_BYTES : 0;
        return length - commandBegin - header + tableLength - commandTableBegin + commandSavedBytes;
    }

    /** Adds the command's messages to the indexes, making them visible to the writer. */
    public void indexCommand(Indexes indexes) {
        long position = beginPosition + commandBegin + (commandOpensEntry ? EntryLayout.HEADER_BYTES : 0);
        rows.begin(table.buffer(), commandTableBegin, tableLength, position);
        while (rows.next()) {
            if (rows.destinationCount() > 0) {
                indexes.add(rows, timeMs, false);
                indexes.addTimestamp(rows, batch.buffer(), (int) (rows.position() - beginPosition));
            }
        }
    }

    /**
     * Appends a message record and fills in its placeholder fields. {@link #addMessageRow} must follow.
     *
     * @return the record's log position
     */
    public long appendMessage(DirectBuffer src, int index, int recordLength, long queueOffset) {
        boundaries.beforeMessage();
        int at = addRecord(recordLength);
        batch.buffer().putBytes(at, src, index, recordLength);
        MessageRecordPlaceholders.fill(batch.buffer(), at, queueOffset, beginPosition + at, timeMs);
        return beginPosition + at;
    }

    /**
     * Appends a copy of a message record. The copy stores both its new position and the original one, and is otherwise
     * unchanged. {@link #addMessageRow} must follow.
     *
     * @return the copy's log position
     */
    public long appendMoved(DirectBuffer src, int index, int recordLength) {
        boundaries.beforeCopy();
        int at = addRecord(recordLength);
        batch.buffer().putBytes(at, src, index, recordLength);
        MessageRecordPlaceholders.move(batch.buffer(), at, beginPosition + at);
        return beginPosition + at;
    }

    /** Completes the last message. If it continues a record batch, it becomes a delta. */
    public void addMessageRow(int kind, int queueNo, long offset, int tagHash, long[] keyHashes, int keyCount) {
        int at = recordBegin;
        int fullBytes = length - at;
        int tableBegin = tableLength;
        table.ensure(tableLength + (int) CommandLimits.messageBytes(0, keyCount), tableLength);
        int deltaBytes = recordBatch.shorten(kind, queueNo, offset, batch.buffer(), at, fullBytes);
        if (deltaBytes == 0) {
            addRow(fullBytes, kind << 24 | 1 << 16 | keyCount << 8);
            addDestination(queueNo, offset, tagHash);
            recordBatch.begin(kind, queueNo, offset, tagHash, at, fullBytes);
        } else {
            length = at + deltaBytes;
            addDeltaRow(IndexedSize.ofDelta(fullBytes, deltaBytes), tagHash, keyCount);
        }
        for (int i = 0; i < keyCount; i++) {
            table.buffer().putLong(tableLength, keyHashes[i], BIG_ENDIAN);
            tableLength += EntryLayout.KEY_BYTES;
        }
        commandSavedBytes +=
                (int) CommandLimits.messageBytes(fullBytes, keyCount) - (length - at) - (tableLength - tableBegin);
    }

    /** Like {@link #addMessageRow}, for a {@link StoredBatch}. */
    public void addBatchRow(int kind, int queueNo, BatchSummary summary, List<BatchRow.Alias> aliases) {
        int recordLength = length - recordBegin;
        StoredBatch.stamp(record.wrap(batch.buffer(), recordBegin, recordLength), batch.bytes());
        int crc = checksum.of(
                batch.bytes(), recordBegin + StoredBatch.CHECKED_FROM, recordLength - StoredBatch.CHECKED_FROM);
        batch.buffer().putInt(recordBegin + MessageRecordLayout.BODY_CRC, crc, BIG_ENDIAN);
        int rowEnd = tableLength + (int) CommandLimits.batchBytes(0, summary, aliases.size());
        table.ensure(rowEnd, tableLength);
        addRow(recordLength, kind << 24 | 1 << 16 | 1);
        addDestination(queueNo, record.queueOffset(), summary.tagHash(0));
        int indexedSize = IndexedSize.ofBatch(StoredBatch.meanMessageBytes(record), recordLength);
        BatchRow.write(
                summary,
                indexedSize,
                aliases,
                table.bytes().duplicate().limit(rowEnd).position(tableLength));
        tableLength = rowEnd;
        featureLevel = EntryLayout.FEATURE_LEVEL_BATCHES;
        recordBatch.end();
    }

    /** Appends a control record and returns its log position. */
    public long appendControl(int kind, DirectBuffer src, int index, int payloadLength) {
        int recordLength = ControlRecordLayout.PAYLOAD + payloadLength;
        int at = addRecord(recordLength);
        UnsafeBuffer buffer = batch.buffer();
        buffer.putInt(at + ControlRecordLayout.TOTAL_SIZE, recordLength, BIG_ENDIAN);
        buffer.putInt(at + ControlRecordLayout.MAGIC, ControlRecordLayout.MAGIC_VALUE, BIG_ENDIAN);
        buffer.putInt(at + ControlRecordLayout.KIND, kind, BIG_ENDIAN);
        buffer.putBytes(at + ControlRecordLayout.PAYLOAD, src, index, payloadLength);
        table.ensure(tableLength + EntryLayout.ROW_BYTES, tableLength);
        addRow(recordLength, kind << 24);
        recordBatch.end();
        return beginPosition + at;
    }

    private int addRecord(int recordLength) {
        if (!entryOpen) {
            entryOpen = true;
            entryBegin = length;
            batch.ensure(length + EntryLayout.HEADER_BYTES, length);
            length += EntryLayout.HEADER_BYTES;
        }
        int at = length;
        batch.ensure(at + recordLength, at);
        recordBegin = at;
        length = at + recordLength;
        return at;
    }

    /** @param kindAndCounts the row's third word */
    private void addRow(int recordLength, int kindAndCounts) {
        table.buffer().putInt(tableLength + EntryLayout.ROW_KIND, kindAndCounts, BIG_ENDIAN);
        beginRow(recordLength, EntryLayout.ROW_BYTES);
    }

    private void addDestination(int queueNo, long offset, int tagHash) {
        UnsafeBuffer row = table.buffer();
        row.putInt(tableLength + EntryLayout.DESTINATION_QUEUE, queueNo, BIG_ENDIAN);
        row.putLong(tableLength + EntryLayout.DESTINATION_OFFSET, offset, BIG_ENDIAN);
        row.putInt(tableLength + EntryLayout.DESTINATION_TAG_HASH, tagHash, BIG_ENDIAN);
        tableLength += EntryLayout.DESTINATION_BYTES;
    }

    private void addDeltaRow(int indexedSize, int tagHash, int keyCount) {
        boolean hasTail = keyCount > 0 || tagHash != recordBatch.baseTagHash();
        if (hasTail) {
            table.buffer().putInt(tableLength + EntryLayout.DELTA_ROW_TAG_HASH, tagHash, BIG_ENDIAN);
            table.buffer().putByte(tableLength + EntryLayout.DELTA_ROW_KEYS, (byte) keyCount);
        }
        beginRow(
                TableRows.deltaWord(indexedSize, hasTail),
                hasTail ? EntryLayout.DELTA_ROW_WITH_TAIL_BYTES : EntryLayout.DELTA_ROW_BYTES);
        featureLevel = Math.max(featureLevel, EntryLayout.FEATURE_LEVEL_DELTAS);
    }

    /** Writes what all rows begin with: a word with the record's length, and the record's checksum. */
    private void beginRow(int lengthWord, int rowBytes) {
        int crc = checksum.of(batch.bytes(), recordBegin, length - recordBegin);
        table.buffer().putInt(tableLength + EntryLayout.ROW_LENGTH, lengthWord, BIG_ENDIAN);
        table.buffer().putInt(tableLength + EntryLayout.ROW_CHECKSUM, crc, BIG_ENDIAN);
        tableLength += rowBytes;
        recordCount++;
    }

    /** Appends the table after the records and seals the entry. Does nothing if no entry is open. */
    public void closeEntry() {
        if (!entryOpen) {
            return;
        }
        int tableBegin = length;
        batch.ensure(tableBegin + tableLength, tableBegin);
        UnsafeBuffer buffer = batch.buffer();
        buffer.putBytes(tableBegin, table.buffer(), 0, tableLength);
        length = tableBegin + tableLength;
        int at = entryBegin;
        if (boundaries.isEnabled()) {
            boolean beginsSegment = boundaries.beginsSegment(beginPosition + at, length - at);
            featureLevel = EntryLayout.FEATURE_LEVEL_VALUE | (beginsSegment ? EntryLayout.BEGINS_SEGMENT : 0);
        }
        buffer.putInt(at + EntryLayout.MAGIC, EntryLayout.MAGIC_VALUE, BIG_ENDIAN);
        buffer.putShort(at + EntryLayout.FORMAT, (short) EntryLayout.FORMAT_VALUE, BIG_ENDIAN);
        buffer.putShort(at + EntryLayout.FEATURE_LEVEL, (short) featureLevel, BIG_ENDIAN);
        buffer.putInt(at + EntryLayout.TOTAL_BYTES, length - at, BIG_ENDIAN);
        buffer.putInt(at + EntryLayout.TABLE_OFFSET, tableBegin - at, BIG_ENDIAN);
        buffer.putInt(at + EntryLayout.RECORD_COUNT, recordCount, BIG_ENDIAN);
        buffer.putLong(at + EntryLayout.LOG_ID, logId, BIG_ENDIAN);
        buffer.putLong(at + EntryLayout.POSITION, beginPosition + at, BIG_ENDIAN);
        buffer.putLong(at + EntryLayout.ENTRY_INDEX, entryIndex, BIG_ENDIAN);
        buffer.putLong(at + EntryLayout.TERM, 0, BIG_ENDIAN);
        buffer.putLong(at + EntryLayout.TIME, timeMs, BIG_ENDIAN);
        buffer.putInt(at + EntryLayout.PREVIOUS_CHECKSUM, previousChecksum, BIG_ENDIAN);
        previousChecksum = checksum.of(batch.bytes(), at, EntryLayout.CHECKSUM, tableBegin, tableLength);
        buffer.putInt(at + EntryLayout.CHECKSUM, previousChecksum, BIG_ENDIAN);
        entryIndex++;
        entryOpen = false;
        featureLevel = EntryLayout.FEATURE_LEVEL_PLAIN;
        recordCount = 0;
        tableLength = 0;
    }

    /** Appends an entry sealed by the leader. It must continue this log, and no entry may be open. */
    public void appendSealed(EntryView entry) {
        int bytes = entry.totalBytes();
        batch.ensure(length + bytes, length);
        batch.buffer().putBytes(length, entry.buffer(), entry.index(), bytes);
        length += bytes;
        ChainLink next = entry.next();
        entryIndex = next.entryIndex();
        previousChecksum = next.previousChecksum();
        timeMs = next.timeMs();
    }

    public int closedBytes() {
        return entryOpen ? entryBegin : length;
    }

    public int totalBytes(int at) {
        return batch.buffer().getInt(at + EntryLayout.TOTAL_BYTES, BIG_ENDIAN);
    }

    /**
     * Returns whether a closed entry begins a segment.
     *
     * @param otherwise the result if the entry's level leaves that to each replica
     */
    public boolean beginsSegment(int at, boolean otherwise) {
        int level = Short.toUnsignedInt(batch.buffer().getShort(at + EntryLayout.FEATURE_LEVEL, BIG_ENDIAN));
        return level < EntryLayout.FEATURE_LEVEL_VALUE ? otherwise : (level & EntryLayout.BEGINS_SEGMENT) != 0;
    }

    public ByteBuffer range(int begin, int end) {
        return batch.range(begin, end);
    }

    /** Clears the buffer after it has been written. No entry may be open. */
    public void markWritten() {
        beginPosition += length;
        length = 0;
    }

    @Override
    public void close() {
        batch.close();
        table.close();
    }
}

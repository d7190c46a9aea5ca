package io.ternmq.log;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.message.MessageRecordPlaceholders;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Builds the entries of a batch in one buffer. An entry consists of a header, the records, and a table with one row
 * per record. Because the table comes last, a record's position and offset are known as soon as the record is
 * appended. An entry's checksum is computed when the entry is closed. Writer thread only.
 */
final class EntryBuilder implements AutoCloseable {
    private static final int INITIAL_BYTES = 128 * 1024;
    private static final int INITIAL_TABLE_BYTES = 16 * 1024;

    private long logId;
    private final RangeChecksum checksum = new RangeChecksum();
    private final GrowingBuffer batch;
    private final GrowingBuffer table;

    private long beginPosition;
    private long entryIndex;
    private int previousChecksum;
    private long timeMs;

    private int length;
    private int entryBegin;
    private boolean entryOpen;
    private int recordCount;
    private int tableLength;
    private int rowBegin;

    /** State at the start of the current command, for rollback. */
    private int commandBegin;

    private int commandTableBegin;
    private int commandRecordCount;
    private boolean commandOpensEntry;

    /**
     * @param batchBytesMax maximum bytes buffered before {@link #markWritten} is called, including headers and tables
     */
    EntryBuilder(int batchBytesMax) {
        this.batch = new GrowingBuffer(INITIAL_BYTES, Math.max(INITIAL_BYTES, batchBytesMax));
        this.table = new GrowingBuffer(INITIAL_TABLE_BYTES, Math.max(INITIAL_BYTES, batchBytesMax));
    }

    /** Resumes at the end of the existing log. */
    void resume(long newLogId, ChainLink next) {
        logId = newLogId;
        beginPosition = next.position();
        entryIndex = next.entryIndex();
        previousChecksum = next.previousChecksum();
        timeMs = next.timeMs();
    }

    /** Advances the timestamp. A value below the current timestamp is ignored. */
    void advanceTime(long newTimeMs) {
        timeMs = Math.max(timeMs, newTimeMs);
    }

    long timeMs() {
        return timeMs;
    }

    /** Returns the log position of the first buffered byte. */
    long beginPosition() {
        return beginPosition;
    }

    /** Returns the number of buffered bytes, including the table of the open entry. */
    int pendingBytes() {
        return length + tableLength;
    }

    int entryBytes() {
        return entryOpen ? length - entryBegin + tableLength : 0;
    }

    /** Returns the position at which the log would end if the open entry were closed now. */
    long endPosition() {
        return beginPosition + pendingBytes();
    }

    ChainLink nextLink() {
        return new ChainLink(endPosition(), entryIndex, previousChecksum, timeMs);
    }

    void beginCommand() {
        commandBegin = length;
        commandTableBegin = tableLength;
        commandRecordCount = recordCount;
        commandOpensEntry = !entryOpen;
    }

    /** Rolls back the records of the current command. */
    void dropCommand() {
        length = commandBegin;
        tableLength = commandTableBegin;
        recordCount = commandRecordCount;
        entryOpen &= !commandOpensEntry;
    }

    /** Returns the size of the command's records and table rows, counted as in {@link CommandLimits}. */
    int commandBytes() {
        int header = commandOpensEntry && entryOpen ? EntryLayout.HEADER_BYTES : 0;
        return length - commandBegin - header + tableLength - commandTableBegin;
    }

    /**
     * Adds the command's messages to the indexes, making them visible to the writer.
     *
     * @param keyHashes scratch space for the keys of one record
     */
    void indexCommand(Indexes indexes, long[] keyHashes) {
        UnsafeBuffer rows = table.buffer();
        long position = beginPosition + commandBegin + (commandOpensEntry ? EntryLayout.HEADER_BYTES : 0);
        int row = commandTableBegin;
        while (row < tableLength) {
            int recordLength = rows.getInt(row + EntryLayout.ROW_LENGTH, BIG_ENDIAN);
            int destination = row + EntryLayout.ROW_BYTES;
            int keys = destination + rows.getByte(row + EntryLayout.ROW_DESTINATIONS) * EntryLayout.DESTINATION_BYTES;
            int keyCount = rows.getByte(row + EntryLayout.ROW_KEYS) & 0xFF;
            if (keys > destination) {
                index(indexes.queues(), row, destination, position, recordLength);
                for (int i = 0; i < keyCount; i++) {
                    keyHashes[i] = rows.getLong(keys + i * EntryLayout.KEY_BYTES, BIG_ENDIAN);
                }
                indexes.keys().append(keyHashes, keyCount, position, timeMs);
            }
            position += recordLength;
            row = keys + keyCount * EntryLayout.KEY_BYTES;
        }
    }

    private void index(QueueIndex queues, int row, int destination, long position, int recordLength) {
        UnsafeBuffer rows = table.buffer();
        int queueNo = rows.getInt(destination + EntryLayout.DESTINATION_QUEUE, BIG_ENDIAN);
        int tagHash = rows.getInt(destination + EntryLayout.DESTINATION_TAG_HASH, BIG_ENDIAN);
        int crc = rows.getInt(row + EntryLayout.ROW_CHECKSUM, BIG_ENDIAN);
        if ((rows.getByte(row + EntryLayout.ROW_KIND) & 0xFF) == RecordKind.MOVED) {
            long offset = rows.getLong(destination + EntryLayout.DESTINATION_OFFSET, BIG_ENDIAN);
            queues.move(queueNo, offset, position, recordLength, crc, tagHash);
        } else {
            queues.append(queueNo, position, recordLength, crc, tagHash);
        }
    }

    /** Appends a message record, fills in its placeholder fields and returns its log position. */
    long appendMessage(DirectBuffer src, int index, int recordLength, long queueOffset) {
        int at = addRecord(recordLength);
        UnsafeBuffer buffer = batch.buffer();
        buffer.putBytes(at, src, index, recordLength);
        long position = beginPosition + at;
        MessageRecordPlaceholders.fill(buffer, at, queueOffset, position, timeMs);
        addRow(at, recordLength, RecordKind.MESSAGE);
        return position;
    }

    /**
     * Appends a copy of a message record and returns the copy's log position. The copy stores both its new position and
     * the original one, and is otherwise unchanged.
     */
    long appendMoved(DirectBuffer src, int index, int recordLength) {
        int at = addRecord(recordLength);
        UnsafeBuffer buffer = batch.buffer();
        buffer.putBytes(at, src, index, recordLength);
        long position = beginPosition + at;
        MessageRecordPlaceholders.move(buffer, at, position);
        addRow(at, recordLength, RecordKind.MOVED);
        return position;
    }

    /** Appends a control record and returns its log position. */
    long appendControl(int kind, DirectBuffer src, int index, int payloadLength) {
        int recordLength = ControlRecordLayout.PAYLOAD + payloadLength;
        int at = addRecord(recordLength);
        UnsafeBuffer buffer = batch.buffer();
        buffer.putInt(at + ControlRecordLayout.TOTAL_SIZE, recordLength, BIG_ENDIAN);
        buffer.putInt(at + ControlRecordLayout.MAGIC, ControlRecordLayout.MAGIC_VALUE, BIG_ENDIAN);
        buffer.putInt(at + ControlRecordLayout.KIND, kind, BIG_ENDIAN);
        buffer.putBytes(at + ControlRecordLayout.PAYLOAD, src, index, payloadLength);
        addRow(at, recordLength, kind);
        return beginPosition + at;
    }

    /** Sets the queue and offset of the last record. */
    void addDestination(int queueNo, long offset, int tagHash) {
        table.ensure(tableLength + EntryLayout.DESTINATION_BYTES, tableLength);
        UnsafeBuffer rows = table.buffer();
        rows.putInt(tableLength + EntryLayout.DESTINATION_QUEUE, queueNo, BIG_ENDIAN);
        rows.putLong(tableLength + EntryLayout.DESTINATION_OFFSET, offset, BIG_ENDIAN);
        rows.putInt(tableLength + EntryLayout.DESTINATION_TAG_HASH, tagHash, BIG_ENDIAN);
        rows.putByte(rowBegin + EntryLayout.ROW_DESTINATIONS, (byte) 1);
        tableLength += EntryLayout.DESTINATION_BYTES;
    }

    /** Sets the key hashes of the last record. */
    void addKeys(long[] keyHashes, int count) {
        table.ensure(tableLength + count * EntryLayout.KEY_BYTES, tableLength);
        UnsafeBuffer rows = table.buffer();
        for (int i = 0; i < count; i++) {
            rows.putLong(tableLength, keyHashes[i], BIG_ENDIAN);
            tableLength += EntryLayout.KEY_BYTES;
        }
        rows.putByte(rowBegin + EntryLayout.ROW_KEYS, (byte) count);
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
        length = at + recordLength;
        return at;
    }

    private void addRow(int at, int recordLength, int kind) {
        table.ensure(tableLength + EntryLayout.ROW_BYTES, tableLength);
        UnsafeBuffer rows = table.buffer();
        rowBegin = tableLength;
        rows.putInt(rowBegin + EntryLayout.ROW_LENGTH, recordLength, BIG_ENDIAN);
        rows.putInt(rowBegin + EntryLayout.ROW_CHECKSUM, checksum.of(batch.bytes(), at, recordLength), BIG_ENDIAN);
        rows.putInt(rowBegin + EntryLayout.ROW_KIND, kind << 24, BIG_ENDIAN);
        tableLength += EntryLayout.ROW_BYTES;
        recordCount++;
    }

    /** Appends the table after the records and seals the entry. Does nothing if no entry is open. */
    void closeEntry() {
        if (!entryOpen) {
            return;
        }
        int tableBegin = length;
        batch.ensure(tableBegin + tableLength, tableBegin);
        UnsafeBuffer buffer = batch.buffer();
        buffer.putBytes(tableBegin, table.buffer(), 0, tableLength);
        length = tableBegin + tableLength;
        int at = entryBegin;
        buffer.putInt(at + EntryLayout.MAGIC, EntryLayout.MAGIC_VALUE, BIG_ENDIAN);
        buffer.putShort(at + EntryLayout.FORMAT, (short) EntryLayout.FORMAT_VALUE, BIG_ENDIAN);
        buffer.putShort(at + EntryLayout.FEATURE_LEVEL, (short) EntryLayout.FEATURE_LEVEL_VALUE, BIG_ENDIAN);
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
        recordCount = 0;
        tableLength = 0;
    }

    /** Appends an entry sealed by the leader. It must continue this log, and no entry may be open. */
    void appendSealed(EntryView entry) {
        int bytes = entry.totalBytes();
        batch.ensure(length + bytes, length);
        batch.buffer().putBytes(length, entry.buffer(), entry.index(), bytes);
        length += bytes;
        ChainLink next = entry.next();
        entryIndex = next.entryIndex();
        previousChecksum = next.previousChecksum();
        timeMs = next.timeMs();
    }

    int closedBytes() {
        return entryOpen ? entryBegin : length;
    }

    int totalBytes(int at) {
        return batch.buffer().getInt(at + EntryLayout.TOTAL_BYTES, BIG_ENDIAN);
    }

    ByteBuffer range(int begin, int end) {
        return batch.range(begin, end);
    }

    /** Clears the buffer after it has been written. No entry may be open. */
    void markWritten() {
        beginPosition += length;
        length = 0;
    }

    @Override
    public void close() {
        batch.close();
        table.close();
    }
}

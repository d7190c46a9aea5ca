package io.ternmq.log.entry;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.ternmq.log.fault.LogOpenException;
import io.ternmq.log.index.Marker;
import io.ternmq.log.index.MovedMarker;
import io.ternmq.log.index.Removal;
import io.ternmq.protocol.message.MessageRecord;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A flyweight over a log entry in a buffer, with a cursor over the entry's table, which has one row per record. Not
 * thread-safe.
 */
public final class EntryView {
    private final RangeChecksum checksum = new RangeChecksum();
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private ByteBuffer bytes = ByteBuffer.allocate(0);
    private int at;

    private final TableRows rows = new TableRows();
    private @Nullable DeltaExpander deltas;
    private final MessageRecord message = new MessageRecord();
    /** The log position of the buffer's first byte. */
    private long bufferPosition;

    @SuppressWarnings("ReferenceEquality") // compares identity, not content
    public void wrap(ByteBuffer newBytes, int index) {
        if (bytes != newBytes) {
            bytes = newBytes;
            buffer.wrap(newBytes, 0, newBytes.capacity());
        }
        at = index;
    }

    public DirectBuffer buffer() {
        return buffer;
    }

    public int index() {
        return at;
    }

    // ---- header

    public int format() {
        return buffer.getShort(at + EntryLayout.FORMAT, BIG_ENDIAN) & 0xFFFF;
    }

    int featureLevel() {
        return buffer.getShort(at + EntryLayout.FEATURE_LEVEL, BIG_ENDIAN) & (EntryLayout.BEGINS_SEGMENT - 1);
    }

    public int totalBytes() {
        return intAt(EntryLayout.TOTAL_BYTES);
    }

    private int tableOffset() {
        return intAt(EntryLayout.TABLE_OFFSET);
    }

    /** Returns false for an entry that is older than {@link EntryLayout#BEGINS_SEGMENT}. */
    public boolean beginsSegment() {
        return (buffer.getShort(at + EntryLayout.FEATURE_LEVEL, BIG_ENDIAN) & EntryLayout.BEGINS_SEGMENT) != 0;
    }

    public int recordCount() {
        return intAt(EntryLayout.RECORD_COUNT);
    }

    long logId() {
        return longAt(EntryLayout.LOG_ID);
    }

    public long position() {
        return longAt(EntryLayout.POSITION);
    }

    public long entryIndex() {
        return longAt(EntryLayout.ENTRY_INDEX);
    }

    public long term() {
        return longAt(EntryLayout.TERM);
    }

    public long timeMs() {
        return longAt(EntryLayout.TIME);
    }

    int previousChecksum() {
        return intAt(EntryLayout.PREVIOUS_CHECKSUM);
    }

    public int checksum() {
        return intAt(EntryLayout.CHECKSUM);
    }

    public ChainLink next() {
        return new ChainLink(position() + totalBytes(), entryIndex() + 1, checksum(), timeMs());
    }

    public boolean continues(ChainLink expected) {
        return entryIndex() == expected.entryIndex() && previousChecksum() == expected.previousChecksum();
    }

    private int intAt(int field) {
        return buffer.getInt(at + field, BIG_ENDIAN);
    }

    private long longAt(int field) {
        return buffer.getLong(at + field, BIG_ENDIAN);
    }

    /** Validates the header alone. Returns a description of the problem, or null. */
    public @Nullable String headerProblem(long position, long logId) {
        if (intAt(EntryLayout.MAGIC) != EntryLayout.MAGIC_VALUE) {
            return "no entry begins here";
        }
        if (longAt(EntryLayout.POSITION) != position) {
            return "the entry's stored position is " + longAt(EntryLayout.POSITION);
        }
        if (logId() != logId) {
            return "the entry belongs to another log";
        }
        int total = totalBytes();
        int table = tableOffset();
        boolean fits = total >= EntryLayout.HEADER_BYTES
                && total <= EntryLayout.TOTAL_BYTES_MAX
                && table >= EntryLayout.HEADER_BYTES
                && table <= total;
        return fits ? null : "the entry's sizes are invalid";
    }

    /** Validates a fully loaded entry, except for its records. Returns a description of the problem, or null. */
    public @Nullable String problem() {
        int table = tableOffset();
        int computed = checksum.of(bytes, at, EntryLayout.CHECKSUM, at + table, totalBytes() - table);
        if (computed != checksum()) {
            return "the checksum of the entry's header and table does not match";
        }
        if (format() > EntryLayout.FORMAT_VALUE || featureLevel() > EntryLayout.FEATURE_LEVEL_VALUE) {
            throw new LogOpenException("entry at " + position() + ": format " + format() + ", feature level "
                    + featureLevel() + " (expected: at most " + EntryLayout.FORMAT_VALUE + ", "
                    + EntryLayout.FEATURE_LEVEL_VALUE + "; the log was written by a newer TernMQ)");
        }
        boolean rowsFit =
                TableRows.fit(buffer, at + table, at + totalBytes(), recordCount(), table - EntryLayout.HEADER_BYTES);
        return rowsFit ? null : "the entry's table does not match its records";
    }

    // ---- rows

    public void beginRows() {
        bufferPosition = position() - at;
        rows.begin(buffer, at + tableOffset(), at + totalBytes(), position() + EntryLayout.HEADER_BYTES);
    }

    /** Advances to the next row; returns false after the last one. */
    public boolean nextRow() {
        return rows.next();
    }

    /** Returns the table's cursor, which is at the current row. */
    public TableRows row() {
        return rows;
    }

    /** Returns the record's start index in the buffer. */
    public int recordIndex() {
        return (int) (rows.position() - bufferPosition);
    }

    /** Returns the bytes that the record takes in the log. */
    public int recordBytes() {
        return rows.storedBytes();
    }

    public long recordPosition() {
        return rows.position();
    }

    public int kind() {
        return rows.kind();
    }

    /** Verifies the record's own bytes. A valid delta may still have a corrupt base. */
    public boolean isRecordValid() {
        return checksum.of(bytes, recordIndex(), recordBytes()) == rows.checksum();
    }

    /**
     * Returns the current message as a full record, or the current stored batch, which is valid until the next call.
     *
     * @return null for a delta that is malformed, or whose base is corrupt
     */
    public @Nullable MessageRecord message() {
        if (!rows.isDelta()) {
            return message.wrap(buffer, recordIndex(), recordBytes());
        }
        DeltaExpander expander = deltas == null ? new DeltaExpander() : deltas;
        deltas = expander;
        if (!expander.select(buffer, recordIndex(), recordIndex() + recordBytes(), recordPosition())
                || expander.basePosition() != rows.basePosition()) {
            return null;
        }
        if (!expander.hasBase()) {
            var _ = expander.loadBase(buffer, (int) (rows.basePosition() - bufferPosition));
        }
        int length = expander.hasBase() ? expander.expand() : -1;
        return length < 0 ? null : message.wrap(expander.expanded(), 0, length);
    }

    /** Decodes the current row's record, whose kind must be {@link RecordKind#REMOVED}. */
    public Removal removal() {
        return Removal.decode(
                buffer(), recordIndex() + ControlRecordLayout.PAYLOAD, recordBytes() - ControlRecordLayout.PAYLOAD);
    }

    /** Decodes the current row's record, whose kind must be {@link RecordKind#MARKER}. */
    public Marker marker() {
        return Marker.decode(buffer(), recordIndex() + ControlRecordLayout.PAYLOAD);
    }

    /** Decodes the current row's record, whose kind must be {@link RecordKind#MOVED_MARKER}. */
    public MovedMarker movedMarker() {
        return MovedMarker.decode(buffer(), recordIndex() + ControlRecordLayout.PAYLOAD);
    }
}

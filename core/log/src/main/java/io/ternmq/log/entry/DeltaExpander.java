package io.ternmq.log.entry;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.ternmq.protocol.message.BatchBase;
import io.ternmq.protocol.message.DeltaRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Expands the stored deltas of batches to full records, and remembers the last base. In the log, a delta is followed by
 * the checksum of its base's shared parts. That checksum tells a corrupt base from a corrupt delta, and a corrupt body
 * of the base costs no other message. Not thread-safe.
 */
public final class DeltaExpander {
    static final int BASE_CHECKSUM_BYTES = Integer.BYTES;

    public static final String BAD_BASE = "the shared fields of a record batch do not match their checksum";

    private static final long NO_BASE = -1;

    private final DeltaRecord delta = new DeltaRecord();
    private final BatchBase base = new BatchBase();
    private final ByteBuffer baseBytes = ByteBuffer.allocate(RecordBatchBuilder.RECORD_BYTES_MAX);
    private final UnsafeBuffer baseView = new UnsafeBuffer(baseBytes);

    private long loadedPosition = NO_BASE;
    private int loadedChecksum;
    private long loadedOffset;
    private long basePosition;
    private int baseChecksum;

    /**
     * Selects a delta, whose bytes must stay unchanged until {@link #expand}.
     *
     * @return false if no well-formed delta begins at the index and ends by the limit
     */
    public boolean select(DirectBuffer buffer, int index, int limit, long position) {
        if (!delta.parse(buffer, index, limit - BASE_CHECKSUM_BYTES)) {
            return false;
        }
        basePosition = position - delta.positionDelta();
        baseChecksum = buffer.getInt(delta.endIndex(), BIG_ENDIAN);
        return basePosition >= 0 && delta.positionDelta() >= MessageRecordLayout.RECORD_BYTES_MIN;
    }

    public long basePosition() {
        return basePosition;
    }

    /** Returns a size that includes the whole base, and ends before the delta. */
    public int baseBytesMax() {
        return (int) Math.min(delta.positionDelta(), RecordBatchBuilder.RECORD_BYTES_MAX);
    }

    /** Returns whether the delta's base is loaded and intact. */
    public boolean hasBase() {
        return loadedPosition == basePosition && loadedChecksum == baseChecksum;
    }

    /**
     * Loads the delta's base from a buffer that has {@link #baseBytesMax} bytes at the index.
     *
     * @return whether a well-formed record of that position is there; {@link #hasBase} tells whether it is intact
     */
    public boolean loadBase(DirectBuffer buffer, int index) {
        int length = buffer.getInt(index + MessageRecordLayout.TOTAL_SIZE, BIG_ENDIAN);
        if (length < 0
                || length > baseBytesMax()
                || buffer.getLong(index + MessageRecordLayout.PHYSICAL_OFFSET, BIG_ENDIAN) != basePosition
                || !base.load(buffer, index, length)) {
            return false;
        }
        loadedPosition = basePosition;
        loadedChecksum = base.checksum();
        loadedOffset = buffer.getLong(index + MessageRecordLayout.QUEUE_OFFSET, BIG_ENDIAN);
        return true;
    }

    /** Reads from a position of the log, and returns the number of bytes read. */
    public interface SegmentBytes {
        int read(ByteBuffer dst, long position) throws IOException;
    }

    /** Like {@link #loadBase(DirectBuffer, int)}, from the delta's segment. */
    public boolean loadBase(SegmentBytes segment, long segmentBegin) throws IOException {
        int bytes = baseBytesMax();
        return basePosition >= segmentBegin
                && segment.read(baseBytes.clear().limit(bytes), basePosition) == bytes
                && loadBase(baseView, 0);
    }

    /** Returns whether the delta's base is loaded, and the delta has this queue offset. */
    public boolean hasOffset(long offset) {
        return hasBase() && loadedOffset + delta.offsetDelta() == offset;
    }

    public DeltaRecord delta() {
        return delta;
    }

    /** Returns what {@link #expand} would. */
    public int fullLength() {
        return base.fullLength(delta);
    }

    /** Writes the full record to the start of {@link #expanded} and returns its length; -1 if the base does not fit. */
    public int expand() {
        return base.expand(delta);
    }

    public DirectBuffer expanded() {
        return base.expanded();
    }
}

package io.ternmq.log;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.ternmq.log.append.CommandLimits;
import io.ternmq.log.entry.DeltaExpander;
import io.ternmq.log.entry.RecordBatchBuilder;
import io.ternmq.log.segment.Segment;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.RecordBatchLayout;
import java.io.IOException;
import org.agrona.DirectBuffer;

/**
 * What seems to begin at an untrusted log position. The check is cheap, rejects most invalid positions, and does not
 * verify the record. Unless it finds nothing, it leaves the record at the start of {@link ReadScratch#view}.
 */
enum Probe {
    NOTHING,
    /** A full record, of which only the fields up to its position were read. */
    RECORD,
    /** A delta, which was expanded. */
    DELTA,
    /** A delta whose base is corrupt, or other bytes that happen to point to a record. */
    DOUBTFUL_DELTA;

    private static final int RECORD_BYTES = MessageRecordLayout.PHYSICAL_OFFSET + Long.BYTES;

    /** @param limit the end of the segment or of the readable range, whichever is lower */
    static Probe at(Segment segment, long position, long limit, ReadScratch scratch) throws IOException {
        // Even the shortest delta leaves this many bytes, because the table of its entry follows.
        if (limit - position < RECORD_BYTES || !read(segment, position, RECORD_BYTES, scratch)) {
            return NOTHING;
        }
        DirectBuffer record = scratch.view();
        if (RecordBatchLayout.isDelta(record, 0)) {
            return delta(segment, position, limit, scratch);
        }
        int length = record.getInt(MessageRecordLayout.TOTAL_SIZE, BIG_ENDIAN);
        int magic = record.getInt(MessageRecordLayout.MAGIC, BIG_ENDIAN);
        boolean isPlausible = length >= MessageRecordLayout.RECORD_BYTES_MIN
                && length <= Math.min(CommandLimits.LARGEST.recordBytesMax(), limit - position)
                && MessageRecordLayout.isSingleMessage(magic)
                && record.getLong(MessageRecordLayout.PHYSICAL_OFFSET, BIG_ENDIAN) == position;
        return isPlausible ? RECORD : NOTHING;
    }

    private static Probe delta(Segment segment, long position, long limit, ReadScratch scratch) throws IOException {
        int bytes = (int) Math.min(RecordBatchBuilder.RECORD_BYTES_MAX, limit - position);
        DeltaExpander deltas = scratch.deltas();
        boolean isFound = read(segment, position, bytes, scratch)
                && deltas.select(scratch.view(), 0, bytes, position)
                && (deltas.hasBase()
                        || deltas.loadBase(
                                (dst, at) -> segment.file().read(dst, at - segment.begin()), segment.begin()));
        int length = isFound ? deltas.expand() : -1;
        if (length < 0) {
            return NOTHING;
        }
        scratch.view().putBytes(0, deltas.expanded(), 0, length);
        return deltas.hasBase() ? DELTA : DOUBTFUL_DELTA;
    }

    private static boolean read(Segment segment, long position, int bytes, ReadScratch scratch) throws IOException {
        return segment.file().read(scratch.cleared(bytes), position - segment.begin()) == bytes;
    }
}

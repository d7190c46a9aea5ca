package io.ternmq.log;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.ternmq.log.entry.EntryLayout;
import io.ternmq.log.entry.EntryView;
import io.ternmq.log.entry.RecordKind;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.segment.SegmentFiles;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import java.io.IOException;
import java.util.function.LongSupplier;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Finds the entry that contains a log position. The entry is needed because its table holds the checksum of each
 * record. No index maps positions to entries, so this class searches backwards from the position for the entry's
 * header, reading a few KiB at first. The search takes about 0.1 ms for a typical entry. Thread-safe if each thread
 * uses its own {@link ReadScratch}.
 */
final class EntryLocator {
    private static final int STEP_BYTES_MIN = 4 * 1024;
    private static final int STEP_BYTES_MAX = 128 * 1024;
    /** Length of the prefix that identifies an entry header. */
    private static final int SIGNATURE_BYTES = EntryLayout.POSITION + Long.BYTES;

    enum Found {
        /** A valid message. {@link ReadScratch#entry} is positioned at the message's row in the entry's table. */
        MESSAGE,
        /** A message that fails its checksum, or whose base does. */
        DAMAGED_MESSAGE,
        /** No valid entry contains the position. */
        NO_ENTRY,
        /** An entry contains the position, but no message starts there. */
        NO_MESSAGE
    }

    private final SegmentFiles files;
    private final LongSupplier logId;

    EntryLocator(SegmentFiles files, LongSupplier logId) {
        this.files = files;
        this.logId = logId;
    }

    /**
     * Looks up the record at a position.
     *
     * @param limit the end of the segment or of the readable range, whichever is lower
     */
    Found find(Segment segment, long position, long limit, ReadScratch scratch) throws IOException {
        long lowest = Math.max(segment.begin(), position - EntryLayout.TOTAL_BYTES_MAX);
        long before = position - EntryLayout.HEADER_BYTES + 1;
        int stepBytes = STEP_BYTES_MIN;
        while (before > lowest) {
            long from = Math.max(lowest, before - stepBytes);
            if (scratch.isForEventLoop()) {
                from = Math.min(files.cache().cachedFrom(from, before), before - 1);
            }
            long header = lastHeader(segment, from, before, scratch);
            if (header >= 0 && load(segment, header, limit, scratch)) {
                return position < scratch.entry().next().position() ? row(position, scratch.entry()) : Found.NO_ENTRY;
            }
            before = header >= 0 ? header : from;
            stepBytes = Math.min(STEP_BYTES_MAX, 4 * stepBytes);
        }
        return Found.NO_ENTRY;
    }

    /** Returns the last candidate header position before {@code before}, or -1. */
    private long lastHeader(Segment segment, long from, long before, ReadScratch scratch) throws IOException {
        int bytes = (int) (before - from) + SIGNATURE_BYTES - 1;
        if (read(segment, from, bytes, scratch) < bytes) {
            return -1;
        }
        UnsafeBuffer view = scratch.view();
        int i = bytes - SIGNATURE_BYTES;
        while (i >= 0) {
            int step = stepBack(view.getByte(i));
            if (step == Integer.BYTES
                    && view.getInt(i, BIG_ENDIAN) == EntryLayout.MAGIC_VALUE
                    && view.getLong(i + EntryLayout.POSITION, BIG_ENDIAN) == from + i
                    && view.getLong(i + EntryLayout.LOG_ID, BIG_ENDIAN) == logId.getAsLong()) {
                return from + i;
            }
            i -= step;
        }
        return -1;
    }

    /**
     * Returns how many bytes the backward search for the magic number may skip after seeing this byte. This works only
     * because the four bytes of the magic number are all different.
     */
    private static int stepBack(byte at) {
        return switch (at) {
            case (byte) (EntryLayout.MAGIC_VALUE >>> 16) -> 1;
            case (byte) (EntryLayout.MAGIC_VALUE >>> 8) -> 2;
            case (byte) EntryLayout.MAGIC_VALUE -> 3;
            default -> Integer.BYTES;
        };
    }

    /** Loads the whole entry into {@link ReadScratch#entry} and returns whether its header and table are valid. */
    boolean load(Segment segment, long header, long limit, ReadScratch scratch) throws IOException {
        EntryView entry = scratch.entry();
        entry.wrap(scratch.cleared(EntryLayout.HEADER_BYTES), 0);
        boolean possible = read(segment, header, EntryLayout.HEADER_BYTES, scratch) == EntryLayout.HEADER_BYTES
                && entry.headerProblem(header, logId.getAsLong()) == null
                && entry.totalBytes() <= limit - header;
        if (!possible) {
            return false;
        }
        int bytes = entry.totalBytes();
        boolean whole = read(segment, header, bytes, scratch) == bytes;
        entry.wrap(scratch.bytes(), 0);
        return whole && entry.problem() == null;
    }

    private int read(Segment segment, long position, int bytes, ReadScratch scratch) throws IOException {
        return files.read(segment, scratch.cleared(bytes), position, scratch.isForEventLoop());
    }

    private static Found row(long position, EntryView entry) {
        entry.beginRows();
        while (entry.nextRow() && entry.recordPosition() <= position) {
            if (position < entry.recordPosition() + entry.row().messageCount() && RecordKind.isMessage(entry.kind())) {
                MessageRecord message = entry.isRecordValid() ? entry.message() : null;
                boolean valid = message != null && message.length() >= MessageRecordLayout.RECORD_BYTES_MIN;
                return valid ? Found.MESSAGE : Found.DAMAGED_MESSAGE;
            }
        }
        return Found.NO_MESSAGE;
    }
}

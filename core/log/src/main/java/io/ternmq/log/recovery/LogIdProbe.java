package io.ternmq.log.recovery;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.ternmq.log.entry.EntryLayout;
import io.ternmq.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads the log id from the first entry of a segment, for a log whose other files are missing. */
final class LogIdProbe {
    private LogIdProbe() {}

    static long of(FoundSegments segments, long fallback) {
        ByteBuffer header = ByteBuffer.allocate(EntryLayout.HEADER_BYTES).order(BIG_ENDIAN);
        for (Segment segment : segments.all()) {
            if (readHeader(segment, header.clear())
                    && header.getInt(EntryLayout.MAGIC) == EntryLayout.MAGIC_VALUE
                    && header.getLong(EntryLayout.POSITION) == segment.begin()) {
                return header.getLong(EntryLayout.LOG_ID);
            }
        }
        return fallback;
    }

    private static boolean readHeader(Segment segment, ByteBuffer header) {
        try {
            return segment.file().read(header, 0) == EntryLayout.HEADER_BYTES;
        } catch (IOException e) {
            return false; // try the next segment
        }
    }
}

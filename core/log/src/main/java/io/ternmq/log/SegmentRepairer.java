package io.ternmq.log;

import io.ternmq.log.entry.EntryView;
import io.ternmq.log.fault.CorruptionTracker;
import io.ternmq.log.segment.LogFlusher;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Repairs corrupt ranges of the log with bytes from a replica. Thread-safe; one repair runs at a time. */
final class SegmentRepairer {
    private final SegmentFiles files;
    private final EntryLocator entryLocator;
    private final LogFlusher flusher;
    private final CorruptionTracker corruptionTracker;

    SegmentRepairer(
            SegmentFiles files, EntryLocator entryLocator, LogFlusher flusher, CorruptionTracker corruptionTracker) {
        this.files = files;
        this.entryLocator = entryLocator;
        this.flusher = flusher;
        this.corruptionTracker = corruptionTracker;
    }

    /**
     * Returns true if the range is now repaired, or if retention has already deleted it. If the repair fails, the old
     * bytes are restored.
     */
    synchronized boolean repair(long position, ByteBuffer bytes) throws IOException {
        Segment segment = files.acquire(position);
        if (segment == null) {
            return true;
        }
        try (ReadScratch scratch = new ReadScratch()) {
            if (position + bytes.remaining() > Math.min(segment.end(), flusher.flushedPosition())) {
                return false; // the range may still be being written
            }
            long at = position - segment.begin();
            ByteBuffer before = ByteBuffer.allocate(bytes.remaining());
            boolean wasRead = read(segment, before, at);
            segment.file().write(bytes.duplicate(), at);
            if (!isValid(segment, position, position + bytes.remaining(), scratch)) {
                if (wasRead) {
                    segment.file().write(before.flip(), at);
                }
                return false;
            }
            segment.file().fsync();
            corruptionTracker.markRepaired(position);
            return true;
        } finally {
            segment.release();
        }
    }

    private static boolean read(Segment segment, ByteBuffer into, long at) {
        try {
            return segment.file().read(into, at) == into.capacity();
        } catch (IOException unreadable) {
            return false; // a read error is expected here, since this is the range that needs repair
        }
    }

    /**
     * Returns whether the entry that contains the position is valid, and its records within the range. Other records of
     * the entry may still await their own repair.
     */
    private boolean isValid(Segment segment, long position, long end, ReadScratch scratch) throws IOException {
        boolean found = entryLocator.load(segment, position, segment.end(), scratch)
                || entryLocator.find(segment, position, segment.end(), scratch) != EntryLocator.Found.NO_ENTRY;
        if (!found) {
            return false;
        }
        EntryView entry = scratch.entry();
        entry.beginRows();
        while (entry.nextRow() && entry.recordPosition() < end) {
            if (entry.recordPosition() >= position && !entry.isRecordValid()) {
                return false;
            }
        }
        return true;
    }
}

package io.ternmq.log;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Repairs corrupt ranges of the log with bytes from a replica. Thread-safe; one repair runs at a time. */
final class Mender {
    private final SegmentFiles files;
    private final EntryAround entryAround;
    private final LogForce force;
    private final Damage damage;

    Mender(SegmentFiles files, EntryAround entryAround, LogForce force, Damage damage) {
        this.files = files;
        this.entryAround = entryAround;
        this.force = force;
        this.damage = damage;
    }

    /** Returns true if the range is repaired or already deleted by retention. Otherwise the old bytes are restored. */
    synchronized boolean mend(long position, ByteBuffer bytes) throws IOException {
        Segment segment = files.hold(position);
        if (segment == null) {
            return true;
        }
        try (ReadScratch scratch = new ReadScratch()) {
            if (position + bytes.remaining() > Math.min(segment.end(), force.forcedPosition())) {
                return false; // the range may still be being written
            }
            long at = position - segment.begin();
            ByteBuffer before = ByteBuffer.allocate(bytes.remaining());
            boolean wasRead = read(segment, before, at);
            segment.file().write(bytes.duplicate(), at);
            if (!isWhole(segment, position, scratch)) {
                if (wasRead) {
                    segment.file().write(before.flip(), at);
                }
                return false;
            }
            segment.file().force();
            damage.mended(position);
            return true;
        } finally {
            segment.release();
        }
    }

    private static boolean read(Segment segment, ByteBuffer into, long at) {
        try {
            return segment.file().read(into, at) == into.capacity();
        } catch (IOException unreadable) {
            return false; // expected: the range is being repaired
        }
    }

    /** Returns whether the entry at or around the position, and its records from there on, are valid. */
    private boolean isWhole(Segment segment, long position, ReadScratch scratch) throws IOException {
        boolean found = entryAround.load(segment, position, segment.end(), scratch)
                || entryAround.find(segment, position, segment.end(), scratch) != EntryAround.Found.NO_ENTRY;
        if (!found) {
            return false;
        }
        EntryView entry = scratch.entry();
        entry.beginRows();
        while (entry.nextRow()) {
            if (entry.recordPosition() >= position && !entry.recordIsGood()) {
                return false;
            }
        }
        return true;
    }
}

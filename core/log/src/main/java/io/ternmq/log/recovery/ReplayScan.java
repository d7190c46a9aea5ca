package io.ternmq.log.recovery;

import io.ternmq.log.entry.ChainLink;
import io.ternmq.log.entry.EntryView;
import io.ternmq.log.fault.CorruptionTracker;
import io.ternmq.log.segment.EntryScan;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.segment.UnreadablePages;
import java.io.IOException;

/**
 * Scans the entries from a checkpoint to the end of the log and distinguishes corruption from a torn tail. An entry is
 * bad if it is invalid or breaks the checksum chain. After the known durable position, the first bad entry ends the
 * log. Before that position, a bad entry is corruption, and replay continues with the next valid entry.
 */
final class ReplayScan {
    private final FoundSegments segments;
    private final EntryScan scan;
    private final Replay replay;
    private final RecoveryProgress progress;
    private final CorruptionTracker corruptionTracker;
    /** Data at or after this position may be torn. */
    private final long durablePosition;
    /**
     * False if the flushed position is missing. A bad entry can then be recognised as corruption, rather than a torn
     * tail, only if valid entries follow it.
     */
    private final boolean durableKnown;

    private ChainLink expected = ChainLink.FIRST;
    private boolean tailLost;

    ReplayScan(
            FoundSegments segments,
            EntryScan scan,
            Replay replay,
            RecoveryProgress progress,
            CorruptionTracker corruptionTracker,
            long durablePosition,
            boolean durableKnown) {
        this.segments = segments;
        this.scan = scan;
        this.replay = replay;
        this.progress = progress;
        this.corruptionTracker = corruptionTracker;
        this.durablePosition = durableKnown ? durablePosition : Long.MAX_VALUE;
        this.durableKnown = durableKnown;
    }

    /**
     * Returns whether fsynced bytes at the end of the log are missing or unreadable. The next entry is then written
     * after the lost range.
     */
    boolean tailLost() {
        return tailLost;
    }

    /** Replays to the end of the log and returns the chain values for the next entry. */
    ChainLink run(ChainLink from) throws IOException {
        expected = from;
        boolean more = true;
        while (more) {
            more = step();
            progress.at(expected.position());
        }
        return expected;
    }

    private boolean step() throws IOException {
        long position = expected.position();
        boolean durable = position < durablePosition;
        Segment segment = segments.at(position);
        boolean readable = segment != null && readAt(segment, position);
        if (readable && scan.entry().continues(expected) && (durable || areRecordsValid())) {
            applyEntry();
            return true;
        }
        if (!durable) {
            reportUnreadable(position);
        }
        return durable && skipCorruption(position, readable);
    }

    /** A torn tail is normal, but an I/O error while reading it is reported. */
    private void reportUnreadable(long position) {
        UnreadablePages unread = scan.unread();
        if (unread.overlaps(position, Long.MAX_VALUE)) {
            long end = unread.end();
            corruptionTracker.report(
                    position, end - position, unread.reason(position, end, "") + "; treated as a torn tail");
        }
    }

    private boolean readAt(Segment segment, long position) throws IOException {
        scan.select(segment);
        return scan.read(position);
    }

    private boolean areRecordsValid() {
        EntryView entry = scan.entry();
        entry.beginRows();
        while (entry.nextRow()) {
            if (!entry.isRecordValid()) {
                return false;
            }
        }
        return true;
    }

    private void applyEntry() {
        replay.entry(scan, corruptionTracker);
        expected = scan.entry().next();
    }

    /** Continues with the next valid entry; returns false if there is none. */
    private boolean skipCorruption(long position, boolean readable) throws IOException {
        String reason = readable ? "the entry does not continue the one before it" : scan.problem();
        long next = segments.resync(scan, position);
        while (next != EntryScan.NOT_FOUND && scan.entry().entryIndex() < expected.entryIndex()) {
            next = segments.resync(scan, next + 1);
        }
        if (next == EntryScan.NOT_FOUND) {
            return loseTail(position);
        }
        corruptionTracker.report(position, next - position, reason);
        replay.onCorruptEntry(position, next);
        if (next >= durablePosition && !areRecordsValid()) {
            expected = new ChainLink(next, expected.entryIndex(), expected.previousChecksum(), expected.timeMs());
            return false;
        }
        applyEntry();
        return true;
    }

    private boolean loseTail(long position) {
        if (durableKnown) {
            tailLost = true;
            String reason = "the log ends before its durable position";
            corruptionTracker.report(
                    position, durablePosition - position, scan.unread().reason(position, durablePosition, reason));
            replay.onCorruptEntry(position, durablePosition);
            expected = new ChainLink(
                    durablePosition, expected.entryIndex(), expected.previousChecksum(), expected.timeMs());
        }
        return false;
    }
}

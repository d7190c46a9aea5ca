package io.ternmq.log;

import java.io.IOException;

/**
 * Scans the entries from a checkpoint to the end of the log and distinguishes corruption from a torn tail. After the
 * known durable position, the first entry that is invalid or breaks the chain ends the log. Before that position it is
 * corruption, and replay continues with the next valid entry.
 */
final class ReplayScan {
    private final FoundSegments segments;
    private final EntryScan scan;
    private final Replay replay;
    private final OpeningProgress progress;
    private final Damage damage;
    /** Data at or after this position may be torn. */
    private final long durablePosition;
    /**
     * False if the flushed position is missing; then only later valid entries distinguish corruption from a torn tail.
     */
    private final boolean durableKnown;

    private ChainLink expected = ChainLink.FIRST;
    private boolean tailLost;

    ReplayScan(
            FoundSegments segments,
            EntryScan scan,
            Replay replay,
            OpeningProgress progress,
            Damage damage,
            long durablePosition,
            boolean durableKnown) {
        this.segments = segments;
        this.scan = scan;
        this.replay = replay;
        this.progress = progress;
        this.damage = damage;
        this.durablePosition = durableKnown ? durablePosition : Long.MAX_VALUE;
        this.durableKnown = durableKnown;
    }

    /**
     * Returns whether fsynced bytes at the end of the log are missing or unreadable. The next entry is then written
     * after them.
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
        if (readable && scan.entry().continues(expected) && (durable || recordsAreGood())) {
            take();
            return true;
        }
        if (!durable) {
            tellUnread(position);
        }
        return durable && stepOverDamage(position, readable);
    }

    /** A torn tail is normal, but an I/O error while reading it is reported. */
    private void tellUnread(long position) {
        UnreadPages unread = scan.unread();
        if (unread.hits(position, Long.MAX_VALUE)) {
            long end = unread.end();
            damage.report(position, end - position, unread.reason(position, end, "") + "; treated as a torn tail");
        }
    }

    private boolean readAt(Segment segment, long position) throws IOException {
        scan.in(segment);
        return scan.read(position);
    }

    private boolean recordsAreGood() {
        EntryView entry = scan.entry();
        entry.beginRows();
        while (entry.nextRow()) {
            if (!entry.recordIsGood()) {
                return false;
            }
        }
        return true;
    }

    private void take() {
        replay.entry(scan, damage);
        expected = scan.entry().next();
    }

    /** Continues with the next valid entry; returns false if there is none. */
    private boolean stepOverDamage(long position, boolean readable) throws IOException {
        String reason = readable ? "the entry does not continue the one before it" : scan.problem();
        long next = segments.resync(scan, position);
        while (next != EntryScan.NOT_FOUND && scan.entry().entryIndex() < expected.entryIndex()) {
            next = segments.resync(scan, next + 1);
        }
        if (next == EntryScan.NOT_FOUND) {
            return loseTail(position);
        }
        damage.report(position, next - position, reason);
        replay.entryDamaged(position, next);
        if (next >= durablePosition && !recordsAreGood()) {
            expected = new ChainLink(next, expected.entryIndex(), expected.previousChecksum(), expected.timeMs());
            return false;
        }
        take();
        return true;
    }

    private boolean loseTail(long position) {
        if (durableKnown) {
            tailLost = true;
            String reason = "the log ends before its durable position";
            damage.report(
                    position, durablePosition - position, scan.unread().reason(position, durablePosition, reason));
            replay.entryDamaged(position, durablePosition);
            expected = new ChainLink(
                    durablePosition, expected.entryIndex(), expected.previousChecksum(), expected.timeMs());
        }
        return false;
    }
}

package io.ternmq.log.recovery;

import io.ternmq.log.checkpoint.CheckpointSummary;
import io.ternmq.log.checkpoint.Checkpoints;
import io.ternmq.log.entry.BatchRow;
import io.ternmq.log.entry.ChainLink;
import io.ternmq.log.entry.ControlRecordLayout;
import io.ternmq.log.entry.EntryView;
import io.ternmq.log.entry.RecordKind;
import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.segment.EntryScan;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.segment.UnreadablePages;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.protocol.batch.BatchExpander;
import io.ternmq.protocol.batch.DecompressedBatch;
import io.ternmq.protocol.message.MessageRecord;
import java.io.IOException;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Read-only iteration over a log's entries and records as stored on disk, including corrupt ones. Takes no lock, so
 * the log may be in use, in which case the newest entries may be missing. Not thread-safe.
 */
public final class LogDump implements AutoCloseable {
    /** Receives entries, records and corrupt ranges in log order. */
    public interface Visitor {
        /** @return false to stop */
        boolean entry(Entry entry);

        /**
         * Receives a message record of the current entry.
         *
         * @param buffer holds the full record, or a delta or batch that cannot be expanded; valid only during the call
         * @return false to stop
         */
        boolean message(Row record, DirectBuffer buffer, int index, int length);

        /**
         * Receives a control record of the current entry.
         *
         * @param buffer holds its payload; valid only during the call
         * @return false to stop
         */
        boolean control(Row record, DirectBuffer buffer, int index, int length);

        /**
         * Receives a range that is not a valid entry. Trailing zeros of a segment are not reported.
         *
         * @return false to stop
         */
        boolean corrupt(long position, long bytes, String reason);
    }

    /**
     * An entry's header.
     *
     * @param chained whether it continues the preceding entry
     */
    public record Entry(
            long position, int bytes, long entryIndex, long term, long timeMs, int recordCount, boolean chained) {}

    /**
     * A record's row in the entry's table. Only the first destination (queue and offset) is given; records currently
     * have at most one.
     *
     * @param kind 0 for a message, 129 for a message relocated by compaction
     * @param queueNo the destination queue; -1 for a control record
     * @param queueOffset the offset in that queue; -1 for a control record
     * @param valid whether the record's checksum matches, and that of its batch's shared fields
     * @param count the number of offsets, which exceeds 1 only for a corrupt stored batch
     */
    public record Row(
            long position,
            int kind,
            int queueNo,
            long queueOffset,
            int tagHash,
            int keyCount,
            boolean valid,
            int count) {}

    /**
     * How many times a position is read before it counts as corrupt. A running server may still be writing at that
     * position.
     */
    private static final int READ_ATTEMPTS = 20;

    private final FoundSegments segments;
    private final EntryScan scan;
    private PositionRanges freed = PositionRanges.EMPTY;

    private LogDump(FoundSegments segments, EntryScan scan) {
        this.segments = segments;
        this.scan = scan;
    }

    /** @param directory the shard's directory */
    public static LogDump open(LogDirectory directory) throws IOException {
        FoundSegments segments = FoundSegments.open(directory.child(Segment.DIRECTORY), OpenMode.READ);
        UnreadablePages unread = new UnreadablePages(UnreadablePages.COUNT_MAX);
        return new LogDump(segments, new EntryScan(LogIdProbe.of(segments, 0), unread));
    }

    /** Returns the newest valid checkpoint of a shard's directory, or null. Changes no file. */
    public static @Nullable CheckpointSummary newestCheckpoint(LogDirectory directory) throws IOException {
        return new Checkpoints(directory).findNewest();
    }

    /** Names ranges whose missing files are no corruption. */
    public void addFreed(PositionRanges ranges) {
        freed = freed.with(ranges);
    }

    /** Like {@link #open(LogDirectory)}, for a log whose id is known. */
    public static LogDump open(LogDirectory directory, long logId) throws IOException {
        FoundSegments segments = FoundSegments.open(directory.child(Segment.DIRECTORY), OpenMode.READ);
        return new LogDump(segments, new EntryScan(logId, new UnreadablePages(UnreadablePages.COUNT_MAX)));
    }

    /** Visits the log, starting with the first entry at or after the position. */
    public void visit(long fromPosition, Visitor visitor) throws IOException {
        ChainLink expected = ChainLink.FIRST;
        boolean first = true;
        boolean more = true;
        long reached = segments.begin();
        for (Segment segment : segments.all()) {
            long position = Math.max(fromPosition, segment.begin());
            if (more && position > Math.max(fromPosition, reached)) {
                boolean isFreed = freed.covers(reached, position);
                more = isFreed || visitor.corrupt(reached, position - reached, FoundSegments.MISSING);
                first |= isFreed;
            }
            reached = segment.end();
            scan.select(segment);
            while (more && position < segment.end()) {
                long next = position;
                if (!scan.read(position)) {
                    next = nextValidEntry(position, segment, visitor, first);
                    more = next >= 0;
                    next = Math.abs(next);
                }
                if (more && next < segment.end()) {
                    more = visit(scan.entry(), first || scan.entry().continues(expected), visitor);
                    expected = scan.entry().next();
                    next = expected.position();
                    first = false;
                }
                position = next;
            }
        }
    }

    /** Returns the start of the next valid entry, or the segment's end; negated if the visitor asked to stop. */
    private long nextValidEntry(long position, Segment segment, Visitor visitor, boolean first) throws IOException {
        String reason = scan.problem();
        long found = scan.resync(position);
        long next = found == EntryScan.NOT_FOUND ? segment.end() : found;
        boolean zerosOnly = found == EntryScan.NOT_FOUND && scan.lastNonZeroEnd(position) == position;
        boolean startsWithin = first && found != EntryScan.NOT_FOUND;
        if (zerosOnly || startsWithin) {
            return next;
        }
        if (wasBeingWritten(position)) {
            return position;
        }
        boolean more = visitor.corrupt(position, next - position, reason);
        return more && (found == EntryScan.NOT_FOUND || scan.read(found)) ? next : -next;
    }

    /**
     * Rereads a position that may have looked corrupt only because it was being written. On success, the entry at that
     * position becomes the scan's current entry.
     */
    private boolean wasBeingWritten(long position) throws IOException {
        for (int i = 0; i < READ_ATTEMPTS; i++) {
            if (scan.reread(position)) {
                return true;
            }
        }
        return false;
    }

    private static boolean visit(EntryView entry, boolean chained, Visitor visitor) {
        boolean more = visitor.entry(new Entry(
                entry.position(),
                entry.totalBytes(),
                entry.entryIndex(),
                entry.term(),
                entry.timeMs(),
                entry.recordCount(),
                chained));
        entry.beginRows();
        while (more && entry.nextRow()) {
            BatchRow batch = entry.row().batch();
            more = (batch == null || !entry.isRecordValid())
                    ? visitRow(entry, visitor)
                    : visitBatch(entry, batch, visitor);
        }
        return more;
    }

    private static boolean visitBatch(EntryView entry, BatchRow batch, Visitor visitor) {
        var messages = new DecompressedBatch(Objects.requireNonNull(entry.message()));
        var expander = new BatchExpander();
        boolean more = true;
        for (int i = 0; more && i < batch.count(); i++) {
            var row = new Row(
                    entry.recordPosition() + i,
                    entry.kind(),
                    entry.row().queueNo(0),
                    entry.row().queueOffset(0) + i,
                    batch.tagHash(i),
                    0,
                    true,
                    1);
            MessageRecord message = expander.expand(messages, i);
            more = visitor.message(row, message.buffer(), message.recordIndex(), message.length());
        }
        return more;
    }

    private static boolean visitRow(EntryView entry, Visitor visitor) {
        boolean routed = entry.row().destinationCount() > 0;
        boolean isMessage = RecordKind.isMessage(entry.kind());
        MessageRecord message = isMessage ? entry.message() : null;
        Row record = new Row(
                entry.recordPosition(),
                entry.kind(),
                routed ? entry.row().queueNo(0) : -1,
                routed ? entry.row().queueOffset(0) : -1,
                routed ? entry.row().tagHash(0) : 0,
                entry.row().keyCount(),
                entry.isRecordValid() && (message != null || !isMessage),
                entry.row().messageCount());
        if (message != null) {
            return visitor.message(record, message.buffer(), message.recordIndex(), message.length());
        }
        if (isMessage) {
            return visitor.message(record, entry.buffer(), entry.recordIndex(), entry.recordBytes());
        }
        int payload = Math.min(ControlRecordLayout.PAYLOAD, entry.recordBytes());
        return visitor.control(record, entry.buffer(), entry.recordIndex() + payload, entry.recordBytes() - payload);
    }

    @Override
    public void close() throws IOException {
        scan.close();
        segments.close();
    }
}

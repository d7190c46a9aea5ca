package io.ternmq.log;

import io.ternmq.log.append.EntryBuilder;
import io.ternmq.log.append.Indexes;
import io.ternmq.log.entry.ChainLink;
import io.ternmq.log.entry.ControlRecordLayout;
import io.ternmq.log.entry.EntryLayout;
import io.ternmq.log.entry.EntryView;
import io.ternmq.log.entry.RecordKind;
import io.ternmq.log.fault.DivergentEntryException;
import io.ternmq.log.recovery.Replay;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Applies entries sealed by the leader: verifies them as recovery does, then makes the same changes as the leader in
 * the same order. Writer thread only.
 */
final class ReplicatedEntryApplier {
    private final EntryBuilder entries;
    private final SegmentFiles files;
    private final EntryLocator locator;
    private final Indexes indexes;
    private final LogState state;
    private final long logId;
    private final EntryView view = new EntryView();

    ReplicatedEntryApplier(
            EntryBuilder entries,
            SegmentFiles files,
            EntryLocator locator,
            Indexes indexes,
            LogState state,
            long logId) {
        this.files = files;
        this.locator = locator;
        this.entries = entries;
        this.indexes = indexes;
        this.state = state;
        this.logId = logId;
    }

    /** Consumes all whole entries in the buffer and advances its position past them. */
    void append(ByteBuffer bytes) {
        skipExisting(bytes);
        int end = check(bytes);
        while (bytes.position() < end) {
            view.wrap(bytes, bytes.position());
            entries.appendSealed(view);
            apply();
            bytes.position(bytes.position() + view.totalBytes());
        }
    }

    /** Skips the entries that this log already has, such as those that are redelivered after a restart. */
    private void skipExisting(ByteBuffer bytes) {
        ChainLink end = entries.nextLink();
        if (!beginsWithEntryBefore(bytes, end)) {
            return;
        }
        try (ReadScratch scratch = new ReadScratch()) {
            do {
                requireValid(view.headerProblem(view.position(), logId), view.position());
                requireValid(view.problem(), view.position());
                if (!isStored(end, scratch)) {
                    throw new DivergentEntryException("entry at " + view.position()
                            + ": differs from the local entry at that position (expected: the same on all nodes)");
                }
                bytes.position(bytes.position() + view.totalBytes());
            } while (beginsWithEntryBefore(bytes, end));
        }
    }

    private boolean beginsWithEntryBefore(ByteBuffer bytes, ChainLink end) {
        if (bytes.remaining() < EntryLayout.HEADER_BYTES) {
            return false;
        }
        view.wrap(bytes, bytes.position());
        return view.position() < end.position() && bytes.remaining() >= view.totalBytes();
    }

    /** Compares checksums. An entry's checksum covers its records and all earlier entries. */
    private boolean isStored(ChainLink end, ReadScratch scratch) {
        ChainLink next = view.next();
        if (next.position() >= end.position()) {
            return next.position() == end.position() && view.checksum() == end.previousChecksum();
        }
        if (loadLocal(view.position(), scratch)) {
            return scratch.entry().checksum() == view.checksum();
        }
        // The local entry is deleted or corrupt, so only the entries after it can be compared. An entry of another
        // history still shows by its time, because it was written after this log's last entry.
        return view.entryIndex() < end.entryIndex() && view.timeMs() <= end.timeMs();
    }

    private boolean loadLocal(long position, ReadScratch scratch) {
        Segment segment = files.acquire(position);
        if (segment == null) {
            return false;
        }
        try {
            return locator.load(segment, position, segment.end(), scratch);
        } catch (IOException unreadable) {
            return false;
        } finally {
            segment.release();
        }
    }

    private static void requireValid(@Nullable String problem, long position) {
        if (problem != null) {
            throw new DivergentEntryException("entry at " + position + ": " + problem);
        }
    }

    /** Verifies the entries and returns the buffer index after the last whole one. */
    private int check(ByteBuffer bytes) {
        ChainLink expected = entries.nextLink();
        int at = bytes.position();
        while (isComplete(bytes, at, expected.position())) {
            String problem = problem(expected);
            if (problem != null) {
                throw new DivergentEntryException("entry at " + expected.position() + ": " + problem
                        + " (expected: entry " + expected.entryIndex() + " of log " + Long.toHexString(logId) + ")");
            }
            expected = view.next();
            at += view.totalBytes();
        }
        return at;
    }

    private boolean isComplete(ByteBuffer bytes, int at, long position) {
        if (bytes.limit() - at < EntryLayout.HEADER_BYTES) {
            return false;
        }
        view.wrap(bytes, at);
        requireValid(view.headerProblem(position, logId), position);
        return bytes.limit() - at >= view.totalBytes();
    }

    private @Nullable String problem(ChainLink expected) {
        String problem = view.problem();
        if (problem != null) {
            return problem;
        }
        if (!view.continues(expected)) {
            return "entry index " + view.entryIndex() + " and does not continue this log";
        }
        view.beginRows();
        while (view.nextRow()) {
            if (!view.isRecordValid()) {
                return "the checksum of the record at " + view.recordPosition() + " does not match";
            }
        }
        return null;
    }

    private void apply() {
        view.beginRows();
        while (view.nextRow()) {
            if (RecordKind.isMessage(view.kind())) {
                indexes.add(view.row(), view.timeMs(), true);
                indexes.addTimestamp(view.row(), view.buffer(), view.recordIndex());
                Replay.notifyMessage(view, state);
            } else if (view.kind() == RecordKind.REMOVED) {
                indexes.queues().remove(view.removal(), view.recordPosition());
                indexes.removals().add(view.position());
            } else if (view.kind() == RecordKind.MARKER) {
                indexes.queues().appendMarker(view.marker(), view.recordPosition());
            } else if (view.kind() == RecordKind.MOVED_MARKER) {
                indexes.queues().moveMarker(view.movedMarker(), view.recordPosition());
            } else if (view.kind() <= RecordKind.OWNER_MAX) {
                int payload = view.recordIndex() + ControlRecordLayout.PAYLOAD;
                int payloadBytes = view.recordBytes() - ControlRecordLayout.PAYLOAD;
                state.apply(view.kind(), view.buffer(), payload, payloadBytes, view.recordPosition(), view.timeMs());
            }
        }
    }
}

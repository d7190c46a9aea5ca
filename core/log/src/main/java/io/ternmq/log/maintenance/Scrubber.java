package io.ternmq.log.maintenance;

import io.ternmq.log.entry.EntryView;
import io.ternmq.log.fault.CorruptionTracker;
import io.ternmq.log.segment.EntryScan;
import io.ternmq.log.segment.LogFlusher;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.segment.SegmentFiles;
import io.ternmq.log.segment.UnreadablePages;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Slowly rereads the fsynced part of the log to detect corruption while an intact copy still exists elsewhere. Pauses
 * for a day after each pass. Runs on the maintenance thread.
 */
public final class Scrubber implements Maintenance.Task, AutoCloseable {
    private static final long PASS_PAUSE_MS = 86_400_000;
    /** The scrubber waits until its rate limit allows it to read at least this many bytes. */
    private static final int BUDGET_BYTES_MIN = 256 * 1024;
    /** Maximum bytes read per round. */
    private static final int BUDGET_BYTES_MAX = 1024 * 1024;
    /**
     * Maximum number of unreadable pages tried per round, because each attempt may block for seconds and delay other
     * tasks.
     */
    private static final int UNREAD_PAGES_MAX = 4;

    private static final long UNREAD_PAUSE_MS = 10_000;

    private final SegmentFiles files;
    private final LogFlusher flusher;
    private final CorruptionTracker corruptionTracker;
    private final long bytesPerSecond;
    private final UnreadablePages unread = new UnreadablePages(UNREAD_PAGES_MAX);
    private @Nullable EntryScan scan;
    /** Set when read errors prevented finding the next entry, so the position is not an entry boundary. */
    private boolean needsResync;

    private long logId;
    private long position;
    private long lastMs;
    private long pausedUntilMs;

    public Scrubber(SegmentFiles files, LogFlusher flusher, CorruptionTracker corruptionTracker, long bytesPerSecond) {
        this.files = files;
        this.flusher = flusher;
        this.corruptionTracker = corruptionTracker;
        this.bytesPerSecond = bytesPerSecond;
    }

    public void resume(long newLogId, long from) {
        logId = newLogId;
        position = from;
    }

    /** Returns the position that the current pass has reached. */
    public long position() {
        return position;
    }

    @Override
    public boolean work(long nowMs) {
        if (bytesPerSecond == 0 || nowMs < pausedUntilMs) {
            return false;
        }
        long elapsedMs = Math.min(nowMs - lastMs, PASS_PAUSE_MS); // capped to avoid an overflow in the first round
        long budget = Math.min(BUDGET_BYTES_MAX, elapsedMs * bytesPerSecond / 1000);
        if (budget < BUDGET_BYTES_MIN) {
            return false;
        }
        lastMs = nowMs;
        long end = flusher.flushedPosition();
        position = Math.max(position, files.startPosition());
        if (position >= end) {
            position = 0;
            needsResync = false;
            pausedUntilMs = nowMs + PASS_PAUSE_MS;
            return false;
        }
        unread.clear();
        scrub(Math.min(end, position + budget), end);
        if (!unread.isEmpty()) {
            pausedUntilMs = nowMs + UNREAD_PAUSE_MS;
        }
        return false; // run only one round per wake-up
    }

    private void scrub(long until, long end) {
        EntryScan reader = scan == null ? new EntryScan(logId, unread) : scan;
        scan = reader;
        boolean more = true;
        while (more && position < until) {
            Segment segment = files.acquire(position);
            if (segment == null) {
                position = files.nextBegin(position);
                return;
            }
            try {
                more = scrub(reader, segment, until, Math.min(end, segment.end()));
            } finally {
                segment.release();
            }
        }
    }

    /** Returns false if read errors end this round. */
    private boolean scrub(EntryScan reader, Segment segment, long until, long end) {
        reader.select(segment);
        while (position < Math.min(until, end)) {
            try {
                step(reader, segment);
            } catch (IOException e) {
                skipUnreadable(segment, e);
                return false;
            }
        }
        return true;
    }

    private void step(EntryScan reader, Segment segment) throws IOException {
        if (!needsResync && reader.read(position)) {
            checkRecords(reader);
            position = reader.entry().next().position();
            return;
        }
        String reason = reader.problem();
        long next = reader.resync(position);
        long validAt = next == EntryScan.NOT_FOUND ? segment.end() : next;
        if (!needsResync) {
            corruptionTracker.report(position, validAt - position, reason);
        }
        needsResync = false;
        position = validAt;
    }

    /** Skips the range that could not be read. The next round continues after that range. */
    private void skipUnreadable(Segment segment, IOException cause) {
        long triedEnd = Math.min(segment.end(), Math.max(position + 1, unread.end()));
        if (!needsResync) {
            corruptionTracker.report(position, triedEnd - position, "cannot be read: " + cause.getMessage());
        }
        position = triedEnd;
        needsResync = triedEnd < segment.end();
    }

    private void checkRecords(EntryScan reader) {
        EntryView entry = reader.entry();
        entry.beginRows();
        while (entry.nextRow()) {
            if (!entry.isRecordValid()) {
                corruptionTracker.report(entry.recordPosition(), entry.recordBytes(), reader.recordProblem());
            }
        }
    }

    @Override
    public void close() {
        if (scan != null) {
            scan.close();
        }
    }
}

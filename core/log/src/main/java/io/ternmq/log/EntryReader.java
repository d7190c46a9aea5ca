package io.ternmq.log;

import io.ternmq.log.entry.EntryView;
import io.ternmq.log.fault.CorruptionTracker;
import io.ternmq.log.segment.EntryScan;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.segment.SegmentFiles;
import io.ternmq.log.segment.UnreadablePages;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Reads whole entries in the order of the log. Thread-safe; blocks on the disk. */
public final class EntryReader {
    private static final int STEP_BYTES = 4 << 20;

    /** Each attempt to read a bad page may block for seconds. */
    private static final int UNREADABLE_PAGES_MAX = 4;

    private final SegmentFiles files;
    private final LongSupplier logId;
    private final CorruptionTracker corruptionTracker;

    /**
     * @param position where the next step begins
     * @param isIntact false if the step has skipped a corrupt or unreadable part, which is reported
     */
    public record Step(long position, boolean isIntact) {}

    EntryReader(SegmentFiles files, LongSupplier logId, CorruptionTracker corruptionTracker) {
        this.files = files;
        this.logId = logId;
        this.corruptionTracker = corruptionTracker;
    }

    /**
     * Passes the next few entries that begin before {@code end} to a visitor, which must verify the records that it uses.
     *
     * @param position the start of a committed entry
     */
    public Step read(long position, long end, Consumer<EntryView> visitor) {
        Segment segment = files.acquire(position);
        if (segment == null) {
            return new Step(Math.max(position + 1, Math.min(end, files.nextBegin(position))), true);
        }
        long next = position;
        try (var scan = new EntryScan(logId.getAsLong(), new UnreadablePages(UNREADABLE_PAGES_MAX))) {
            scan.select(segment);
            while (next < Math.min(Math.min(end, segment.end()), position + STEP_BYTES)) {
                if (!scan.read(next)) {
                    String problem = scan.problem();
                    long found = scan.resync(next + 1);
                    return skip(next, found == EntryScan.NOT_FOUND ? segment.end() : found, problem);
                }
                next += scan.entry().totalBytes();
                visitor.accept(scan.entry());
            }
            return new Step(next, true);
        } catch (IOException e) {
            return new Step(segment.end(), false);
        } finally {
            segment.release();
        }
    }

    private Step skip(long position, long end, String problem) {
        corruptionTracker.report(position, end - position, problem);
        return new Step(end, false);
    }
}

package io.ternmq.log.segment;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.ternmq.log.entry.EntryLayout;
import io.ternmq.log.entry.EntryView;
import io.ternmq.log.entry.GrowingBuffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Scans segments sequentially with large reads and verifies entry headers and tables. Unreadable pages fail
 * verification like corrupt data. Not thread-safe.
 */
public final class EntryScan implements AutoCloseable {
    public static final long NOT_FOUND = -1;

    private static final int STEP_BYTES = 1024 * 1024;
    private static final int INITIAL_BYTES = 64 * 1024;

    private final EntryView entry = new EntryView();
    private final GrowingBuffer window =
            new GrowingBuffer(INITIAL_BYTES, EntryLayout.TOTAL_BYTES_MAX + EntryLayout.HEADER_BYTES);
    private final long logId;
    private final UnreadablePages unread;
    private @Nullable Segment segment;
    private long windowBegin;
    private int windowBytes;
    private @Nullable String problem;

    public EntryScan(long logId, UnreadablePages unread) {
        this.logId = logId;
        this.unread = unread;
    }

    public void select(Segment newSegment) {
        if (segment != newSegment) {
            segment = newSegment;
            windowBytes = 0;
        }
    }

    /**
     * Returns whether an entry with a valid header and table starts at the position. If so, {@link #entry} returns the
     * entry. If not, {@link #problem} returns the reason.
     */
    public boolean read(long position) throws IOException {
        problem = null;
        int at = load(position, EntryLayout.HEADER_BYTES);
        if (at < 0) {
            problem = "the file ends within an entry's header";
            return false;
        }
        entry.wrap(window.bytes(), at);
        problem = entry.headerProblem(position, logId);
        if (problem != null) {
            problem = unread.reason(position, position + EntryLayout.HEADER_BYTES, problem);
            return false;
        }
        at = load(position, entry.totalBytes());
        if (at < 0) {
            problem = "the file ends within the entry";
            return false;
        }
        entry.wrap(window.bytes(), at);
        problem = entry.problem();
        if (problem != null) {
            problem = unread.reason(position, position + entry.totalBytes(), problem);
        }
        return problem == null;
    }

    /**
     * Like {@link #read}, but bypasses the buffer, because the entry may have been partially written at the last read.
     */
    public boolean reread(long position) throws IOException {
        windowBytes = 0;
        return read(position);
    }

    public EntryView entry() {
        return entry;
    }

    /** Returns why the current record failed verification. */
    public String recordProblem() {
        long begin = entry.recordPosition();
        return unread.reason(begin, begin + entry.recordBytes(), "the record's checksum does not match");
    }

    public UnreadablePages unread() {
        return unread;
    }

    public String problem() {
        return problem == null ? "" : problem;
    }

    /**
     * Returns the position of the first valid entry at or after {@code from} in this segment, or {@link #NOT_FOUND}.
     */
    public long resync(long from) throws IOException {
        long position = from;
        int at = load(position, EntryLayout.HEADER_BYTES);
        while (at >= 0) {
            long end = windowBegin + windowBytes - EntryLayout.HEADER_BYTES;
            long candidate = findHeader(position, end);
            if (candidate == NOT_FOUND) {
                position = end + 1;
            } else if (read(candidate)) {
                return candidate;
            } else {
                position = candidate + 1;
            }
            at = load(position, EntryLayout.HEADER_BYTES);
        }
        return NOT_FOUND;
    }

    private long findHeader(long from, long last) {
        UnsafeBuffer buffer = window.buffer();
        int shift = (int) (from - windowBegin);
        int lastIndex = (int) (last - windowBegin);
        for (int i = shift; i <= lastIndex; i++) {
            if (buffer.getInt(i, BIG_ENDIAN) == EntryLayout.MAGIC_VALUE
                    && buffer.getLong(i + EntryLayout.POSITION, BIG_ENDIAN) == windowBegin + i
                    && buffer.getLong(i + EntryLayout.LOG_ID, BIG_ENDIAN) == logId) {
                return windowBegin + i;
            }
        }
        return NOT_FOUND;
    }

    /** Returns the position after the segment's last non-zero byte, or {@code from} if only zeros follow. */
    public long lastNonZeroEnd(long from) throws IOException {
        long found = from;
        long position = from;
        while (load(position, 1) >= 0) {
            long end = windowBegin + windowBytes;
            found = Math.max(found, lastNonZeroEnd(position, end));
            position = end;
        }
        return found;
    }

    private long lastNonZeroEnd(long from, long end) {
        long at = end;
        // Most of a segment may be zeros, so compare eight bytes at a time.
        while (at - Long.BYTES >= from && window.buffer().getLong((int) (at - Long.BYTES - windowBegin)) == 0) {
            at -= Long.BYTES;
        }
        while (at > from && window.buffer().getByte((int) (at - 1 - windowBegin)) == 0) {
            at--;
        }
        return at > from ? at : NOT_FOUND;
    }

    /** Returns the bytes starting at the position, which must all be within the segment. */
    public ByteBuffer bytes(long position, int count) throws IOException {
        int at = load(position, count);
        if (at < 0) {
            throw new IOException("log: " + count + " bytes at " + position + " (expected: within the segment)");
        }
        return window.range(at, at + count);
    }

    /** Returns the index of the position in the window, or -1 if fewer than {@code bytes} remain in the segment. */
    private int load(long position, int bytes) throws IOException {
        if (position < windowBegin || position + bytes > windowBegin + windowBytes) {
            fill(position, bytes);
        }
        return windowBytes - (position - windowBegin) >= bytes ? (int) (position - windowBegin) : -1;
    }

    private void fill(long position, int bytes) throws IOException {
        Segment from = segment;
        windowBegin = position;
        windowBytes = 0;
        if (from == null || position < from.begin() || position >= from.end()) {
            return;
        }
        int wanted = (int) Math.min(Math.max(bytes, STEP_BYTES), from.end() - position);
        window.ensure(wanted, 0);
        windowBytes = unread.read(from, window.range(0, wanted), position);
    }

    @Override
    public void close() {
        window.close();
    }
}

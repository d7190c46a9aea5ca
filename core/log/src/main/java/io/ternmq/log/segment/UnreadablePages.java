package io.ternmq.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks the pages that could not be read during a scan. A failed read is retried page by page, and unreadable pages
 * are returned as {@link #FILLER}, so checksums fail as for any corruption. Such a page stays filler for the whole
 * scan, which keeps recovery decisions consistent. Not thread-safe.
 */
public final class UnreadablePages {
    /** A log with more unreadable pages than this is not opened; it must be copied to a healthy disk first. */
    public static final int COUNT_MAX = 1_024;

    static final byte FILLER = (byte) 0xFF;

    /** The unit in which the operating system's reads succeed or fail. */
    private static final int PAGE_BYTES = 4_096;

    private final int countMax;
    /** Start and end of each unreadable range; ranges do not overlap. */
    private final TreeMap<Long, Long> parts = new TreeMap<>();

    private int count;
    private String reason = "";

    public record Range(long begin, long end) {}

    /** @param countMax number of unreadable pages tolerated before reads fail */
    public UnreadablePages(int countMax) {
        this.countMax = countMax;
    }

    /** Clears all ranges, so that later reads try the disk again. */
    public void clear() {
        parts.clear();
        count = 0;
    }

    public boolean isEmpty() {
        return parts.isEmpty();
    }

    /** Returns whether the range contains an unreadable byte. */
    public boolean overlaps(long from, long to) {
        Map.Entry<Long, Long> before = parts.lowerEntry(to);
        return before != null && before.getValue() > from;
    }

    /** Returns the I/O error if the range contains an unreadable byte, otherwise {@code fallback}. */
    public String reason(long from, long to, String fallback) {
        return overlaps(from, to) ? reason : fallback;
    }

    /** Returns the position after the last unreadable byte, or 0 if there is none. */
    public long end() {
        return parts.isEmpty() ? 0 : parts.lastEntry().getValue();
    }

    /** Returns the first unreadable position at or after {@code from}, or {@code to}. */
    public long nextBegin(long from, long to) {
        if (overlaps(from, from + 1)) {
            return from;
        }
        Long next = parts.higherKey(from);
        return next == null ? to : Math.min(to, next);
    }

    /** Returns the first readable position at or after {@code from}, or {@code to}. */
    public long nextEnd(long from, long to) {
        long at = from;
        while (at < to && overlaps(at, at + 1)) {
            at = endOfPart(at);
        }
        return Math.min(at, to);
    }

    private long endOfPart(long at) {
        Map.Entry<Long, Long> part = parts.floorEntry(at);
        return part == null ? at : part.getValue();
    }

    /** Returns the unreadable ranges between two positions. */
    public List<Range> within(long from, long to) {
        List<Range> found = new ArrayList<>();
        for (long at = nextBegin(from, to); at < to; at = nextBegin(nextEnd(at, to), to)) {
            found.add(new Range(at, nextEnd(at, to)));
        }
        return found;
    }

    /**
     * Reads from a segment until {@code dst} is full or the file ends.
     *
     * @return the number of bytes read, including filler
     * @throws IOException if too many pages are unreadable
     */
    int read(Segment segment, ByteBuffer dst, long position) throws IOException {
        int begin = dst.position();
        int end = dst.limit();
        if (!overlaps(position, position + end - begin)) {
            try {
                return segment.file().read(dst, position - segment.begin());
            } catch (IOException e) {
                // fall back to reading page by page
            }
        }
        int at = begin;
        boolean more = true;
        while (more && at < end) {
            long from = position + at - begin;
            long to = partOrPageEnd(segment, from, position + end - begin);
            int pieceEnd = begin + (int) (to - position);
            readPiece(segment, dst.limit(pieceEnd).position(at), from);
            more = dst.position() == pieceEnd;
            at = dst.position();
        }
        return at - begin;
    }

    /**
     * Returns the end of the next piece to read. A piece is either a range known to be unreadable, or bytes within one
     * page that have not been tried yet.
     */
    private long partOrPageEnd(Segment segment, long from, long limit) {
        if (overlaps(from, from + 1)) {
            return nextEnd(from, limit);
        }
        long inPage = (from - segment.begin()) % PAGE_BYTES;
        return nextBegin(from, Math.min(limit, from + PAGE_BYTES - inPage));
    }

    private void readPiece(Segment segment, ByteBuffer dst, long position) throws IOException {
        int begin = dst.position();
        if (!overlaps(position, position + 1)) {
            try {
                segment.file().read(dst, position - segment.begin());
                return;
            } catch (IOException e) {
                record(position, position + dst.limit() - begin, e);
            }
        }
        dst.position(begin);
        while (dst.hasRemaining()) {
            dst.put(FILLER);
        }
    }

    private void record(long begin, long end, IOException cause) throws IOException {
        if (count == countMax) {
            throw new IOException(
                    "log: " + countMax + " or more pages cannot be read, the last at " + begin + " ("
                            + cause.getMessage() + "); copy the readable parts of the directory to a healthy disk",
                    cause);
        }
        count++;
        reason = "cannot be read: " + cause.getMessage();
        record(begin, end);
    }

    private void record(long begin, long end) {
        long newBegin = begin;
        long newEnd = end;
        Map.Entry<Long, Long> other = parts.floorEntry(end);
        while (other != null && other.getValue() >= newBegin) {
            newBegin = Math.min(newBegin, other.getKey());
            newEnd = Math.max(newEnd, other.getValue());
            parts.remove(other.getKey());
            other = parts.floorEntry(newEnd);
        }
        parts.put(newBegin, newEnd);
    }
}

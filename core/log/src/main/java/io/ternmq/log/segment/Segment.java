package io.ternmq.log.segment;

import io.ternmq.log.storage.FileNames;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One file of the log. Reference-counted: the segment may be closed and deleted once retention has retired it and the
 * last reader has released it.
 *
 * <p>The end of the preallocated space is changed only under the segment's lock, because the writer may overtake the
 * preallocating thread.
 */
public final class Segment {
    public static final String DIRECTORY = "log";

    private static final String SUFFIX = ".log";
    private static final int NAME_DIGITS = 20;
    public static final long TIME_UNKNOWN = -1;

    /** The number of readers, plus one while the segment is part of the log. */
    private final AtomicInteger refCount = new AtomicInteger(1);

    private final long begin;
    private final StorageFile file;
    private volatile long end;
    private volatile long filledEnd;
    private volatile boolean sealed;
    private long firstTimeMs = TIME_UNKNOWN;
    private long sealedMs = TIME_UNKNOWN;

    /**
     * @param end position after the last entry
     * @param filledEnd position after the preallocated zeros
     */
    public Segment(long begin, StorageFile file, long end, long filledEnd) {
        this.begin = begin;
        this.file = file;
        this.end = end;
        this.filledEnd = Math.max(end, filledEnd);
    }

    public static String name(long begin) {
        return FileNames.padded(begin, NAME_DIGITS) + SUFFIX;
    }

    public static boolean isName(String name) {
        return name.length() == NAME_DIGITS + SUFFIX.length()
                && name.endsWith(SUFFIX)
                && name.chars().limit(NAME_DIGITS).allMatch(c -> c >= '0' && c <= '9');
    }

    public static long begin(String name) {
        return Long.parseLong(name, 0, NAME_DIGITS, 10);
    }

    public long begin() {
        return begin;
    }

    public long end() {
        return end;
    }

    public long filledEnd() {
        return filledEnd;
    }

    public boolean sealed() {
        return sealed;
    }

    /** Returns the cached timestamp of the first entry, or {@link #TIME_UNKNOWN}. Writer thread only. */
    public long firstTimeMs() {
        return firstTimeMs;
    }

    public void firstTimeMs(long timeMs) {
        firstTimeMs = timeMs;
    }

    /** Returns the cached time by which the segment was full, or {@link #TIME_UNKNOWN}. Writer thread only. */
    public long sealedMs() {
        return sealedMs;
    }

    public void sealedMs(long timeMs) {
        sealedMs = timeMs;
    }

    public StorageFile file() {
        return file;
    }

    /** Appends entries. Writer thread only. */
    void append(ByteBuffer entries) throws IOException {
        long newEnd = end + entries.remaining();
        if (newEnd <= filledEnd) {
            file.write(entries, end - begin);
        } else {
            appendBeyondFill(entries, newEnd);
        }
        end = newEnd;
    }

    private synchronized void appendBeyondFill(ByteBuffer entries, long newEnd) throws IOException {
        file.write(entries, end - begin);
        filledEnd = Math.max(filledEnd, newEnd);
    }

    /**
     * Overwrites an unreadable range with filler and fsyncs it. Writer thread only.
     *
     * @return the position reached
     */
    long overwrite(long from, long to) throws IOException {
        long until = Math.min(to, end);
        byte[] filler = new byte[(int) (until - from)];
        Arrays.fill(filler, UnreadablePages.FILLER);
        file.write(ByteBuffer.wrap(filler), from - begin);
        file.fsync();
        return until;
    }

    /**
     * Extends the preallocated zeros unless the segment is sealed. Runs on the maintenance thread. Blocks the writer
     * thread only if that thread appends past the preallocated end.
     */
    public synchronized boolean fill(ByteBuffer zeros) throws IOException {
        if (sealed) {
            return false;
        }
        long newFilledEnd = filledEnd + zeros.remaining();
        file.write(zeros, filledEnd - begin);
        filledEnd = newFilledEnd;
        return true;
    }

    /** Marks the segment as full; no more entries are appended. */
    synchronized void seal() {
        sealed = true;
    }

    /** Truncates the preallocated space after the last entry. Maintenance thread only. */
    public synchronized void truncatePreallocated() throws IOException {
        if (sealed && filledEnd > end) {
            file.truncate(end - begin);
            filledEnd = end;
        }
    }

    /**
     * Acquires a reference, which {@link #release} must release. Returns false if the segment is already retired and
     * unreferenced.
     */
    public boolean acquire() {
        int count = refCount.get();
        while (count > 0) {
            if (refCount.compareAndSet(count, count + 1)) {
                return true;
            }
            count = refCount.get();
        }
        return false;
    }

    public void release() {
        refCount.decrementAndGet();
    }

    /** Returns whether the segment is retired and has no readers. */
    boolean isUnreferenced() {
        return refCount.get() == 0;
    }

    public void close() throws IOException {
        file.close();
    }
}

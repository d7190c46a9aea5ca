package io.ternmq.log.segment;

import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that the writer has written last, in a ring buffer. Event loops read only from here. The page cache would
 * not do: it evicts pages unnoticed, and some file systems make a cached read wait for a write or a server that hangs.
 *
 * <p>The cache replaces a file read and its checksum, and nothing else. The index and the bounds still decide what is
 * committed or deleted. No byte can become stale, because an open log never uses a position twice.
 *
 * <p>The cache is empty until a reader asks. Thread-safe, without locks: a reader copies, and then checks that the writer
 * has not overwritten its range.
 */
public final class LogCache {
    /** A reader that lags by more reads so much at once that a switch of threads costs little. */
    static final int BYTES_MAX = 2 << 20;

    private final LongAdder hitCount = new LongAdder();
    private final LongAdder missCount = new LongAdder();
    private volatile LongSupplier allowance = () -> 0;
    private volatile int capacityBytes;
    private volatile boolean followsWriter;
    private volatile @Nullable Ring ring;

    /**
     * @param hitCount the reads of records that the cache has served
     * @param missCount those that a file has served
     */
    public record Stats(long hitCount, long missCount, long sizeBytes) {}

    private static final class Ring {
        /** Its length is a power of two. */
        final byte[] bytes;

        volatile long begin;
        volatile long end;

        Ring(int capacityBytes) {
            bytes = new byte[capacityBytes];
        }

        int indexOf(long position) {
            return (int) position & (bytes.length - 1);
        }

        boolean holds(long position, int length) {
            return position + length <= end && position >= begin;
        }
    }

    /** Sets the most memory that the cache may use, which is none at first. {@link #trim} asks again. */
    public void limitTo(LongSupplier bytesMax) {
        allowance = bytesMax;
        trim();
    }

    /** Gives up the memory if it is no longer allowed. Call it every few seconds. */
    public void trim() {
        int allowedBytes = Integer.highestOneBit((int) Math.min(BYTES_MAX, allowance.getAsLong()));
        capacityBytes = allowedBytes;
        Ring current = ring;
        if (current != null && current.bytes.length > allowedBytes) {
            ring = null;
        }
    }

    /** Returns whether a read that begins at this position is likely to need no file. */
    public boolean offers(long position) {
        if (!followsWriter) {
            followsWriter = true;
        }
        Ring current = ring;
        return current != null && current.holds(position, 1);
    }

    /** Returns the lowest position, but at least {@code from}, from which all bytes before {@code end} are cached. */
    public long cachedFrom(long from, long end) {
        Ring current = ring;
        return current != null && current.holds(end - 1, 1) ? Math.max(from, current.begin) : end;
    }

    /**
     * Fills the buffer from a position of the log. Returns false, with its position unchanged, if any byte is missing.
     */
    public boolean read(ByteBuffer dst, long position) {
        Ring current = ring;
        int length = dst.remaining();
        if (current == null || !current.holds(position, length)) {
            return false;
        }
        int at = current.indexOf(position);
        int beforeWrap = Math.min(length, current.bytes.length - at);
        dst.put(dst.position(), current.bytes, at, beforeWrap);
        dst.put(dst.position() + beforeWrap, current.bytes, 0, length - beforeWrap);
        VarHandle.acquireFence();
        if (position < current.begin) {
            return false;
        }
        dst.position(dst.limit());
        hitCount.increment();
        return true;
    }

    /** Counts a read of records from a file. */
    public void onMiss() {
        missCount.increment();
    }

    /** Copies whole entries that were just written to a file. Writer thread only. */
    void onWritten(long position, ByteBuffer src, int index, int length) {
        int capacity = followsWriter ? capacityBytes : 0;
        if (capacity == 0) {
            return;
        }
        Ring current = ring;
        if (current == null || current.bytes.length != capacity) {
            current = new Ring(capacity);
            ring = current;
        }
        long end = position + length;
        current.begin = Math.max(current.end == position ? current.begin : position, end - capacity);
        VarHandle.storeStoreFence(); // readers must see the new begin before any overwritten byte
        int kept = Math.min(length, capacity);
        int at = current.indexOf(end - kept);
        int beforeWrap = Math.min(kept, capacity - at);
        src.get(index + length - kept, current.bytes, at, beforeWrap);
        src.get(index + length - kept + beforeWrap, current.bytes, 0, kept - beforeWrap);
        current.end = end;
    }

    public Stats stats() {
        Ring current = ring;
        return new Stats(hitCount.sum(), missCount.sum(), current == null ? 0 : current.bytes.length);
    }
}

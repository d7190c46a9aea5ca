package io.ternmq.log.segment;

import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The cached parts of one aligned range of the log. Thread-safe. Readers take no lock: they copy, and then check that
 * the page was not evicted, because its memory is reused at once.
 */
final class CachePage {
    static final int BYTES = 32 * 1024;

    private static final int[] NO_RANGES = {};

    private final long begin;
    private final byte[] memory;

    /** The begin and the end of each filled range, in ascending order. No two ranges touch. Copy-on-write. */
    private volatile int[] ranges = NO_RANGES;

    private volatile boolean isEvicted;

    CachePage(long begin, byte[] memory) {
        this.begin = begin;
        this.memory = memory;
    }

    static long beginOf(long position) {
        return position & -BYTES;
    }

    long begin() {
        return begin;
    }

    boolean isEvicted() {
        return isEvicted;
    }

    /** Returns the first position of the filled range that includes all these bytes, or -1 if there is none. */
    long rangeBegin(long position, int length) {
        int at = (int) (position - begin);
        int[] filled = ranges;
        for (int i = 0; i < filled.length && filled[i] <= at; i += 2) {
            if (at + length <= filled[i + 1]) {
                return begin + filled[i];
            }
        }
        return -1;
    }

    /** Returns false if any byte is missing; the target's content is then undefined. */
    boolean copyTo(ByteBuffer dst, int index, long position, int length) {
        if (rangeBegin(position, length) < 0) {
            return false;
        }
        dst.put(index, memory, (int) (position - begin), length);
        VarHandle.acquireFence();
        return !isEvicted;
    }

    /** Does nothing if the page is evicted. */
    synchronized void fill(long position, ByteBuffer src, int index, int length) {
        if (!isEvicted) {
            int at = (int) (position - begin);
            src.get(index, memory, at, length);
            ranges = union(ranges, at, at + length);
        }
    }

    private static int[] union(int[] ranges, int from, int to) {
        int first = 0;
        while (first < ranges.length && ranges[first + 1] < from) {
            first += 2;
        }
        int after = first;
        while (after < ranges.length && ranges[after] <= to) {
            after += 2;
        }
        int[] union = Arrays.copyOf(ranges, first + 2 + ranges.length - after);
        union[first] = after > first ? Math.min(from, ranges[first]) : from;
        union[first + 1] = after > first ? Math.max(to, ranges[after - 1]) : to;
        System.arraycopy(ranges, after, union, first + 2, ranges.length - after);
        return union;
    }

    /** Returns the memory, for another page. */
    synchronized byte[] evict() {
        isEvicted = true;
        VarHandle.storeStoreFence(); // readers must see the eviction before any overwritten byte
        return memory;
    }
}

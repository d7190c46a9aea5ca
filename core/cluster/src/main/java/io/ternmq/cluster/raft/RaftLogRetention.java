package io.ternmq.cluster.raft;

import java.util.function.LongSupplier;

/**
 * Decides which Raft entries may be purged after they have been flushed to the shard's log. The newest
 * {@value #COUNT_MAX} entries, up to {@value #BYTES_MAX} bytes, are retained for followers that were briefly offline.
 * They yield to messages as the disk fills up. Single-threaded.
 */
final class RaftLogRetention {
    static final int COUNT_MAX = 512;
    static final long BYTES_MAX = 64L * 1024 * 1024;

    /** The retained entries take at most this fraction of the free disk space. */
    static final int FREE_SPACE_DIVISOR = 2;

    private static final int MEASURE_EVERY_BYTES = 1024 * 1024;
    private static final int MEASURE_EVERY_COUNT = 64;

    private final LongSupplier freeBytes;

    /** The size of each entry, in a ring buffer indexed by Raft index; 0 for entries that are not batches. */
    private final int[] sizes = new int[COUNT_MAX];

    private long first;
    private long next;
    private long bytes;
    private long bytesMax = BYTES_MAX;
    private long unmeasuredBytes;

    RaftLogRetention(LongSupplier freeBytes) {
        this.freeBytes = freeBytes;
    }

    /** Records a committed batch or batch part. */
    void add(long index, int sizeBytes) {
        if (index < next || index - next >= COUNT_MAX) {
            first = index; // the Raft log restarted at an earlier or a much later index
            next = index;
            bytes = 0;
        }
        while (next < index) {
            put(0);
        }
        put(sizeBytes);
        unmeasuredBytes += sizeBytes;
        if (unmeasuredBytes >= MEASURE_EVERY_BYTES || index % MEASURE_EVERY_COUNT == 0) {
            unmeasuredBytes = 0;
            bytesMax = Math.min(BYTES_MAX, freeBytes.getAsLong() / FREE_SPACE_DIVISOR);
        }
        while (bytes > bytesMax && first < next - 1) {
            evictFirst();
        }
    }

    private void put(int sizeBytes) {
        if (next - first == COUNT_MAX) {
            evictFirst();
        }
        sizes[(int) (next % COUNT_MAX)] = sizeBytes;
        bytes += sizeBytes;
        next++;
    }

    private void evictFirst() {
        bytes -= sizes[(int) (first % COUNT_MAX)];
        first++;
    }

    /** Returns the highest index that may be purged, or -1. */
    long purgeableIndex() {
        return first - 1;
    }
}

package io.ternmq.cluster.raft;

/**
 * Decides which Raft entries may be purged after they have been flushed to the shard's log. The newest
 * {@value #COUNT_MAX} entries, up to {@value #BYTES_MAX} bytes, are retained for followers that were briefly offline.
 * Single-threaded.
 */
final class RaftLogRetention {
    static final int COUNT_MAX = 512;
    static final long BYTES_MAX = 64L * 1024 * 1024;

    /** The size of each entry, in a ring buffer indexed by Raft index; 0 for entries that are not batches. */
    private final int[] sizes = new int[COUNT_MAX];

    private long first;
    private long next;
    private long bytes;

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
        while (bytes > BYTES_MAX && first < next - 1) {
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

package io.ternmq.log.segment;

import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;

/**
 * A copy of the log's newest bytes in a ring, from which event loops read. The page cache would not do: it evicts pages
 * unnoticed, and some file systems make a cached read wait for a write or a server that hangs.
 *
 * <p>The writer thread appends. Any thread may read, and checks afterwards that its range was not overwritten.
 */
public final class RecentBytes {
    static final int CAPACITY_BYTES = 1 << 20;

    /** The rest of the ring is a margin, for what is written during a read, and for the start of a record's entry. */
    private static final int OFFERED_BYTES = CAPACITY_BYTES / 4 * 3;

    private volatile boolean isWanted;
    private volatile ByteBuffer ring = ByteBuffer.allocate(0);
    private volatile long begin = Long.MAX_VALUE;
    private volatile long end;

    /**
     * Returns whether a read that goes forward from this position can do without the disk. The first call starts the
     * copying, so a log without such readers needs no memory for it.
     */
    public boolean offers(long position) {
        if (!isWanted) {
            isWanted = true;
        }
        long known = end;
        return position >= Math.max(begin, known - OFFERED_BYTES) && position < known;
    }

    /** Returns the first position in memory. */
    public long begin() {
        return begin;
    }

    /** Copies whole entries that were just written at a position of the log. */
    void append(long position, ByteBuffer bytes, int index, int length) {
        if (!isWanted) {
            return;
        }
        if (ring.capacity() == 0) {
            ring = ByteBuffer.allocateDirect(CAPACITY_BYTES);
        }
        long newEnd = position + length;
        begin = Math.max(position == end ? Math.min(begin, position) : position, newEnd - CAPACITY_BYTES);
        VarHandle.storeStoreFence(); // readers must see the new begin before any overwritten byte
        int keptBytes = Math.min(length, CAPACITY_BYTES);
        int from = index + length - keptBytes;
        int at = slot(newEnd - keptBytes);
        int firstBytes = Math.min(keptBytes, CAPACITY_BYTES - at);
        ring.put(at, bytes, from, firstBytes).put(0, bytes, from + firstBytes, keptBytes - firstBytes);
        end = newEnd;
    }

    /** Fills the buffer from a position of the log. Returns false, with its position unchanged, if any byte is missing. */
    boolean read(ByteBuffer dst, long position) {
        int length = dst.remaining();
        if (position + length > end || position < begin) {
            return false;
        }
        int at = slot(position);
        int firstBytes = Math.min(length, CAPACITY_BYTES - at);
        dst.put(dst.position(), ring, at, firstBytes).put(dst.position() + firstBytes, ring, 0, length - firstBytes);
        VarHandle.acquireFence();
        if (position < begin) {
            return false;
        }
        dst.position(dst.limit());
        return true;
    }

    private static int slot(long position) {
        return (int) (position & (CAPACITY_BYTES - 1));
    }
}

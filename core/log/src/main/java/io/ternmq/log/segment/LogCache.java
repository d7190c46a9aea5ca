package io.ternmq.log.segment;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bytes of the log that are known to be intact: what the writer has just written, and the batches of a backlog that
 * several consumers read. Event loops read only from here. The page cache would not do: it evicts pages unnoticed, and
 * some file systems make a cached read wait for a write or a server that hangs.
 *
 * <p>The cache replaces a file read and its checksum, and nothing else. The index and the bounds still decide what is
 * committed or deleted. No entry can become stale, because an open log never uses a position twice.
 *
 * <p>The cache is empty until a reader asks. It grows only while readers lag or share a backlog, and evicts its oldest
 * page first. Thread-safe; {@link #offers} and {@link #read} take no lock.
 */
public final class LogCache {
    /** Smaller batches of a backlog are not cached, because they would leave their pages mostly empty. */
    public static final int SHARED_BYTES_MIN = 8 * 1024;

    /** The size for readers that keep up with the writer. */
    static final int USUAL_BYTES = 1 << 20;

    /** The cache shrinks after its readers have needed less for a whole interval. */
    static final long DEMAND_INTERVAL_MS = 10_000;

    /** The positions of batches that were read once. They cover 32 MiB of the log without a collision. */
    private static final int SEEN_SLOTS = 4_096;

    private final Map<Long, CachePage> pages = new ConcurrentHashMap<>();
    private final Queue<CachePage> oldestFirst = new ArrayDeque<>();
    private final AtomicLongArray seen = new AtomicLongArray(SEEN_SLOTS);
    private final AtomicLong demandBytes = new AtomicLong();
    private final LongAdder hitCount = new LongAdder();
    private final LongAdder missCount = new LongAdder();
    private LongSupplier allowance = () -> 0;
    private long intervalBeginMs;
    private volatile long earlierDemandBytes;
    private volatile long allowedBytes;
    private volatile boolean followsWriter;
    private volatile long writtenEnd;

    /** Spares the writer and its closest readers the lookup. */
    private volatile @Nullable CachePage newest;

    /**
     * @param hitCount the reads of records that the cache has served
     * @param missCount those that a file has served
     */
    public record Stats(long hitCount, long missCount, long sizeBytes) {}

    /** Sets the most memory that the cache may use, which is none at first. {@link #trim} asks again. */
    public synchronized void limitTo(LongSupplier bytesMax) {
        allowance = bytesMax;
        allowedBytes = bytesMax.getAsLong();
    }

    /** Returns whether a read that begins at this position is likely to need no file. */
    public boolean offers(long position) {
        if (!followsWriter) {
            followsWriter = true;
        }
        long lagBytes = writtenEnd - position;
        if (lagBytes <= allowedBytes) {
            demand(2 * lagBytes); // the writer continues during the read
        }
        CachePage page = find(position);
        return page != null && page.rangeBegin(position, 1) >= 0;
    }

    private void demand(long bytes) {
        if (bytes > USUAL_BYTES && bytes > demandBytes.get()) {
            demandBytes.accumulateAndGet(bytes, Math::max);
        }
    }

    /** Returns the lowest position, but at least {@code from}, from which all bytes before {@code end} are cached. */
    public long cachedFrom(long from, long end) {
        long position = end;
        while (position > from) {
            CachePage page = find(position - 1);
            long begin = page == null ? -1 : page.rangeBegin(position - 1, 1);
            if (begin < 0) {
                return position;
            }
            position = begin;
        }
        return from;
    }

    /**
     * Fills the buffer from a position of the log. Returns false, with its position unchanged, if any byte is missing.
     */
    public boolean read(ByteBuffer dst, long position) {
        int length = dst.remaining();
        for (int done = 0; done < length; ) {
            int bytes = bytesInPage(position + done, length - done);
            CachePage page = find(position + done);
            if (page == null || !page.copyTo(dst, dst.position() + done, position + done, bytes)) {
                return false;
            }
            done += bytes;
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
        writtenEnd = position + length;
        if (followsWriter) {
            int skipped = (int) Math.max(0, length - capacityBytes());
            put(position + skipped, src, index + skipped, length - skipped);
        }
    }

    /**
     * Offers a batch that was read from a file and has passed its checksum. It is cached from its second read on, so
     * that a backlog with one consumer costs neither a copy nor memory.
     *
     * @param batch has the batch from index 0 to its limit
     */
    public void onVerified(long position, ByteBuffer batch) {
        int slot = (int) (position / SHARED_BYTES_MIN % SEEN_SLOTS);
        if (batch.limit() >= SHARED_BYTES_MIN && seen.getAndSet(slot, position) == position) {
            demand(Long.MAX_VALUE);
            if (batch.limit() <= capacityBytes() / 2) {
                put(position, batch, 0, batch.limit());
            }
        }
    }

    private void put(long position, ByteBuffer src, int index, int length) {
        for (int done = 0; done < length; ) {
            int bytes = bytesInPage(position + done, length - done);
            CachePage page = find(position + done);
            page = page == null ? add(CachePage.beginOf(position + done)) : page;
            if (page != null) {
                page.fill(position + done, src, index + done, bytes);
            }
            done += bytes;
        }
    }

    private static int bytesInPage(long position, int length) {
        return (int) Math.min(length, CachePage.beginOf(position) + CachePage.BYTES - position);
    }

    private @Nullable CachePage find(long position) {
        long begin = CachePage.beginOf(position);
        CachePage page = newest;
        return page != null && page.begin() == begin && !page.isEvicted() ? page : pages.get(begin / CachePage.BYTES);
    }

    /** Returns null if there is no memory even for one page. */
    private synchronized @Nullable CachePage add(long begin) {
        CachePage page = find(begin);
        long countMax = capacityBytes() / CachePage.BYTES;
        if (page == null && countMax > 0) {
            page = new CachePage(begin, oldestFirst.size() < countMax ? new byte[CachePage.BYTES] : evictOldest());
            oldestFirst.add(page);
            pages.put(begin / CachePage.BYTES, page);
            newest = page;
        }
        return page;
    }

    private byte[] evictOldest() {
        CachePage oldest = oldestFirst.remove();
        pages.remove(oldest.begin() / CachePage.BYTES);
        if (oldestFirst.isEmpty()) {
            newest = null;
        }
        return oldest.evict();
    }

    private long capacityBytes() {
        return Math.min(allowedBytes, Math.max(USUAL_BYTES, Math.max(demandBytes.get(), earlierDemandBytes)));
    }

    /** Gives up the memory that is no longer allowed or needed. Call it every few seconds. */
    public synchronized void trim(long nowMs) {
        allowedBytes = allowance.getAsLong();
        if (Math.abs(nowMs - intervalBeginMs) >= DEMAND_INTERVAL_MS) {
            intervalBeginMs = nowMs;
            earlierDemandBytes = demandBytes.getAndSet(0);
        }
        while (oldestFirst.size() > capacityBytes() / CachePage.BYTES) {
            byte[] unused = evictOldest();
        }
    }

    public Stats stats() {
        return new Stats(hitCount.sum(), missCount.sum(), (long) pages.size() * CachePage.BYTES);
    }
}

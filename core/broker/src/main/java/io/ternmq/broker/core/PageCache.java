package io.ternmq.broker.core;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Estimates which part of the log could be in the OS page cache, which is what RocketMQ calls recent. Thread-safe.
 */
public final class PageCache {
    private static final int SHARE_OF_MEMORY = 8;

    /**
     * How many eighths of the machine's memory count as recent data. Three eighths approximates the 40% that RocketMQ
     * uses.
     */
    private static final int RECENT_SHARES = 3;

    /** The estimate used until the machine's memory size is known. */
    private static final long INITIAL_BYTES = 128 * 1024 * 1024;

    private final LongSupplier endPosition;
    private final Readers readers;
    private final LongSupplier memoryBytes;
    private final AtomicBoolean sizeRequested = new AtomicBoolean();
    private volatile long bytes = INITIAL_BYTES;

    /** @param endPosition supplies the current end of the log */
    PageCache(LongSupplier endPosition, Readers readers) {
        this(endPosition, readers, PageCache::totalMemoryBytes);
    }

    /** @param memoryBytes may be slow; called once, lazily, on a reader thread */
    PageCache(LongSupplier endPosition, Readers readers, LongSupplier memoryBytes) {
        this.endPosition = endPosition;
        this.readers = readers;
        this.memoryBytes = memoryBytes;
    }

    /**
     * Returns whether the record at this position and everything after it could fit in memory, whether cached or not.
     */
    public boolean mayHold(long position) {
        long behindEnd = endPosition.getAsLong() - position;
        if (behindEnd > INITIAL_BYTES && sizeRequested.compareAndSet(false, true)) {
            sizeRequested.set(readers.submit(scratch -> bytes = memoryBytes.getAsLong() / SHARE_OF_MEMORY));
        }
        return behindEnd <= RECENT_SHARES * bytes;
    }

    /** Returns the memory size, or the limit inside a container. The first call spends about 50 ms loading classes. */
    private static long totalMemoryBytes() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    }
}

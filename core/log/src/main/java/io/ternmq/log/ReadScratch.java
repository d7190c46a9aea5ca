package io.ternmq.log;

import io.ternmq.log.entry.DeltaExpander;
import io.ternmq.log.entry.EntryView;
import io.ternmq.log.entry.RangeChecksum;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.batch.BatchExpander;
import java.nio.ByteBuffer;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Per-thread working memory for reads: an off-heap buffer and space for index entries. Never share it between threads.
 */
public final class ReadScratch implements AutoCloseable {
    static final int ENTRIES_MAX = 256;

    private static final int INITIAL_BYTES = 64 * 1024;
    /**
     * Maximum size of a span, a range of records fetched with one file read. Longer spans are split. The buffer grows
     * beyond this size only for a single larger record.
     */
    static final int SPAN_BYTES_MAX = 512 * 1024;

    private final IndexEntries entries = new IndexEntries(ENTRIES_MAX);
    private final RangeChecksum checksum = new RangeChecksum();
    private final EntryView entry = new EntryView();
    private final DeltaExpander deltas = new DeltaExpander();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private @Nullable BatchExpander expander;
    private @Nullable IndexEntries batchEntries;
    private @Nullable ReadScratch nested;
    private ByteBuffer buffer = ByteBuffer.allocateDirect(INITIAL_BYTES);

    private final boolean isForEventLoop;

    public ReadScratch() {
        this(false);
    }

    /**
     * Returns the memory for reads that {@link LogReader#isInMemory} has allowed. They never read a file, and throw a
     * {@link io.ternmq.log.fault.NotInMemoryException} instead.
     */
    public static ReadScratch forEventLoop() {
        return new ReadScratch(true);
    }

    private ReadScratch(boolean isForEventLoop) {
        this.isForEventLoop = isForEventLoop;
        view.wrap(buffer);
    }

    boolean isForEventLoop() {
        return isForEventLoop;
    }

    IndexEntries entries() {
        return entries;
    }

    EntryView entry() {
        return entry;
    }

    DeltaExpander deltas() {
        return deltas;
    }

    BatchExpander expander() {
        if (expander == null) {
            expander = new BatchExpander();
        }
        return expander;
    }

    /** Returns space for checking the entries of a batch while {@link #entries} is in use. */
    IndexEntries batchEntries() {
        if (batchEntries == null) {
            batchEntries = new IndexEntries(ENTRIES_MAX);
        }
        return batchEntries;
    }

    /** Returns the memory for a read that a sink starts while this one is in use. */
    ReadScratch nested() {
        if (nested == null) {
            nested = new ReadScratch(isForEventLoop);
        }
        return nested;
    }

    ByteBuffer bytes() {
        return buffer;
    }

    UnsafeBuffer view() {
        return view;
    }

    /** Returns the cleared buffer with its limit at {@code bytes}, growing it if needed. */
    ByteBuffer cleared(int bytes) {
        if (buffer.capacity() < bytes) {
            BufferUtil.free(buffer);
            buffer = ByteBuffer.allocateDirect(Math.max(bytes, Math.min(SPAN_BYTES_MAX, buffer.capacity() * 2)));
            view.wrap(buffer);
        }
        return buffer.clear().limit(bytes);
    }

    int checksumOf(int index, int length) {
        return checksumOf(buffer, index, length);
    }

    int checksumOf(ByteBuffer bytes, int index, int length) {
        return checksum.of(bytes, index, length);
    }

    void shrink() {
        if (expander != null) {
            expander.release();
        }
        if (buffer.capacity() > SPAN_BYTES_MAX) {
            BufferUtil.free(buffer);
            buffer = ByteBuffer.allocateDirect(SPAN_BYTES_MAX);
            view.wrap(buffer);
        }
    }

    @Override
    public void close() {
        if (nested != null) {
            nested.close();
        }
        view.wrap(0, 0);
        BufferUtil.free(buffer);
    }
}

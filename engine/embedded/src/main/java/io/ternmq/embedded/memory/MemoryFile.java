package io.ternmq.embedded.memory;

import io.ternmq.log.storage.MappedRegion;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntFunction;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An in-memory file made of pages. Thread-safe as the interface requires: reads and writes run concurrently, and size
 * changes are serialized. A region must be mapped before it is written.
 */
final class MemoryFile implements StorageFile {

    private static final int PAGE_BYTES = 64 * 1024;

    private final MemoryFileQuota budget;
    private final IntFunction<ByteBuffer> allocator;
    private volatile Content content = new Content(new ByteBuffer[0], 0);
    private boolean released;

    /** A snapshot of the file. Its size and its list of pages are fixed, but the bytes in the pages may change. */
    @SuppressWarnings("ArrayRecordComponent") // never compared or modified
    private record Content(ByteBuffer[] pages, long sizeBytes) {

        ByteBuffer page(long at) {
            return pages[(int) (at / PAGE_BYTES)];
        }

        Content withSize(long newSizeBytes) {
            return new Content(pages, newSizeBytes);
        }
    }

    MemoryFile(MemoryFileQuota budget) {
        this(budget, ByteBuffer::allocateDirect);
    }

    /** @param allocator allocates a zeroed buffer of the given size */
    MemoryFile(MemoryFileQuota budget, IntFunction<ByteBuffer> allocator) {
        this.budget = budget;
        this.allocator = allocator;
    }

    @Override
    public int read(ByteBuffer dst, long at) {
        Content now = content;
        long end = Math.min(now.sizeBytes(), at + dst.remaining());
        long next = at;
        while (next < end) {
            int offset = (int) (next % PAGE_BYTES);
            int count = (int) Math.min(end - next, PAGE_BYTES - offset);
            dst.put(dst.position(), now.page(next), offset, count);
            dst.position(dst.position() + count);
            next += count;
        }
        return (int) (next - at);
    }

    @Override
    public void write(ByteBuffer src, long at) throws IOException {
        if (!src.hasRemaining()) {
            return; // as on disk, an empty write does not extend the file
        }
        long next = at;
        Content now = ensureSize(at + src.remaining());
        while (src.hasRemaining()) {
            int offset = (int) (next % PAGE_BYTES);
            int count = Math.min(src.remaining(), PAGE_BYTES - offset);
            now.page(next).put(offset, src, src.position(), count);
            src.position(src.position() + count);
            next += count;
        }
    }

    @Override
    public void fsync() {
        // nothing to fsync
    }

    @Override
    public long size() {
        return content.sizeBytes();
    }

    @Override
    public synchronized void truncate(long size) {
        Content now = content;
        if (size >= now.sizeBytes()) {
            return;
        }
        int kept = pagesOf(size);
        content = new Content(Arrays.copyOf(now.pages(), kept), size);
        releasePages(now.pages().length - kept);
        if (size % PAGE_BYTES != 0) {
            clear(now.pages()[kept - 1], (int) (size % PAGE_BYTES));
        }
    }

    /**
     * A mapped region must be contiguous in memory, so the pages in the region are replaced by views into one new
     * buffer.
     */
    @Override
    public synchronized MappedRegion map(long at, int length) throws IOException {
        Content now = ensureSize(at + length);
        int first = (int) (at / PAGE_BYTES);
        int end = pagesOf(at + length);
        ByteBuffer whole = allocate((end - first) * PAGE_BYTES);
        ByteBuffer[] mapped = now.pages().clone();
        for (int i = first; i < end; i++) {
            whole.put((i - first) * PAGE_BYTES, mapped[i], 0, PAGE_BYTES);
            mapped[i] = whole.slice((i - first) * PAGE_BYTES, PAGE_BYTES);
        }
        content = new Content(mapped, now.sizeBytes());
        return new MemoryRegion(new UnsafeBuffer(whole, (int) (at % PAGE_BYTES), length));
    }

    @Override
    public void close() {
        // the content stays until the file is deleted
    }

    /** Called on deletion. Open handles can still use the pages, which no longer count against the quota. */
    synchronized void release() {
        releasePages(content.pages().length);
        released = true;
    }

    private synchronized Content ensureSize(long size) throws IOException {
        Content now = content;
        if (size > now.sizeBytes()) {
            int count = pagesOf(size);
            content = count > now.pages().length ? new Content(addPages(now.pages(), count), size) : now.withSize(size);
        }
        return content;
    }

    private ByteBuffer[] addPages(ByteBuffer[] pages, int count) throws IOException {
        int added = count - pages.length;
        if (!released) {
            budget.acquire((long) added * PAGE_BYTES);
        }
        try {
            ByteBuffer[] more = Arrays.copyOf(pages, count);
            for (int i = pages.length; i < count; i++) {
                more[i] = allocate(PAGE_BYTES);
            }
            return more;
        } catch (IOException e) {
            releasePages(added);
            throw e;
        }
    }

    private void releasePages(int pageCount) {
        if (!released) {
            budget.release((long) pageCount * PAGE_BYTES);
        }
    }

    private ByteBuffer allocate(int bytes) throws IOException {
        try {
            return allocator.apply(bytes);
        } catch (OutOfMemoryError e) {
            throw new IOException(
                    "memory: the process cannot allocate " + bytes
                            + " bytes; lower the setting 'memory', or raise the JVM's -XX:MaxDirectMemorySize",
                    e);
        }
    }

    private static int pagesOf(long size) {
        return (int) ((size + PAGE_BYTES - 1) / PAGE_BYTES);
    }

    private static void clear(ByteBuffer page, int from) {
        for (int i = from; i < PAGE_BYTES; i++) {
            page.put(i, (byte) 0);
        }
    }

    private record MemoryRegion(UnsafeBuffer buffer) implements MappedRegion {
        @Override
        public void fsync() {
            // nothing to fsync
        }

        @Override
        public void close() {
            // the memory belongs to the file
        }
    }
}

package io.ternmq.log.key;

import io.ternmq.log.storage.StorageFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Reads a run of {@link BatchRunLayout}, with one cached page for each section. Not thread-safe. */
final class BatchRunReader {
    static final int LOOKUP_PAGE_BYTES = 2048;
    /** Sorts after every entry. */
    static final long END = Long.MAX_VALUE;

    private final StorageFile file;
    private final BatchRunLayout layout;
    private final int pageBytes;
    private final Page rows;
    private final Page entries;
    private final Page buckets;
    private int nextEntry;
    private int currentBucket = -1;
    private int bucketEnd;

    BatchRunReader(StorageFile file, BatchRunLayout layout, int pageBytes) {
        this.file = file;
        this.layout = layout;
        this.pageBytes = pageBytes;
        rows = new Page();
        entries = new Page();
        buckets = new Page();
    }

    long position(int batch) throws IOException {
        return rows.read(BatchRunLayout.rowAt(batch), Long.BYTES);
    }

    long timeMs(int batch) throws IOException {
        return rows.read(BatchRunLayout.rowAt(batch) + Long.BYTES, Long.BYTES);
    }
    /** The result is in range even if the run is corrupt, because lookups do not verify the checksum. */
    private int bucketStart(int bucket) throws IOException {
        return (int) Math.min(layout.count(), buckets.read(layout.bucketAt(bucket), Integer.BYTES));
    }

    private long sortKey(int bucket, int entry) throws IOException {
        return layout.unpack(bucket, entries.read(layout.entryAt(entry), layout.entryBytes()));
    }

    void find(KeyQuery query) throws IOException {
        int bucket = layout.bucket(query.keyHash());
        int start = bucketStart(bucket);
        for (int i = bucketStart(bucket + 1) - 1; i >= start && !query.isFull(); i--) {
            long key = sortKey(bucket, i);
            int batch = BatchRunLayout.batch(key);
            if (BatchRunLayout.hash(key) == query.keyHash() && batch < layout.batchCount()) {
                query.offer(query.keyHash(), position(batch), timeMs(batch));
            }
        }
    }
    /** Returns the next sort key, or {@link #END}. */
    long next() throws IOException {
        if (nextEntry == layout.count()) {
            return END;
        }
        while (nextEntry >= bucketEnd) {
            currentBucket++;
            bucketEnd = bucketStart(currentBucket + 1);
        }
        return sortKey(currentBucket, nextEntry++);
    }
    /** Computes the CRC-32C of everything after the header. */
    int crc() throws IOException {
        CRC32C crc = new CRC32C();
        for (long at = KeyRunLayout.HEADER_BYTES; at < layout.fileBytes(); at += pageBytes) {
            entries.load(at);
            crc.update(entries.bytes.array(), 0, (int) Math.min(pageBytes, layout.fileBytes() - at));
        }
        return (int) crc.getValue();
    }

    private final class Page {
        /** Overlaps the next page, so that no value is split. */
        private final ByteBuffer bytes = ByteBuffer.allocate(pageBytes + Long.BYTES);

        private long start = -pageBytes;

        long read(long at, int width) throws IOException {
            if (at < start || at >= start + pageBytes) {
                load(at - at % pageBytes);
            }
            return bytes.getLong((int) (at - start)) >>> (Long.SIZE - width * Byte.SIZE);
        }

        void load(long at) throws IOException {
            int wanted = (int) Math.min(bytes.capacity(), layout.fileBytes() - at);
            int readBytes = file.read(bytes.clear().limit(wanted), at);
            if (readBytes < wanted) {
                throw new EOFException("key run: " + readBytes + " bytes (expected: " + wanted + ")");
            }
            bytes.clear();
            start = at;
        }
    }
}

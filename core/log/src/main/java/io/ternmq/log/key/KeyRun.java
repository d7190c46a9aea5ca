package io.ternmq.log.key;

import io.ternmq.log.index.CorruptIndexException;
import io.ternmq.log.index.LogBounds;
import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/** An open, reference-counted run file. Any thread may read it between {@link #tryAcquire} and {@link #release}. */
final class KeyRun {
    private static final int SAMPLE_COUNT = 32;

    private final LogDirectory directory;
    private final StorageFile file;
    private final KeyRunSpan span;
    private final AtomicInteger refCount = new AtomicInteger(1);
    private volatile boolean deleteAtEnd;
    private volatile boolean corrupt;

    private KeyRun(LogDirectory directory, StorageFile file, KeyRunSpan span) {
        this.directory = directory;
        this.file = file;
        this.span = span;
    }

    /** @throws CorruptIndexException if its header, size or name is invalid */
    static KeyRun open(LogDirectory directory, String name) throws IOException {
        StorageFile file = directory.open(name, OpenMode.READ);
        try {
            ByteBuffer header = ByteBuffer.allocate(KeyRunLayout.HEADER_BYTES);
            file.read(header, 0);
            KeyRunSpan span = KeyRunSpan.fromHeader(header.flip());
            long expectedBytes = span.hasBatches()
                    ? BatchRunLayout.of(span).fileBytes()
                    : KeyRunLayout.HEADER_BYTES + span.count() * KeyRunLayout.ENTRY_BYTES;
            if (file.size() != expectedBytes || !span.fileName().equals(name)) {
                throw new CorruptIndexException(name + ": " + file.size() + " bytes of " + span.fileName()
                        + " (expected: " + expectedBytes + ")");
            }
            return new KeyRun(directory, file, span);
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    KeyRunSpan span() {
        return span;
    }

    /** Fails for a corrupt run and excludes it from merging. Lookups still use it: callers verify the results. */
    void checkCrc(int crc) throws CorruptIndexException {
        if (crc != span.entriesCrc()) {
            corrupt = true;
            throw new CorruptIndexException(span.fileName() + ": CRC-32C " + Integer.toHexString(crc) + " (expected: "
                    + Integer.toHexString(span.entriesCrc()) + ")");
        }
    }

    BatchRunReader batchReader(int pageBytes) {
        return new BatchRunReader(file, BatchRunLayout.of(span), pageBytes);
    }

    boolean isMergeable(int level, long endPosition) {
        return !corrupt && span.level() == level && span.lastPosition() < endPosition;
    }

    /** Returns whether the run can be merged with a neighbour of any level. */
    boolean isMergeable(long endPosition) {
        return isMergeable(span.level(), endPosition);
    }

    /** Estimates from a sample whether most entries point to deleted records. */
    boolean isMostlyDeleted(PositionRanges deleted) throws IOException {
        long count = span.hasBatches() ? span.batchCount() - 1 : span.count(); // a merge keeps the last batch
        int sampleCount = (int) Math.min(count, SAMPLE_COUNT);
        BatchRunReader batches = span.hasBatches() ? batchReader(BatchRunReader.LOOKUP_PAGE_BYTES) : null;
        KeyRunCursor cursor = cursor(SAMPLE_COUNT);
        int deletedCount = 0;
        for (int i = 0; i < sampleCount; i++) {
            if (batches == null) {
                cursor.moveTo(i * count / sampleCount);
            }
            long position = batches == null ? cursor.position() : batches.position((int) (i * count / sampleCount));
            deletedCount += deleted.contains(position) ? 1 : 0;
        }
        return deletedCount > sampleCount / 2;
    }

    /** Returns a cursor that is valid while the caller holds a reference. */
    KeyRunCursor cursor(int pageEntryCount) {
        return new KeyRunCursor(file, span.count(), pageEntryCount);
    }

    /**
     * Acquires a reference. Returns false if the run is closed; the index then has a newer snapshot of its runs, and
     * the caller should use that snapshot.
     */
    boolean tryAcquire() {
        int count = refCount.get();
        while (count > 0) {
            if (refCount.compareAndSet(count, count + 1)) {
                return true;
            }
            count = refCount.get();
        }
        return false;
    }

    void release() {
        if (refCount.decrementAndGet() == 0) {
            try {
                file.close();
                if (deleteAtEnd) {
                    directory.delete(span.fileName());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(span.fileName(), e);
            }
        }
    }

    /** Releases the index's reference; the file is deleted when the last reader finishes. */
    void retire() {
        deleteAtEnd = true;
        release();
    }

    void find(KeyQuery query) throws IOException {
        if (query.toTimeMs() < span.minTimeMs() || query.fromTimeMs() > span.maxTimeMs()) {
            return;
        }
        if (span.hasBatches()) {
            batchReader(BatchRunReader.LOOKUP_PAGE_BYTES).find(query);
            return;
        }
        KeyRunCursor cursor = cursor(KeyRunCursor.LOOKUP_PAGE_ENTRY_COUNT);
        long prefix = KeyRunLayout.prefix(query.keyHash());
        for (long i = cursor.firstAfter(prefix, query.toTimeMs()) - 1; i >= 0 && !query.isFull(); i--) {
            cursor.moveTo(i);
            if (KeyRunLayout.prefix(cursor.hash()) != prefix || cursor.timeMs() < query.fromTimeMs()) {
                return;
            }
            query.offer(cursor.hash(), cursor.position(), cursor.timeMs());
        }
    }

    /** Looks up the hashes that were not found in newer runs. */
    void findNewest(KeyBatch batch, LogBounds bounds) throws IOException {
        KeyRunCursor cursor = cursor(KeyRunCursor.LOOKUP_PAGE_ENTRY_COUNT);
        for (int i = 0; i < batch.count(); i++) {
            if (batch.newest(batch.hash(i)) == KeyBatch.NONE) {
                findNewest(batch.hash(i), batch, cursor, bounds);
            }
        }
    }

    private static void findNewest(long hash, KeyBatch batch, KeyRunCursor cursor, LogBounds bounds)
            throws IOException {
        long prefix = KeyRunLayout.prefix(hash);
        for (long i = cursor.firstAfter(prefix, Long.MAX_VALUE) - 1; i >= 0; i--) {
            cursor.moveTo(i);
            boolean isOlder =
                    KeyRunLayout.prefix(cursor.hash()) != prefix || cursor.position() < bounds.startPosition();
            if (isOlder) {
                return;
            }
            if (cursor.hash() == hash
                    && cursor.position() < bounds.committedPosition()
                    && !bounds.deleted().contains(cursor.position())) {
                batch.offer(hash, cursor.position());
                return;
            }
        }
    }
}

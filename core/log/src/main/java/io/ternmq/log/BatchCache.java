package io.ternmq.log;

import io.ternmq.protocol.batch.DecompressedBatch;
import io.ternmq.protocol.message.MessageRecord;
import java.lang.ref.SoftReference;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The batches that were last decompressed, for consumers that take a batch in several reads. The references are soft, so
 * that the caches of many shards yield to what the memory budget has promised.
 *
 * <p>A fair group scans its whole backlog for keys. Batches that were only scanned have a small part of the cache, so
 * that such a scan neither fills the heap nor evicts the batches that other groups are reading. Thread-safe.
 */
final class BatchCache {
    private static final long BYTES_MAX = 32 << 20;
    private static final int HEAP_SHARE = 16;
    private static final int SCANNED_SHARE = 8;

    private final long bytesMax = Math.min(BYTES_MAX, Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    private final Part scanned = new Part(bytesMax / SCANNED_SHARE);
    private final Part read = new Part(bytesMax - bytesMax / SCANNED_SHARE);

    private record Cached(SoftReference<DecompressedBatch> batch, int bytes) {}

    synchronized @Nullable DecompressedBatch get(long position, boolean isScan) {
        DecompressedBatch batch = read.get(position);
        if (batch == null) {
            batch = scanned.get(position);
            if (batch != null && !isScan) {
                scanned.remove(position);
                read.put(batch);
            }
        }
        return batch;
    }

    /** @param stored has passed its checksum */
    DecompressedBatch decompress(MessageRecord stored, boolean isScan) {
        DecompressedBatch batch = get(stored.position(), isScan);
        if (batch == null) {
            batch = new DecompressedBatch(stored);
            if (batch.count() > 1) {
                put(batch, isScan);
            }
        }
        return batch;
    }

    private synchronized void put(DecompressedBatch batch, boolean isScan) {
        (isScan ? scanned : read).put(batch);
    }

    private static final class Part {
        /** By position, the least recently used first. */
        private final Map<Long, Cached> batches = new LinkedHashMap<>(16, 0.75f, true);

        private final long bytesMax;
        private long bytes;

        Part(long bytesMax) {
            this.bytesMax = bytesMax;
        }

        @Nullable
        DecompressedBatch get(long position) {
            Cached cached = batches.get(position);
            return cached == null ? null : cached.batch.get();
        }

        void remove(long position) {
            Cached removed = batches.remove(position);
            bytes -= removed == null ? 0 : removed.bytes;
        }

        void put(DecompressedBatch batch) {
            remove(batch.position());
            batches.put(batch.position(), new Cached(new SoftReference<>(batch), batch.heapBytes()));
            bytes += batch.heapBytes();
            for (Iterator<Cached> oldest = batches.values().iterator(); bytes > bytesMax && batches.size() > 1; ) {
                bytes -= oldest.next().bytes;
                oldest.remove();
            }
        }
    }
}

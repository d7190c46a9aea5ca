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
 * that the caches of many shards yield to what the memory budget has promised. Thread-safe.
 */
final class BatchCache {
    private static final long BYTES_MAX = 32 << 20;
    private static final int HEAP_SHARE = 16;

    private final long bytesMax = Math.min(BYTES_MAX, Runtime.getRuntime().maxMemory() / HEAP_SHARE);

    /** By position, the least recently used first. */
    private final Map<Long, Cached> batches = new LinkedHashMap<>(16, 0.75f, true);

    private long bytes;

    private record Cached(SoftReference<DecompressedBatch> batch, int bytes) {}

    synchronized @Nullable DecompressedBatch get(long position) {
        Cached cached = batches.get(position);
        return cached == null ? null : cached.batch.get();
    }

    /** @param stored has passed its checksum */
    DecompressedBatch decompress(MessageRecord stored) {
        DecompressedBatch batch = get(stored.position());
        if (batch == null) {
            batch = new DecompressedBatch(stored);
            if (batch.count() > 1) {
                put(batch);
            }
        }
        return batch;
    }

    private synchronized void put(DecompressedBatch batch) {
        Cached replaced = batches.put(batch.position(), new Cached(new SoftReference<>(batch), batch.heapBytes()));
        bytes += batch.heapBytes() - (replaced == null ? 0 : replaced.bytes);
        for (Iterator<Cached> oldest = batches.values().iterator(); bytes > bytesMax && batches.size() > 1; ) {
            bytes -= oldest.next().bytes;
            oldest.remove();
        }
    }
}

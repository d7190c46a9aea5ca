package io.ternmq.broker.receive;

import io.ternmq.log.LogReader;
import io.ternmq.log.MarkerSink;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.entry.ControlRecordLayout;
import io.ternmq.log.entry.EntryView;
import io.ternmq.log.index.Marker;
import io.ternmq.protocol.receive.TransactionMarker;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.TransactionEnded;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import org.agrona.collections.MutableLong;
import org.jspecify.annotations.Nullable;

/**
 * Finds the producer and outcome of a transaction's marker. They are in the record before the transaction's markers,
 * which can only be verified with its whole log entry, so the results are cached for the other partitions and
 * consumers. Thread-safe.
 */
final class MarkerOutcomes {

    private static final int CACHED_MAX = 1_024;

    /** Bounds the work of a read whose markers are in many large entries. */
    private static final long ENTRIES_BYTES_MAX = 8 << 20;

    private final LogReader reader;

    /** By the position of the record. Guarded by this, like {@link #arrivals}. */
    private final NavigableMap<Long, Ending> cache = new TreeMap<>();

    private final Queue<Long> arrivals = new ArrayDeque<>();

    /** @param lastPosition that of the transaction's last marker */
    private record Ending(TransactionEnded outcome, long timeMs, long lastPosition) {}

    MarkerOutcomes(LogReader reader) {
        this.reader = reader;
    }

    /** Returns a sink for one read, which adds to the list. It skips a marker whose entry is deleted or corrupt. */
    MarkerSink sink(List<TransactionMarker> markers, int bytesMax, ReadScratch scratch) {
        var entriesBytes = new MutableLong();
        NavigableMap<Long, Ending> loaded = new TreeMap<>();
        return (offset, position) -> {
            if (markers.size() * TransactionMarker.BYTES >= bytesMax || entriesBytes.get() >= ENTRIES_BYTES_MAX) {
                return false;
            }
            Ending ending = cached(position);
            if (ending == null) {
                loaded.clear();
                reader.visitEntry(position, scratch, entry -> {
                    entriesBytes.addAndGet(entry.totalBytes());
                    decode(entry, loaded);
                });
                loaded.forEach(this::cache);
                ending = find(loaded, position);
            }
            if (ending != null) {
                markers.add(new TransactionMarker(
                        offset, ending.outcome.producerId(), ending.outcome.isCommit(), ending.timeMs));
            }
            return true;
        };
    }

    private static void decode(EntryView entry, Map<Long, Ending> endings) {
        TransactionEnded outcome = null;
        long position = 0;
        for (entry.beginRows(); entry.nextRow(); ) {
            if (entry.kind() == TransactionEnded.KIND && entry.isRecordValid()) {
                position = entry.recordPosition();
                outcome = TransactionEnded.decode(new RecordInput(
                        entry.buffer(),
                        entry.recordIndex() + ControlRecordLayout.PAYLOAD,
                        entry.recordBytes() - ControlRecordLayout.PAYLOAD));
            } else if (entry.kind() == Marker.KIND && outcome != null) {
                endings.put(position, new Ending(outcome, entry.timeMs(), entry.recordPosition()));
            } else {
                outcome = null;
            }
        }
    }

    private static @Nullable Ending find(NavigableMap<Long, Ending> endings, long markerPosition) {
        Map.Entry<Long, Ending> before = endings.lowerEntry(markerPosition);
        return before != null && markerPosition <= before.getValue().lastPosition ? before.getValue() : null;
    }

    private synchronized @Nullable Ending cached(long markerPosition) {
        return find(cache, markerPosition);
    }

    private synchronized void cache(long position, Ending ending) {
        if (cache.put(position, ending) == null) {
            arrivals.add(position);
        }
        if (arrivals.size() > CACHED_MAX) {
            cache.remove(arrivals.remove());
        }
    }
}

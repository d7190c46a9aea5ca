package io.ternmq.shard.participant;

import io.ternmq.log.LogReader;
import io.ternmq.log.MarkerSink;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.entry.ControlRecordLayout;
import io.ternmq.log.entry.EntryView;
import io.ternmq.log.index.Marker;
import io.ternmq.log.index.MovedMarker;
import io.ternmq.protocol.receive.TransactionMarker;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.TransactionEnded;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the producer and outcome of a transaction's marker. They are in the record before the transaction's markers,
 * or in a moved marker itself. A record can only be verified with its whole log entry, so the results are cached for
 * the other partitions and consumers. Thread-safe.
 */
public final class MarkerOutcomes {

    private static final int CACHED_MAX = 1_024;

    /** Bounds the work of a read whose markers are in many large entries. */
    private static final long ENTRIES_BYTES_MAX = 8 << 20;

    private final LogReader reader;

    /** By the position of the record. Guarded by this, like {@link #arrivals}. */
    private final NavigableMap<Long, Ending> cache = new TreeMap<>();

    private final Queue<Long> arrivals = new ArrayDeque<>();

    /** @param lastPosition that of the transaction's last marker */
    private record Ending(long producerId, boolean isCommit, long timeMs, long lastPosition) {}

    public MarkerOutcomes(LogReader reader) {
        this.reader = reader;
    }

    /** Returns a sink for one read, which adds to the list. It skips a marker whose entry is deleted or corrupt. */
    public MarkerSink sink(List<TransactionMarker> markers, int bytesMax, ReadScratch scratch) {
        Lookup lookup = lookup(scratch);
        return (offset, position) -> {
            if (markers.size() * TransactionMarker.BYTES >= bytesMax || lookup.readBytes >= ENTRIES_BYTES_MAX) {
                return false;
            }
            TransactionMarker marker = lookup.marker(offset, position);
            return marker == null || markers.add(marker);
        };
    }

    public Lookup lookup(ReadScratch scratch) {
        return new Lookup(scratch);
    }

    /** Finds one marker after the other. Not thread-safe. */
    public final class Lookup {
        private final ReadScratch scratch;

        /** The last entry that was read, which may have more markers than the cache. */
        private final NavigableMap<Long, Ending> loaded = new TreeMap<>();

        private long readBytes;

        private Lookup(ReadScratch scratch) {
            this.scratch = scratch;
        }

        /** Returns the size of the entries that were read so far. */
        public long readBytes() {
            return readBytes;
        }

        /** Returns null if the marker's entry is deleted or corrupt. */
        public @Nullable TransactionMarker marker(long offset, long position) {
            Ending ending = find(loaded, position);
            ending = ending == null ? cached(position) : ending;
            if (ending == null) {
                loaded.clear();
                reader.visitEntry(position, scratch, entry -> {
                    readBytes += entry.totalBytes();
                    decode(entry, loaded);
                });
                loaded.forEach(MarkerOutcomes.this::cache);
                ending = find(loaded, position);
            }
            return ending == null
                    ? null
                    : new TransactionMarker(offset, ending.producerId, ending.isCommit, ending.timeMs);
        }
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
                endings.put(
                        position,
                        new Ending(outcome.producerId(), outcome.isCommit(), entry.timeMs(), entry.recordPosition()));
            } else if (entry.kind() == MovedMarker.KIND && entry.isRecordValid()) {
                MovedMarker moved = entry.movedMarker();
                endings.put(
                        entry.recordPosition(),
                        new Ending(moved.producerId(), moved.isCommit(), moved.timeMs(), entry.recordPosition()));
            } else {
                outcome = null;
            }
        }
    }

    private static @Nullable Ending find(NavigableMap<Long, Ending> endings, long markerPosition) {
        Map.Entry<Long, Ending> before = endings.floorEntry(markerPosition);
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

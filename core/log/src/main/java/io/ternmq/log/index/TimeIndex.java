package io.ternmq.log.index;

import io.ternmq.log.storage.SliceInput;
import io.ternmq.log.storage.SliceOutput;
import java.util.List;
import java.util.function.IntToLongFunction;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;

/**
 * Bounds the producer timestamps in chunks of each queue's offsets, so that a search by time can skip them. The bounds
 * stay true when messages are moved or deleted. Offsets without a chunk must be read, so any part can be dropped. The
 * index has no files: checkpoints hold it, and replay continues it.
 *
 * <pre>
 *   slice   per queue: number 4 · chunk count 4 · the chunks · the open chunk, which may be empty
 *   chunk   first offset 8 · end offset 8 · greatest timestamp 8 · bytes 8
 * </pre>
 *
 * <p>Writer thread only, except for the synchronized methods.
 */
public final class TimeIndex {
    /** Beyond one for each queue. That is 2 MB of heap, and 1 MB of a checkpoint. Chunks grow with the log instead. */
    private static final int CHUNKS_MAX = 32_768;

    private static final long CHUNK_BYTES_MIN = 16 * 1024;
    private static final int QUEUES_PER_SLICE = 4_096;

    private final int chunksMax;
    private final long chunkBytesMin;
    private final Int2ObjectHashMap<OpenChunk> open = new Int2ObjectHashMap<>();
    private final Int2ObjectHashMap<TimeChunks> closed = new Int2ObjectHashMap<>();
    private int chunkCount;
    private volatile long chunkBytes;
    private int[] slicedQueues = {};

    /** A queue's newest messages, which searches always read. */
    private static final class OpenChunk {
        long begin;
        long end;
        long maxMs = Long.MIN_VALUE;
        long bytes;

        TimeChunk toChunk() {
            return new TimeChunk(begin, end, maxMs, bytes);
        }

        void set(TimeChunk chunk) {
            begin = chunk.begin();
            end = chunk.end();
            maxMs = chunk.maxMs();
            bytes = chunk.bytes();
        }
    }

    public TimeIndex() {
        this(CHUNKS_MAX, CHUNK_BYTES_MIN);
    }

    TimeIndex(int chunksMax, long chunkBytesMin) {
        this.chunksMax = chunksMax;
        this.chunkBytesMin = chunkBytesMin;
        this.chunkBytes = chunkBytesMin;
    }

    /**
     * Adds a record with {@code count} messages, unless a restored slice includes it. No message since the queue's
     * previous record may be left out; call {@link #clear} if one may be.
     */
    public void add(int queueNo, long offset, int count, long maxMs, int bytes) {
        OpenChunk chunk = open.get(queueNo);
        if (chunk == null) {
            chunk = new OpenChunk();
            chunk.begin = offset;
            open.put(queueNo, chunk);
        } else if (offset < chunk.end) {
            return;
        }
        chunk.end = offset + count;
        chunk.maxMs = Math.max(chunk.maxMs, maxMs);
        chunk.bytes += bytes;
        if (chunk.bytes >= chunkBytes) {
            put(queueNo, chunk.toChunk());
            chunk.set(new TimeChunk(chunk.end, chunk.end, Long.MIN_VALUE, 0));
        }
    }

    /** Stores a chunk, all of whose messages the caller has seen. */
    public synchronized void put(int queueNo, TimeChunk chunk) {
        TimeChunks chunks = closed.computeIfAbsent(queueNo, absent -> new TimeChunks());
        chunkCount -= chunks.all().size();
        chunks.put(chunk);
        chunkCount += chunks.all().size();
        if (chunkCount - closed.size() > chunksMax) {
            merge();
        }
    }

    private void merge() {
        for (long bytes = chunkBytes; chunkCount - closed.size() > chunksMax / 4 * 3; bytes += bytes / 2 + 1) {
            chunkBytes = bytes;
            chunkCount = 0;
            for (TimeChunks chunks : closed.values()) {
                chunks.merge(bytes);
                chunkCount += chunks.all().size();
            }
        }
    }

    /** Returns the first offsets from the given one on at which a message may have at least this timestamp. */
    public synchronized TimeChunk next(int queueNo, long fromOffset, long timestampMs) {
        return chunks(queueNo).next(fromOffset, timestampMs);
    }

    /** Returns the greatest bound below a timestamp from an offset on, or {@link Long#MIN_VALUE}. */
    public synchronized long greatestBelow(int queueNo, long fromOffset, long timestampMs) {
        return chunks(queueNo).greatestBelow(fromOffset, timestampMs);
    }

    private TimeChunks chunks(int queueNo) {
        TimeChunks chunks = closed.get(queueNo);
        return chunks == null ? new TimeChunks() : chunks;
    }

    synchronized int chunkCount() {
        return chunkCount;
    }

    public synchronized void clear() {
        open.clear();
        closed.clear();
        chunkCount = 0;
    }

    /** Begins a checkpoint, and returns the number of its slices. */
    public synchronized int beginSlices() {
        var queueNos = new IntHashSet();
        open.forEachInt((queueNo, chunk) -> queueNos.add(queueNo));
        closed.forEachInt((queueNo, chunks) -> queueNos.add(queueNo));
        slicedQueues = queueNos.stream().mapToInt(Integer::intValue).sorted().toArray();
        if (chunkCount - closed.size() < chunksMax / 4) {
            chunkBytes = Math.max(chunkBytesMin, chunkBytes / 2);
        }
        return (slicedQueues.length + QUEUES_PER_SLICE - 1) / QUEUES_PER_SLICE;
    }

    /**
     * Drops the chunks of deleted messages from a slice's queues, and writes the others.
     *
     * @param firstOffsets each queue's first retained offset; {@link Long#MAX_VALUE} if it has no messages
     */
    public synchronized void writeSlice(int slice, IntToLongFunction firstOffsets, SliceOutput out) {
        int end = Math.min(slicedQueues.length, (slice + 1) * QUEUES_PER_SLICE);
        for (int i = slice * QUEUES_PER_SLICE; i < end; i++) {
            int queueNo = slicedQueues[i];
            deleteBefore(queueNo, firstOffsets.applyAsLong(queueNo));
            List<TimeChunk> chunks = chunks(queueNo).all();
            OpenChunk newest = open.get(queueNo);
            if (newest != null || !chunks.isEmpty()) {
                out.writeInt(queueNo);
                out.writeInt(chunks.size());
                chunks.forEach(chunk -> chunk.write(out));
                (newest == null ? new OpenChunk() : newest).toChunk().write(out);
            }
        }
    }

    private void deleteBefore(int queueNo, long offset) {
        TimeChunks chunks = chunks(queueNo);
        chunkCount -= chunks.all().size();
        chunks.deleteBefore(offset);
        chunkCount += chunks.all().size();
        if (chunks.all().isEmpty()) {
            closed.remove(queueNo);
        }
        OpenChunk newest = open.get(queueNo);
        if (newest != null && newest.end <= offset) {
            open.remove(queueNo);
        }
    }

    public void restoreSlice(SliceInput in) {
        while (in.remaining() > 0) {
            int queueNo = in.readInt();
            for (int left = in.readInt(); left > 0; left--) {
                put(queueNo, TimeChunk.read(in));
            }
            TimeChunk newest = TimeChunk.read(in);
            if (newest.end() > 0) {
                open.computeIfAbsent(queueNo, absent -> new OpenChunk()).set(newest);
            }
        }
    }
}

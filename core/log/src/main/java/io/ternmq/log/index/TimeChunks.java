package io.ternmq.log.index;

import java.util.ArrayList;
import java.util.List;

/** A queue's disjoint chunks, in the order of their offsets. Nothing is known about the gaps. Not thread-safe. */
final class TimeChunks {
    private final List<TimeChunk> chunks = new ArrayList<>(1);

    List<TimeChunk> all() {
        return chunks;
    }

    /** Replaces what is known about the chunk's offsets. */
    void put(TimeChunk chunk) {
        List<TimeChunk> overlapped = chunks.subList(indexAfter(chunk.begin()), chunks.size());
        int count = 0;
        while (count < overlapped.size() && overlapped.get(count).begin() < chunk.end()) {
            count++;
        }
        List<TimeChunk> parts = new ArrayList<>(List.of(chunk));
        if (count > 0) {
            TimeChunk first = overlapped.get(0);
            TimeChunk last = overlapped.get(count - 1);
            if (first.begin() < chunk.begin()) {
                parts.add(0, first.clip(first.begin(), chunk.begin()));
            }
            if (last.end() > chunk.end()) {
                parts.add(last.clip(chunk.end(), last.end()));
            }
        }
        overlapped.subList(0, count).clear();
        overlapped.addAll(0, parts);
    }

    /** See {@link TimeIndex#next}. */
    TimeChunk next(long fromOffset, long timestampMs) {
        long offset = fromOffset;
        for (int i = indexAfter(fromOffset); i < chunks.size(); i++) {
            TimeChunk chunk = chunks.get(i);
            if (chunk.begin() > offset) {
                return new TimeChunk(offset, chunk.begin(), TimeChunk.UNKNOWN, 0);
            } else if (chunk.maxMs() >= timestampMs) {
                return chunk.clip(offset, chunk.end());
            }
            offset = chunk.end();
        }
        return new TimeChunk(offset, Long.MAX_VALUE, TimeChunk.UNKNOWN, 0);
    }

    long greatestBelow(long fromOffset, long timestampMs) {
        long greatest = Long.MIN_VALUE;
        for (TimeChunk chunk : chunks.subList(indexAfter(fromOffset), chunks.size())) {
            greatest = chunk.maxMs() < timestampMs ? Math.max(greatest, chunk.maxMs()) : greatest;
        }
        return greatest;
    }

    void deleteBefore(long offset) {
        chunks.subList(0, indexAfter(offset)).clear();
    }

    /** Joins neighbours as far as they fit into this size. */
    void merge(long bytesMax) {
        int last = 0;
        for (int i = 1; i < chunks.size(); i++) {
            TimeChunk joined = chunks.get(last).join(chunks.get(i));
            if (joined.bytes() <= bytesMax) {
                chunks.set(last, joined);
            } else {
                chunks.set(++last, chunks.get(i));
            }
        }
        chunks.subList(last + 1, chunks.size()).clear();
    }

    /** Returns the index of the first chunk that ends after the offset. */
    private int indexAfter(long offset) {
        int low = 0;
        int high = chunks.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (chunks.get(middle).end() > offset) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}

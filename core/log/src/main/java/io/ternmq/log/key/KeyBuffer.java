package io.ternmq.log.key;

import io.ternmq.log.index.LogBounds;
import io.ternmq.log.index.PositionRanges;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An unsorted off-heap buffer of the newest keys. The shard thread appends until the buffer is sealed. The buffer is
 * then written to a sorted file (a run) and reused.
 *
 * <p>Readers on any thread scan the buffer optimistically, and afterwards check that its generation is unchanged. On
 * reuse, the generation is incremented before the first entry is overwritten.
 */
final class KeyBuffer implements UnsortedKeys, AutoCloseable {
    /** An entry's number must fit into 16 bits, because the sorter packs it into the low bits of the entry's hash. */
    static final int ENTRY_COUNT_MAX = 1 << 16;

    private final UnsafeBuffer entries;
    private final int capacity;
    private volatile int generation;
    /** Set with release semantics, which avoids a memory fence per key on the shard thread. */
    private final AtomicInteger count = new AtomicInteger();

    private volatile boolean sealed;
    private int generationCount;
    private long positionBefore;

    /** @param capacity number of entries, at most {@link #ENTRY_COUNT_MAX} */
    KeyBuffer(int capacity) {
        this.capacity = capacity;
        this.entries = new UnsafeBuffer(ByteBuffer.allocateDirect(capacity * KeyRunLayout.ENTRY_BYTES));
    }

    /**
     * Clears the buffer for reuse.
     *
     * @param lastPosition position of the last record in the preceding buffer
     */
    void begin(long lastPosition) {
        generationCount++;
        generation = generationCount;
        VarHandle.releaseFence();
        count.set(0);
        sealed = false;
        positionBefore = lastPosition;
    }

    @Override
    public boolean hasCapacityFor(int added) {
        return count.getPlain() + added <= capacity;
    }

    /** Appends all keys of one record together, so that they end up in the same index file. */
    void append(long[] hashes, int hashCount, long position, long timeMs) {
        int begin = count.getPlain();
        for (int i = 0; i < hashCount; i++) {
            int index = (begin + i) * KeyRunLayout.ENTRY_BYTES;
            entries.putLong(index + KeyRunLayout.HASH, hashes[i]);
            entries.putLong(index + KeyRunLayout.POSITION, position);
            entries.putLong(index + KeyRunLayout.TIME, timeMs);
        }
        count.setRelease(begin + hashCount);
    }

    @Override
    public void seal() {
        sealed = true;
    }

    @Override
    public boolean isSealed() {
        return sealed;
    }

    int count() {
        return count.get();
    }

    long hash(int i) {
        return entries.getLong(i * KeyRunLayout.ENTRY_BYTES + KeyRunLayout.HASH);
    }

    long position(int i) {
        return entries.getLong(i * KeyRunLayout.ENTRY_BYTES + KeyRunLayout.POSITION);
    }

    long timeMs(int i) {
        return entries.getLong(i * KeyRunLayout.ENTRY_BYTES + KeyRunLayout.TIME);
    }

    long positionBefore() {
        return positionBefore;
    }

    @Override
    public int generation() {
        return generation;
    }

    /**
     * Returns whether the buffer still has the given generation. If so, the buffer has not been reused, and the data
     * just read from it is valid.
     */
    @Override
    public boolean validate(int expectedGeneration) {
        VarHandle.acquireFence();
        return generation == expectedGeneration;
    }

    @Override
    public void find(KeyQuery query) {
        for (int i = count() - 1; i >= 0 && !query.isFull(); i--) {
            if (hash(i) == query.keyHash()) {
                query.offer(query.keyHash(), position(i), timeMs(i));
            }
        }
    }

    void findNewest(KeyBatch batch, LogBounds bounds) {
        PositionRanges deleted = bounds.deleted();
        long end = bounds.committedPosition();
        int entryCount = count();
        for (int i = 0; i < entryCount; i++) {
            long position = position(i);
            if (position < end && !deleted.contains(position)) {
                batch.offer(hash(i), position);
            }
        }
    }

    @Override
    public void close() {
        BufferUtil.free(entries);
    }
}

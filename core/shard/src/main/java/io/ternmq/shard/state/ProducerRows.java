package io.ternmq.shard.state;

import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One part of the {@link ProducerTable}: a row of longs for each pair of a producer and a partition, and a hash index
 * over the rows. Rows stay in the order in which they were added. Shard thread only.
 */
final class ProducerRows {
    static final int ABSENT = -1;

    // The columns of a row. ProducerBatches defines all but the producer id and the queue number.
    static final int PRODUCER_ID = 0;
    static final int QUEUE_NO_AND_SEQUENCE = 1;
    private static final int COLUMNS = 4;

    /** The arrays grow by this fraction, which {@link HeapBytes#PRODUCER} includes. */
    private static final int GROWTH_DIVISOR = 16;

    private static final long MIX = 0xD6E8_FEB8_6659_FD93L;

    /** Differs between tables, so that a client cannot choose producer ids that collide. Nothing stored depends on it. */
    private final long seed = System.identityHashCode(this) * MIX;

    private long[] cells = {};
    private int[] renewalDelaysMs = {};
    private byte[] @Nullable [] histories = {};

    /** Open addressing. A slot holds a row's number plus one, or 0. */
    private int[] index = {0};

    private int size;
    private int historyCount;

    int size() {
        return size;
    }

    long get(int row, int column) {
        return cells[row * COLUMNS + column];
    }

    void set(int row, int column, long value) {
        cells[row * COLUMNS + column] = value;
    }

    int renewalDelayMs(int row) {
        return renewalDelaysMs[row];
    }

    void setRenewalDelayMs(int row, int delayMs) {
        renewalDelaysMs[row] = delayMs;
    }

    byte @Nullable [] history(int row) {
        return histories[row];
    }

    void setHistory(int row, byte @Nullable [] history) {
        historyCount += (history == null ? 0 : 1) - (histories[row] == null ? 0 : 1);
        histories[row] = history;
    }

    /** Returns the number of rows that have a history. */
    int historyCount() {
        return historyCount;
    }

    int queueNo(int row) {
        return (int) (get(row, QUEUE_NO_AND_SEQUENCE) >> Integer.SIZE);
    }

    IntStream rows() {
        return IntStream.range(0, size);
    }

    /** Returns the pair's row, or {@link #ABSENT}. */
    int find(int queueNo, long producerId) {
        return index[slotOf(queueNo, producerId)] - 1;
    }

    /** Adds a row for a pair that has none. The caller must store its batches. */
    int add(int queueNo, long producerId) {
        if (size == histories.length) {
            resize();
        }
        int row = size++;
        set(row, PRODUCER_ID, producerId);
        set(row, QUEUE_NO_AND_SEQUENCE, (long) queueNo << Integer.SIZE);
        index[slotOf(queueNo, producerId)] = row + 1;
        return row;
    }

    /** Removes rows, renumbers the others and gives back the memory. The condition sees each row once. */
    void removeIf(IntPredicate condition) {
        int kept = 0;
        for (int row = 0; row < size; row++) {
            if (condition.test(row)) {
                setHistory(row, null);
            } else {
                System.arraycopy(cells, row * COLUMNS, cells, kept * COLUMNS, COLUMNS);
                renewalDelaysMs[kept] = renewalDelaysMs[row];
                histories[kept++] = histories[row];
            }
        }
        if (kept < size) {
            Arrays.fill(histories, kept, size, null);
            size = kept;
            resize();
        }
    }

    private void resize() {
        int capacity = size + size / GROWTH_DIVISOR + 1;
        cells = Arrays.copyOf(cells, capacity * COLUMNS);
        renewalDelaysMs = Arrays.copyOf(renewalDelaysMs, capacity);
        histories = Arrays.copyOf(histories, capacity);
        index = new int[capacity + capacity / 3 + 1];
        for (int row = 0; row < size; row++) {
            index[slotOf(queueNo(row), get(row, PRODUCER_ID))] = row + 1;
        }
    }

    /** Returns the slot of the index that holds the pair, or else the empty one where it belongs. */
    private int slotOf(int queueNo, long producerId) {
        int slot = Math.floorMod(hash(seed, queueNo, producerId), index.length);
        for (int row = index[slot] - 1;
                row != ABSENT && (get(row, PRODUCER_ID) != producerId || queueNo(row) != queueNo);
                row = index[slot] - 1) {
            slot = slot + 1 == index.length ? 0 : slot + 1;
        }
        return slot;
    }

    /** With the seed 0, this is part of the checkpoint format: it chooses a pair's slice. */
    static int hash(long seed, int queueNo, long producerId) {
        long hash = (producerId ^ seed) * MIX;
        hash = ((hash ^ (hash >>> Integer.SIZE)) + queueNo) * MIX;
        hash = (hash ^ (hash >>> Integer.SIZE)) * MIX;
        return (int) (hash >>> Integer.SIZE);
    }
}

package io.ternmq.shard.state;

import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.agrona.BitUtil;

/**
 * One part of the {@link ProducerTable}: a row of longs for each pair of a producer and a partition, and a hash index
 * over the rows. Rows stay in the order in which they were added. Shard thread only.
 */
final class ProducerRows {
    static final int ABSENT = -1;

    // The columns of a row. ProducerState defines those after the key.
    static final int PRODUCER_ID = 0;
    static final int QUEUE_NO_AND_EPOCH = 1;
    static final int COLUMNS = 14;

    /** The arrays grow by this fraction, which {@link HeapBytes#PRODUCER} includes. */
    private static final int GROWTH_DIVISOR = 8;

    private static final long MIX = 0xD6E8_FEB8_6659_FD93L;

    /** Differs between tables, so that a client cannot choose producer ids that collide. Nothing stored depends on it. */
    private final long seed = System.identityHashCode(this) * MIX;

    private long[] cells = {};
    private String[] topics = {};

    /** Open addressing. A slot holds a row's number plus one, or 0. */
    private int[] index = {0};

    private int size;

    int size() {
        return size;
    }

    long get(int row, int column) {
        return cells[row * COLUMNS + column];
    }

    void set(int row, int column, long value) {
        cells[row * COLUMNS + column] = value;
    }

    String topic(int row) {
        return topics[row];
    }

    int queueNo(int row) {
        return (int) (get(row, QUEUE_NO_AND_EPOCH) >> Integer.SIZE);
    }

    IntStream rows() {
        return IntStream.range(0, size);
    }

    /** Returns the pair's row, or {@link #ABSENT}. */
    int find(int queueNo, long producerId) {
        return index[slotOf(queueNo, producerId)] - 1;
    }

    /** Adds a row for a pair that has none. Its other columns are 0. */
    int add(String topic, int queueNo, long producerId) {
        if (size == topics.length) {
            resize();
        }
        int row = size++;
        topics[row] = topic;
        set(row, PRODUCER_ID, producerId);
        set(row, QUEUE_NO_AND_EPOCH, (long) queueNo << Integer.SIZE);
        index[slotOf(queueNo, producerId)] = row + 1;
        return row;
    }

    /** Removes rows, renumbers the others and gives back the memory. The condition sees each row once. */
    void removeIf(IntPredicate condition) {
        int kept = 0;
        for (int row = 0; row < size; row++) {
            if (!condition.test(row)) {
                System.arraycopy(cells, row * COLUMNS, cells, kept * COLUMNS, COLUMNS);
                topics[kept++] = topics[row];
            }
        }
        if (kept < size) {
            Arrays.fill(cells, kept * COLUMNS, size * COLUMNS, 0);
            Arrays.fill(topics, kept, size, "");
            size = kept;
            resize();
        }
    }

    private void resize() {
        int capacity = size + size / GROWTH_DIVISOR + 1;
        cells = Arrays.copyOf(cells, capacity * COLUMNS);
        topics = Arrays.copyOf(topics, capacity);
        index = new int[BitUtil.findNextPositivePowerOfTwo(capacity + capacity / 3 + 1)];
        for (int row = 0; row < size; row++) {
            index[slotOf(queueNo(row), get(row, PRODUCER_ID))] = row + 1;
        }
    }

    /** Returns the slot of the index that holds the pair, or else the empty one where it belongs. */
    private int slotOf(int queueNo, long producerId) {
        int mask = index.length - 1;
        int slot = hash(seed, queueNo, producerId) & mask;
        for (int row = index[slot] - 1;
                row != ABSENT && (get(row, PRODUCER_ID) != producerId || queueNo(row) != queueNo);
                row = index[slot] - 1) {
            slot = (slot + 1) & mask;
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

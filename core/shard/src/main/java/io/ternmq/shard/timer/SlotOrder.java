package io.ternmq.shard.timer;

import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.shard.state.TimerSlots;
import io.ternmq.shard.state.Timers;
import java.util.Arrays;

/**
 * Sorts the current second's timers by due time, using only the index. If there are too many timers, only the earliest
 * are kept, and the slot is scanned again once those have fired. Shard thread only.
 */
final class SlotOrder {
    /** The maximum number of sort keys held at once. They take 0.5 MiB. */
    static final int COUNT_MAX = 65_536;

    /**
     * The number of low bits of a sort key that hold the timer's offset. The higher bits hold the millisecond within
     * the second, so keys sort by millisecond and then by offset.
     */
    private static final int OFFSET_BITS = 50;

    private static final long OFFSET_MASK = (1L << OFFSET_BITS) - 1;
    private static final int COPIED_COUNT = 1_024;
    private static final int COUNT_MIN = 1_024;

    private final QueueIndex queues;
    private final IndexEntries entries = new IndexEntries(COPIED_COUNT);
    private long[] keys = new long[COUNT_MIN];
    private int begin;
    private int end;
    private int queueNo;
    private long second = -1;
    private long cursor;
    private long scannedTo;
    /** The greatest sort key in this pass; timers with greater keys are left for a later pass. */
    private long lastKey = Long.MAX_VALUE;
    /**
     * The offset at which the slot's queue ended when the second began. No timer may fire until the scan reaches this
     * offset, because an entry not yet scanned may be due earlier.
     */
    private long mustScanTo;
    /**
     * The smallest sort key among the uncommitted timers that were appended during the current second. The next field
     * is the offset after the last of those timers.
     */
    private long appendedKey = Long.MAX_VALUE;

    private long appendedTo;

    SlotOrder(QueueIndex queues) {
        this.queues = queues;
    }

    /**
     * Updates the sorted timers. Starts over if the current second or the slot's cursor has changed, and adds newly
     * committed timers.
     */
    void refresh(Timers timers, int handQueueNo) {
        int slot = TimerSlots.queueId(0, timers.hand());
        if (second != timers.hand() || cursor != timers.cursor(slot)) {
            second = timers.hand();
            cursor = timers.cursor(slot);
            queueNo = handQueueNo;
            mustScanTo = queues.nextOffset(queueNo);
            appendedKey = Long.MAX_VALUE;
            beginPass();
        } else if (begin == end && lastKey != Long.MAX_VALUE) {
            beginPass();
        }
        if (scannedTo < queues.maxOffset(queueNo)) {
            scan(key(timers.firedMs() - second * TimerSlots.SECOND_MS, timers.firedOffset()));
        }
        if (scannedTo >= appendedTo) {
            appendedKey = Long.MAX_VALUE;
        }
    }

    /**
     * Makes the next {@link #refresh} start over. Needed when a command took timers from this order but failed, so
     * that they did not fire.
     */
    void reset() {
        second = -1;
    }

    private void beginPass() {
        scannedTo = cursor;
        begin = 0;
        end = 0;
        lastKey = Long.MAX_VALUE;
    }

    /** Registers a timer appended to the current slot. Until that timer is committed, no later timer fires. */
    void appended(int tagHash, long offset) {
        appendedKey = Math.min(appendedKey, key(TimerKey.millisOf(tagHash), offset));
        appendedTo = offset + 1;
    }

    /** Returns whether no timers remain up to {@code nextOffset}. */
    boolean isDone(long nextOffset) {
        return begin == end && lastKey == Long.MAX_VALUE && isScanned(nextOffset);
    }

    /** Returns whether everything before the offset was scanned, which requires it to be committed. */
    boolean isScanned(long nextOffset) {
        return scannedTo >= nextOffset;
    }

    /** Returns whether the next timer is known. Returns false if an uncommitted timer might have to fire first. */
    boolean hasNext() {
        return begin < end && scannedTo >= mustScanTo && keys[begin] < appendedKey;
    }

    /** Returns the next timer's due time, in epoch milliseconds. */
    long nextMs() {
        return second * TimerSlots.SECOND_MS + (keys[begin] >>> OFFSET_BITS);
    }

    long nextOffset() {
        return keys[begin] & OFFSET_MASK;
    }

    void advance() {
        begin++;
    }

    private void scan(long firedKey) {
        compact();
        int count;
        do {
            count = queues.copy(queueNo, scannedTo, COPIED_COUNT, entries);
            for (int i = 0; i < count; i++) {
                long key = key(TimerKey.millisOf(entries.tagHash(i)), entries.offset(i));
                if (!entries.isHole(i) && key > firedKey && key <= lastKey) {
                    add(key);
                }
            }
            scannedTo = Math.max(scannedTo, entries.firstOffset() + count);
        } while (count > 0);
        Arrays.sort(keys, 0, end);
    }

    private void add(long key) {
        if (end == COUNT_MAX) {
            Arrays.sort(keys, 0, end);
            end /= 2;
            lastKey = keys[end - 1];
            if (key > lastKey) {
                return;
            }
        }
        if (end == keys.length) {
            keys = Arrays.copyOf(keys, Math.min(COUNT_MAX, 2 * end));
        }
        keys[end++] = key;
    }

    private void compact() {
        System.arraycopy(keys, begin, keys, 0, end - begin);
        end -= begin;
        begin = 0;
    }

    private static long key(long millis, long offset) {
        return (millis << OFFSET_BITS) + offset;
    }
}

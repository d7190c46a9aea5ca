package io.ternmq.shard.state;

import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import io.ternmq.shard.record.TimerCancelled;
import io.ternmq.shard.record.TimerHandMoved;
import io.ternmq.shard.record.TimerRecord;
import io.ternmq.shard.record.TimersAdded;
import io.ternmq.shard.record.TimersFired;
import io.ternmq.shard.record.TimersMoved;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * The timing wheel's cursors and counts. The pending timers are not stored here: they are the messages in each slot's
 * queue, from the slot's cursor on. Messages that were cancelled, or that have already fired in the current second,
 * are not pending. Shard thread only.
 */
public final class Timers {
    private static final int CURSOR_SLICE = 0;
    private static final int CANCELLED_SLICES = 1;
    private static final int COUNT_SLICES = CANCELLED_SLICES + CancelledTimers.PARTS;

    static final int SLICE_COUNT = COUNT_SLICES + StateBuckets.COUNT;

    private final long[] cursors = new long[TimerSlots.COUNT];
    private final CancelledTimers cancelled = new CancelledTimers();
    private final List<Map<String, Long>> counts = StateBuckets.maps();
    private final long[] stamps = new long[SLICE_COUNT];
    private long hand;
    private long firedMs;
    private long firedOffset = -1;
    private long count;

    /** Returns the epoch second being delivered; all earlier slots are finished. */
    public long hand() {
        return hand;
    }

    /**
     * Returns the due time of the last timer that fired in the current second. If none has fired, returns the start of
     * that second.
     */
    public long firedMs() {
        return firedMs;
    }

    /** Returns the offset of the last timer fired at {@link #firedMs}, or -1 if none has fired. */
    public long firedOffset() {
        return firedOffset;
    }

    /** Returns the slot's first offset that may hold a pending timer. */
    public long cursor(int slot) {
        return cursors[slot];
    }

    /**
     * Returns whether the timer was cancelled. The result is valid only for offsets at or after the slot's
     * {@link #cursor}.
     */
    public boolean isCancelled(int slot, long offset) {
        return cancelled.contains(slot, offset);
    }

    /** Returns a thread-safe copy of what {@link #isCancelled} knows, for the slots that have cancelled timers. */
    public Map<Integer, LongPredicate> copyCancelled() {
        return cancelled.copy();
    }

    /** Returns whether a timer of the current second, given by its due time and offset, has fired. */
    public boolean hasFired(long dueMs, long offset) {
        return dueMs < firedMs || (dueMs == firedMs && offset <= firedOffset);
    }

    public long pendingCount() {
        return count;
    }

    public long pendingCount(String topic) {
        return counts.get(StateBuckets.of(topic)).getOrDefault(topic, 0L);
    }

    /** Returns a copy of the pending timer counts, sorted by topic. */
    public Map<String, Long> pendingCounts() {
        Map<String, Long> all = new TreeMap<>();
        counts.forEach(all::putAll);
        return all;
    }

    void apply(TimerRecord record, long position) {
        if (record instanceof TimersAdded added) {
            count(added.topic(), added.count(), position);
        } else if (record instanceof TimersFired fired) {
            fired.topics().forEach(row -> count(row.topic(), -row.count(), position));
            if (position >= stamps[CURSOR_SLICE]) {
                firedMs = fired.dueMs();
                firedOffset = fired.offset();
            }
        } else if (record instanceof TimersMoved moved) {
            apply(moved, position);
        } else if (record instanceof TimerCancelled one) {
            count(one.topic(), -1, position);
            if (position >= stamps[CANCELLED_SLICES + CancelledTimers.partOf(one.slot())]) {
                cancelled.add(one.slot(), cursors[one.slot()], one.offset());
            }
        } else if (record instanceof TimerHandMoved moved && position >= stamps[CURSOR_SLICE]) {
            hand = moved.second();
            firedMs = hand * TimerSlots.SECOND_MS;
            firedOffset = -1;
        }
    }

    private void apply(TimersMoved moved, long position) {
        if (position >= stamps[CURSOR_SLICE]) {
            cursors[moved.slot()] = moved.to();
        }
        if (position >= stamps[CANCELLED_SLICES + CancelledTimers.partOf(moved.slot())]) {
            cancelled.removeBefore(moved.slot(), moved.to());
        }
    }

    private void count(String topic, int change, long position) {
        int bucket = StateBuckets.of(topic);
        if (position < stamps[COUNT_SLICES + bucket]) {
            return;
        }
        Map<String, Long> topics = counts.get(bucket);
        long left = topics.getOrDefault(topic, 0L) + change;
        if (left == 0) {
            topics.remove(topic);
        } else {
            topics.put(topic, left);
        }
        count += change;
    }

    void write(int slice, RecordOutput out) {
        if (slice == CURSOR_SLICE) {
            out.longValue(hand).longValue(firedMs).longValue(firedOffset);
            for (long cursor : cursors) {
                out.longValue(cursor);
            }
        } else if (slice < COUNT_SLICES) {
            cancelled.write(slice - CANCELLED_SLICES, out);
        } else {
            Map<String, Long> topics = counts.get(slice - COUNT_SLICES);
            out.intValue(topics.size());
            topics.forEach((topic, pending) -> out.string(topic).longValue(pending));
        }
    }

    void restore(int slice, RecordInput in, long stamp) {
        stamps[slice] = stamp;
        if (slice == CURSOR_SLICE) {
            hand = in.longValue();
            firedMs = in.longValue();
            firedOffset = in.longValue();
            for (int slot = 0; slot < cursors.length; slot++) {
                cursors[slot] = in.longValue();
            }
        } else if (slice < COUNT_SLICES) {
            cancelled.restore(in);
        } else {
            restoreCounts(counts.get(slice - COUNT_SLICES), in);
        }
    }

    private void restoreCounts(Map<String, Long> topics, RecordInput in) {
        int topicCount = in.count(Integer.BYTES + Long.BYTES);
        for (int i = 0; i < topicCount; i++) {
            String topic = in.string();
            long pending = in.longValue();
            topics.put(topic, pending);
            count += pending;
        }
    }
}

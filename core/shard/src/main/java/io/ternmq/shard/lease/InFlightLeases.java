package io.ternmq.shard.lease;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The in-flight messages of one queue. Each is either in a {@link LeaseRange} or has a {@link MessageLease}. Looking up
 * a message in a range converts it to an individual lease. Most callers therefore never see ranges. Shard thread only.
 */
final class InFlightLeases {
    private final Long2ObjectHashMap<MessageLease> singles = new Long2ObjectHashMap<>();

    /** The lease ranges by base offset. They are never empty and never overlap. */
    private final TreeMap<Long, LeaseRange> ranges = new TreeMap<>();

    private int rangedCount;

    int size() {
        return singles.size() + rangedCount;
    }

    /** Returns the number of messages in ranges, all of which are held by a consumer. */
    int rangedCount() {
        return rangedCount;
    }

    /**
     * Adds a lease, and returns whether the message was not in flight before. The message must not be in a
     * {@link LeaseRange}.
     */
    boolean put(MessageLease messageLease) {
        return singles.put(messageLease.offset(), messageLease) == null;
    }

    /** Returns whether the message was in flight. */
    boolean remove(MessageLease messageLease) {
        return singles.remove(messageLease.offset()) != null;
    }

    /** Adds consecutive messages to a range. Their offsets must be higher than all in-flight offsets. */
    void add(LeaseRange range, long firstOffset, int count) {
        if (range.count() == 0) {
            ranges.put(range.baseOffset(), range);
        }
        range.add(firstOffset, count);
        rangedCount += count;
    }

    /** Removes the given messages if they are in a range with this pop time, and returns how many were removed. */
    int removeRanged(long[] offsets, long popTimeMs) {
        int before = rangedCount;
        LeaseRange range = null;
        int i = 0;
        while (i < offsets.length && rangedCount > 0) {
            if (range == null || !range.contains(offsets[i])) {
                range = rangeOf(offsets[i]);
            }
            long first = offsets[i++];
            if (range != null && range.popTimeMs() == popTimeMs) {
                long end = first + 1;
                for (long endMax = range.endOfRun(first);
                        end < endMax && i < offsets.length && offsets[i] == end;
                        i++) {
                    end++;
                }
                remove(range, first, (int) (end - first));
            }
        }
        return before - rangedCount;
    }

    /** Returns the message's lease, or null if the message is not in flight. */
    @Nullable
    MessageLease get(long offset) {
        LeaseRange range = rangeOf(offset);
        return range == null ? singles.get(offset) : split(range, offset);
    }

    /**
     * Returns a lease for every message. Leases split from ranges come last and in offset order, so the list is cheap
     * to sort.
     */
    List<MessageLease> all() {
        List<MessageLease> all = new ArrayList<>(size());
        singles.values().forEach(all::add);
        while (!ranges.isEmpty()) {
            all.addAll(split(ranges.firstEntry().getValue()));
        }
        return all;
    }

    void clear() {
        singles.clear();
        ranges.clear();
        rangedCount = 0;
    }

    /** Returns the leases of the messages that are not in a range, unordered. */
    Collection<MessageLease> singles() {
        return singles.values();
    }

    /** Dissolves a range into leases, in offset order. */
    List<MessageLease> split(LeaseRange range) {
        List<MessageLease> leases = new ArrayList<>(range.count());
        while (range.count() > 0) {
            leases.add(split(range, range.firstOffset()));
        }
        return leases;
    }

    /**
     * Returns the lowest in-flight offset, or {@code endOffset} if that is lower. No in-flight offset may be below
     * {@code fromOffset}.
     */
    long firstOffset(long fromOffset, long endOffset) {
        long end = ranges.isEmpty()
                ? endOffset
                : Math.min(endOffset, ranges.firstEntry().getValue().firstOffset());
        long offset = singles.isEmpty() ? end : fromOffset;
        while (offset < end && !singles.containsKey(offset)) {
            offset++;
        }
        return offset;
    }

    private @Nullable LeaseRange rangeOf(long offset) {
        Map.Entry<Long, LeaseRange> below = ranges.isEmpty() ? null : ranges.floorEntry(offset);
        return below != null && below.getValue().contains(offset) ? below.getValue() : null;
    }

    private MessageLease split(LeaseRange range, long offset) {
        MessageLease messageLease = range.toLease(offset);
        singles.put(offset, messageLease);
        remove(range, offset, 1);
        return messageLease;
    }

    private void remove(LeaseRange range, long firstOffset, int count) {
        range.remove(firstOffset, count);
        rangedCount -= count;
        if (range.count() == 0) {
            ranges.remove(range.baseOffset());
        }
    }
}

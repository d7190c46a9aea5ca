package io.ternmq.shard.state;

import io.ternmq.shard.record.InFlightMessage;
import io.ternmq.shard.record.ParkedLeaseState;
import java.util.Arrays;
import java.util.List;
import org.agrona.collections.Long2LongHashMap;

/**
 * One queue's in-flight messages by offset, packed into two longs each because there may be hundreds of thousands.
 * Shard thread only.
 * <pre>
 *   value:  16 bits attempts, unsigned · 48 bits {@link InFlightMessage#visibleMs}, signed
 * </pre>
 */
final class InFlightMessageMap {
    /** Higher attempt counts are clamped. */
    static final int ATTEMPTS_MAX = 0xffff;

    private static final int TIME_BITS = 48;
    private static final long TIME_MASK = (1L << TIME_BITS) - 1;
    private static final long TIME_MAX = TIME_MASK >>> 1;
    /**
     * Marks a missing value. No real value collides with it, because it would mean a deadline over 4,000 years away.
     */
    private static final long MISSING = 1L << (TIME_BITS - 1);

    private final Long2LongHashMap values = new Long2LongHashMap(MISSING);

    void put(InFlightMessage message) {
        long attempts = Math.min(message.attempts(), ATTEMPTS_MAX);
        long time = Math.max(-TIME_MAX, Math.min(TIME_MAX, message.visibleMs()));
        values.put(message.offset(), attempts << TIME_BITS | (time & TIME_MASK));
    }

    void remove(long offset) {
        values.remove(offset);
    }

    boolean contains(long offset) {
        return values.containsKey(offset);
    }

    int size() {
        return values.size();
    }

    /** Like {@link #size}, without the entries that describe parked keys. */
    long messageCount() {
        return contains(ParkedLeaseState.HEADER_OFFSET)
                ? values.keySet().stream()
                        .filter(offset -> !ParkedLeaseState.isKeyEntry(offset))
                        .count()
                : size();
    }

    boolean isEmpty() {
        return values.isEmpty();
    }

    /** Returns all messages in offset order. */
    List<InFlightMessage> inOrder() {
        long[] offsets = new long[values.size()];
        Long2LongHashMap.KeyIterator keys = values.keySet().iterator();
        for (int i = 0; i < offsets.length; i++) {
            offsets[i] = keys.nextValue();
        }
        Arrays.sort(offsets);
        return Arrays.stream(offsets).mapToObj(this::message).toList();
    }

    private InFlightMessage message(long offset) {
        long value = values.get(offset);
        long time = value << (Long.SIZE - TIME_BITS) >> (Long.SIZE - TIME_BITS);
        return new InFlightMessage(offset, (int) (value >>> TIME_BITS), time);
    }
}

package io.ternmq.mqtt.session;

import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A client's progress in its session queue.
 *
 * @param low all messages before this offset are acknowledged
 * @param sentTo messages before this offset may have been sent; {@link #ANY} while the client is connected
 * @param done the acknowledged offsets from {@code low} on
 * @param received the QoS 2 offsets with a PUBREC but no PUBCOMP yet
 */
record InFlightState(long low, long sentTo, SortedSet<Long> done, SortedSet<Long> received) {
    /** The value of {@code sentTo} which means that any queued message may have been sent. */
    static final long ANY = Long.MAX_VALUE;

    private static final int OFFSET_HEAP_BYTES = 64;

    /** The empty set that all idle sessions share. A session gets its own set when it adds its first offset. */
    private static final SortedSet<Long> NONE = Collections.emptySortedSet();

    /** Returns the state of a new session. Each session needs its own, because the sets are mutated. */
    static InFlightState initial() {
        return new InFlightState(0, 0, NONE, NONE);
    }

    static InFlightState of(StoredFlight stored) {
        return new InFlightState(stored.low(), stored.sentTo(), sorted(stored.done()), sorted(stored.received()));
    }

    private static SortedSet<Long> sorted(List<Long> offsets) {
        return offsets.isEmpty() ? NONE : new TreeSet<>(offsets);
    }

    private static SortedSet<Long> with(SortedSet<Long> offsets, long offset) {
        SortedSet<Long> own = offsets.isEmpty() ? new TreeSet<>() : offsets;
        own.add(offset);
        return own;
    }

    /** Returns the number of offsets in {@code done} and {@code received}. */
    int size() {
        return done.size() + received.size();
    }

    long heapBytes() {
        return (long) OFFSET_HEAP_BYTES * size();
    }

    StoredFlight stored(long waitingSinceMs) {
        return new StoredFlight(low, sentTo, List.copyOf(done), List.copyOf(received), waitingSinceMs);
    }

    boolean isDone(long offset) {
        return offset < low || done.contains(offset);
    }

    boolean isReceived(long offset) {
        return received.contains(offset);
    }

    /**
     * Returns the state after a PUBREC for the offset. The sets are mutated in place rather than copied, because they
     * may hold thousands of offsets.
     */
    InFlightState received(long offset) {
        return isDone(offset) ? this : new InFlightState(low, sentTo, done, with(received, offset));
    }

    InFlightState done(long offset) {
        if (!received.isEmpty()) {
            received.remove(offset);
        }
        if (offset < low) {
            return this;
        }
        return offset == low
                ? advancedTo(low + 1, sentTo)
                : new InFlightState(low, sentTo, with(done, offset), received);
    }

    private InFlightState advancedTo(long offset, long newSentTo) {
        long next = offset;
        while (!done.isEmpty() && done.remove(next)) {
            next++;
        }
        return new InFlightState(next, newSentTo, done.isEmpty() ? NONE : done, received.isEmpty() ? NONE : received);
    }

    InFlightState sentTo(long offset) {
        return new InFlightState(low, offset, done, received);
    }

    /** Returns a copy with all offsets shifted, so that the first unacknowledged message has offset 0. */
    InFlightState fromZero() {
        return new InFlightState(0, sentTo - low, shifted(done), shifted(received));
    }

    private SortedSet<Long> shifted(SortedSet<Long> offsets) {
        SortedSet<Long> shifted = NONE;
        for (long offset : offsets) {
            shifted = with(shifted, offset - low);
        }
        return shifted;
    }

    /** Advances to the offset, discarding everything before it. */
    InFlightState skipTo(long offset) {
        if (offset <= low) {
            return this;
        }
        if (!done.isEmpty()) {
            done.headSet(offset).clear();
        }
        if (!received.isEmpty()) {
            received.headSet(offset).clear();
        }
        InFlightState advanced = advancedTo(offset, sentTo);
        return advanced.sentTo(Math.max(sentTo, advanced.low));
    }
}

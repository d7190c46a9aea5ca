package io.ternmq.mqtt.session;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A client's progress in its session queue. Stored as the settings value
 * {@code low sentTo done,done,… received,received,…}.
 *
 * @param low all messages before this offset are acknowledged
 * @param sentTo messages before this offset may have been sent; {@link #ANY} while the client is connected
 * @param done the acknowledged offsets from {@code low} on
 * @param received the QoS 2 offsets with a PUBREC but no PUBCOMP yet
 */
record InFlightState(long low, long sentTo, SortedSet<Long> done, SortedSet<Long> received) {
    /** The value of {@code sentTo} which means that any queued message may have been sent. */
    static final long ANY = Long.MAX_VALUE;

    private static final int FIELDS = 4;
    private static final int OFFSET_HEAP_BYTES = 64;

    /** The empty set that all idle sessions share. A session gets its own set when it adds its first offset. */
    private static final SortedSet<Long> NONE = Collections.emptySortedSet();

    /** Returns the state of a new session. Each session needs its own, because the sets are mutated. */
    static InFlightState initial() {
        return new InFlightState(0, 0, NONE, NONE);
    }

    static InFlightState parse(String text) {
        String[] fields = text.split(" ", -1);
        if (fields.length != FIELDS) {
            throw new IllegalArgumentException("flight: '" + text + "' (expected: four fields)");
        }
        return new InFlightState(
                Long.parseLong(fields[0]), Long.parseLong(fields[1]), numbers(fields[2]), numbers(fields[3]));
    }

    private static SortedSet<Long> numbers(String list) {
        SortedSet<Long> numbers = NONE;
        if (!list.isEmpty()) {
            for (String number : list.split(",", -1)) {
                numbers = with(numbers, Long.parseLong(number));
            }
        }
        return numbers;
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

    String text() {
        return low + " " + sentTo + " " + list(done) + " " + list(received);
    }

    private static String list(SortedSet<Long> numbers) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(","));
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

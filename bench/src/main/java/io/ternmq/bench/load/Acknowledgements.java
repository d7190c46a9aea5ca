package io.ternmq.bench.load;

import org.agrona.collections.LongArrayList;

/** The times at which numbered messages were acknowledged, in their order. Thread-safe. */
public final class Acknowledgements {
    private final LongArrayList timesNs = new LongArrayList();

    synchronized void add(long timeNs) {
        timesNs.addLong(timeNs);
    }

    public synchronized int count() {
        return timesNs.size();
    }

    /** Returns the time from a message's acknowledgement until the given time; 0 if it had none by then. */
    public synchronized double ageSeconds(long sequence, long atNs) {
        return sequence < timesNs.size() ? Math.max(0, atNs - timesNs.getLong((int) sequence)) / 1e9 : 0;
    }

    /** Returns the time from a message's acknowledgement until the last one. */
    public synchronized double spanSeconds(long fromSequence) {
        return timesNs.isEmpty() ? 0 : ageSeconds(fromSequence, timesNs.getLong(timesNs.size() - 1));
    }
}

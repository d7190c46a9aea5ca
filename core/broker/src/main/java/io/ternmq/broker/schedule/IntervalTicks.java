package io.ternmq.broker.schedule;

/** Ticks at a fixed interval from a start time, independent of time zones. */
record IntervalTicks(long everyMs, long startMs) implements Ticks {
    @Override
    public long after(long momentMs) {
        return momentMs < startMs ? startMs : startMs + ((momentMs - startMs) / everyMs + 1) * everyMs;
    }
}

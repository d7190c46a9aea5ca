package io.ternmq.schedule;

/** Ticks at a fixed interval from a start time, independent of time zones. */
record IntervalTicks(long everyMs, long startMs) implements Ticks {
    @Override
    public long after(long timeMs) {
        return timeMs < startMs ? startMs : startMs + ((timeMs - startMs) / everyMs + 1) * everyMs;
    }
}

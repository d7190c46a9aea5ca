package io.ternmq.admin;

/** A metric whose history is recorded. */
public enum HistoryMetric {
    /** Messages sent per second. */
    SENT,
    /** Messages delivered to groups per second. */
    GIVEN,
    /** Messages that groups have not acknowledged. */
    LAG,
    /** The age of the oldest unacknowledged message, in seconds. */
    WAITING;

    /** Returns whether this is a rate rather than a gauge. */
    public boolean isRate() {
        return this == SENT || this == GIVEN;
    }
}

package io.ternmq.admin;

/** A schedule's misfire policy: how to handle fire times (ticks) that were missed, for example during an outage. */
public enum MissedTicks {
    /** Send one message, for the latest missed tick. */
    LATEST,
    /** Send one message per missed tick, oldest first. */
    ALL,
    NONE
}

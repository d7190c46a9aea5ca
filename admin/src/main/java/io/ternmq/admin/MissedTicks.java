package io.ternmq.admin;

/** The misfire policy for ticks that passed while nothing could be sent, such as during an outage. */
public enum MissedTicks {
    /** Send one message, for the latest missed tick. */
    LATEST,
    /** Send one message per missed tick, oldest first. */
    ALL,
    NONE
}

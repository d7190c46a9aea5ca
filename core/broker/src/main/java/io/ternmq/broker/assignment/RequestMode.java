package io.ternmq.broker.assignment;

/**
 * How a group's members fetch a topic's messages. Stored in the log.
 *
 * @param byLease true for POP, false for PULL
 * @param sharedCount for POP, the number of other members that a member shares its queues with; 0 for all
 */
public record RequestMode(boolean byLease, int sharedCount) {
    static final RequestMode BY_OFFSET = new RequestMode(false, 0);

    static final String POP = "POP";
    static final String PULL = "PULL";

    String wireName() {
        return byLease ? POP : PULL;
    }
}

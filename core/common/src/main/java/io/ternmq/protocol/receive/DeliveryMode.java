package io.ternmq.protocol.receive;

/**
 * How a group's messages are delivered. A consumer learns it with each delivery, because an operator can change it.
 *
 * @param isOrdered whether a message waits for the earlier ones with its ordering key
 * @param fairHeader the header whose values take turns; empty unless the group is fair
 */
public record DeliveryMode(boolean isOrdered, String fairHeader) {
    public static final DeliveryMode PLAIN = new DeliveryMode(false, "");

    /** The field of a POP response that tells TernMQ's client the header of a fair group. */
    public static final String FAIR_FIELD = "fair";

    public boolean isFair() {
        return !fairHeader.isEmpty();
    }

    /** Returns whether a leased message can keep other messages of its key from being delivered. */
    public boolean isKeyed() {
        return isOrdered || isFair();
    }
}

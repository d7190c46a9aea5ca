package io.ternmq.protocol.receive;

/**
 * How a group's messages are delivered. A consumer learns it with each delivery, because an operator can change it.
 *
 * @param isOrdered whether a message waits for the earlier ones with its ordering key
 * @param isFair whether the group serves its fair keys in turn
 */
public record DeliveryMode(boolean isOrdered, boolean isFair) {
    public static final DeliveryMode PLAIN = new DeliveryMode(false, false);

    /** The field of a POP response that tells TernMQ's client that the group is fair. */
    public static final String FAIR_FIELD = "fair";

    /** Returns whether a leased message can keep other messages of its key from being delivered. */
    public boolean isKeyed() {
        return isOrdered || isFair;
    }
}

package io.ternmq.alert.channel;

/** A service did not take a message. */
public final class DeliveryException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean isPartial;

    /** @param message what the service said, without secrets */
    public DeliveryException(String message) {
        this(message, false);
    }

    DeliveryException(String message, boolean isPartial) {
        super(message, null, false, false);
        this.isPartial = isPartial;
    }

    /** Returns whether some recipients did get the message. */
    public boolean isPartial() {
        return isPartial;
    }
}

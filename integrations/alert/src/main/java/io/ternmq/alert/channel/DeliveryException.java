package io.ternmq.alert.channel;

/** A service did not accept a notification. */
public final class DeliveryException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean isPartial;

    /** @param message the service's error, without secrets */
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

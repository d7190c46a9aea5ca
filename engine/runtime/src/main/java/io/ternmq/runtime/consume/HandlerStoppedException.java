package io.ternmq.runtime.consume;

/**
 * Thrown by a handler that stops before the end of its batch, although no message has failed. The remaining messages
 * are handled again, without counting an attempt. Only consumers that are assigned partitions know it.
 */
public final class HandlerStoppedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int handledCount;

    /** @param handledCount how many messages at the start of the batch were handled; fewer than all */
    public HandlerStoppedException(int handledCount) {
        super("stopped after " + handledCount + " messages of the batch");
        this.handledCount = handledCount;
    }

    int handledCount() {
        return handledCount;
    }
}

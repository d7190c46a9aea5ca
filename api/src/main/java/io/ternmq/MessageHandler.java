package io.ternmq;

/** Handles messages one at a time. Returning normally acknowledges the message. */
@FunctionalInterface
public interface MessageHandler {

    /**
     * Handles a message.
     *
     * @param message the message
     * @throws Exception to retry the message, according to the {@link Retry} policy
     */
    void handle(ReceivedMessage message) throws Exception;
}

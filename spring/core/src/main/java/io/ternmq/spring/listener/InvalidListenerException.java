package io.ternmq.spring.listener;

/**
 * Thrown when a listener's configuration, from its annotation, properties or code, is invalid or contradictory. The
 * message names the listener and the expected value.
 */
public final class InvalidListenerException extends IllegalStateException {

    InvalidListenerException(String message) {
        super(message);
    }

    /** @param cause the validation failure, which does not name the listener */
    InvalidListenerException(Object listener, RuntimeException cause) {
        super(listener + ": " + cause.getMessage(), cause);
    }
}

package io.ternmq.remoting.body;

/** Thrown if a body sent by a client is malformed. The message names the field and the problem. */
public final class BodyFormatException extends RuntimeException {
    BodyFormatException(String message) {
        super(message);
    }

    BodyFormatException(String message, Throwable cause) {
        super(message, cause);
    }
}

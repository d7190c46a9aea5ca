package io.ternmq.protocol.message;

/**
 * Thrown for malformed client input, such as a batch body or a message id. The exception's text names the malformed
 * part, its value and what was expected. The exception has no stack trace, because it reports a client error.
 */
public final class MalformedMessageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MalformedMessageException(String name, Object value, String expectation) {
        super(name + ": " + value + " (expected: " + expectation + ")", null, false, false);
    }
}

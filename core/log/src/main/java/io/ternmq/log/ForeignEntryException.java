package io.ternmq.log;

/** Thrown when a replicated entry is corrupt or does not continue the local log. */
public final class ForeignEntryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ForeignEntryException(String message) {
        super(message);
    }
}

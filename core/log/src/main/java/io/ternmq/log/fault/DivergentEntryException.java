package io.ternmq.log.fault;

/** Thrown when a replicated entry is corrupt or does not continue the local log. */
public final class DivergentEntryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public DivergentEntryException(String message) {
        super(message);
    }
}

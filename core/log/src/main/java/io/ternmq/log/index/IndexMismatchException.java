package io.ternmq.log.index;

/**
 * Thrown when an entry to append is inconsistent with the index: the log contradicts the index or itself. This is a
 * broken invariant and is never returned to a client.
 */
public final class IndexMismatchException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    public IndexMismatchException(String message) {
        super(message);
    }
}

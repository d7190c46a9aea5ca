package io.ternmq.log.fault;

/**
 * A read on an event loop needs bytes that are only on disk, so a reader thread must repeat it. This is an expected
 * result, so it has no stack trace.
 */
public final class NotInMemoryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NotInMemoryException(long position) {
        super("position " + position + " is not in memory", null, false, false);
    }
}

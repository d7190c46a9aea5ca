package io.ternmq.log.fault;

/**
 * Thrown when the log has stopped because a write or fsync failed. Nothing is retried; the outcome of unpublished
 * records is unknown until the log is reopened.
 */
public final class LogFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LogFailedException(String message, Throwable cause) {
        super(message, cause);
    }
}

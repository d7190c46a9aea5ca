package io.ternmq.log.append;

/**
 * Thrown when a record, alone or together with the other records of its command, exceeds the log's limits. The record
 * was not appended.
 */
public final class CommandTooLargeException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    public CommandTooLargeException(String message) {
        super(message);
    }
}

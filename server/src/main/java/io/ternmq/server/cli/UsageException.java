package io.ternmq.server.cli;

/** An invalid command line. The message names the option, the value and what was expected. */
final class UsageException extends IllegalArgumentException {

    private static final long serialVersionUID = 1L;

    UsageException(String message) {
        super(message);
    }
}

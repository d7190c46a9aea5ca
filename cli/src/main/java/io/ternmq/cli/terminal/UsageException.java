package io.ternmq.cli.terminal;

/** An invalid command line. The message names the option, the value and what was expected. */
public final class UsageException extends IllegalArgumentException {

    private static final long serialVersionUID = 1L;

    public UsageException(String message) {
        super(message);
    }
}

package io.ternmq.server.cli;

/** The exit codes of all commands. */
final class ExitStatus {
    static final int OK = 0;
    /** The command was valid but failed. */
    static final int FAILED = 1;
    /** A usage error: an unknown command or option, or an invalid value. */
    static final int USAGE = 2;

    private ExitStatus() {}
}

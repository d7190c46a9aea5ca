package io.ternmq.cli.terminal;

/** The exit codes of all commands. */
public final class ExitStatus {
    public static final int OK = 0;
    /** The command was valid but failed. */
    public static final int FAILED = 1;

    public static final int USAGE = 2;

    private ExitStatus() {}
}

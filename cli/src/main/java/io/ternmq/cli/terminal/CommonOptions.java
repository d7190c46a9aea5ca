package io.ternmq.cli.terminal;

import picocli.CommandLine.Option;

/** Options of every command. */
@SuppressWarnings("unused") // verbose and help are read only by picocli
public final class CommonOptions {

    @Option(names = "--json", description = "print JSON instead of human-readable text")
    private boolean json;

    @Option(names = "--verbose", description = "also print the stack trace of an error")
    private boolean verbose;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    private boolean help;

    public boolean json() {
        return json;
    }
}

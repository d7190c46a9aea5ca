package io.ternmq.cli.terminal;

import picocli.CommandLine.Option;

/** Options of every command. */
@SuppressWarnings("unused") // verbose is read only by picocli
public final class CommonOptions extends HelpOption {

    @Option(names = "--json", description = "print JSON instead of human-readable text")
    private boolean json;

    @Option(names = "--verbose", description = "also print the stack trace of an error")
    private boolean verbose;

    public boolean json() {
        return json;
    }
}

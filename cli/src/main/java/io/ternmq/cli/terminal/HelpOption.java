package io.ternmq.cli.terminal;

import picocli.CommandLine.Option;

/** The help option, which is the only one of a command that groups subcommands. */
public abstract class HelpOption {

    @SuppressWarnings("unused") // read by picocli
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    private boolean help;
}

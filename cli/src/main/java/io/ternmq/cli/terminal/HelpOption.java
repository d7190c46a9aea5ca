package io.ternmq.cli.terminal;

import picocli.CommandLine.Option;

/** The {@code --help} option. A command that only groups subcommands has no other option. */
public abstract class HelpOption {

    @SuppressWarnings("unused") // read by picocli
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    private boolean help;
}

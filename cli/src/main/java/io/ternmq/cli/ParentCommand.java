package io.ternmq.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A command that only groups subcommands, such as {@code topic}, {@code group} or {@code log}. */
@Command(synopsisSubcommandLabel = "COMMAND")
final class ParentCommand {

    @SuppressWarnings("unused") // read by picocli
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    private boolean help;
}

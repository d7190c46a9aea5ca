package io.ternmq.cli;

import io.ternmq.cli.terminal.HelpOption;
import picocli.CommandLine.Command;

/** A command that only groups subcommands, such as {@code topic}, {@code group} or {@code log}. */
@Command(synopsisSubcommandLabel = "COMMAND")
final class ParentCommand extends HelpOption {}

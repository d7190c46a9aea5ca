package io.ternmq.cli.bench;

import io.ternmq.cli.command.CommandContext;
import picocli.CommandLine;

/** Creates {@code tern bench}. */
public final class BenchCommandFactory {

    private BenchCommandFactory() {}

    public static CommandLine bench(CommandContext context) {
        return new CommandLine(new BenchCommand(context));
    }
}

package io.ternmq.cli.command;

import io.ternmq.cli.terminal.CommonOptions;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** A command without subcommands. It has the common options, and returns the exit status. */
public abstract class LeafCommand implements Callable<Integer> {

    protected final CommandContext context;

    @Mixin
    protected final CommonOptions common = new CommonOptions();

    protected LeafCommand(CommandContext context) {
        this.context = context;
    }

    protected final int printResult(Object json, String text) {
        return context.print(common, json, text);
    }
}

package io.ternmq.cli;

import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.client.json.JsonText;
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

    /** Prints one line: the JSON value with {@code --json}, and otherwise the text. */
    protected final void printResult(Object json, String text) {
        context.out().println(common.json() ? JsonText.line(json) : text);
    }
}

package io.ternmq.cli.command;

import picocli.CommandLine.Mixin;

/** A command that connects to a server or a database, and has the options for that. */
public abstract class QueueCommand extends LeafCommand {

    @Mixin
    protected final ServerOptions server = new ServerOptions();

    protected QueueCommand(CommandContext context) {
        super(context);
    }
}

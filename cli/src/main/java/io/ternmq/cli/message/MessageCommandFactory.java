package io.ternmq.cli.message;

import io.ternmq.cli.command.CommandContext;
import picocli.CommandLine;

/** Creates the commands that send, consume and browse messages. */
public final class MessageCommandFactory {

    private MessageCommandFactory() {}

    public static CommandLine pub(CommandContext context) {
        return new CommandLine(new PubCommand(context));
    }

    public static CommandLine sub(CommandContext context) {
        return new CommandLine(new SubCommand(context));
    }

    public static CommandLine trace(CommandContext context) {
        return new CommandLine(new TraceCommand(context));
    }

    public static CommandLine list(CommandContext context) {
        return new CommandLine(new ListCommand(context));
    }
}

package io.ternmq.cli.security;

import io.ternmq.cli.command.CommandContext;
import picocli.CommandLine;

/** Creates the commands for access control and the audit log. */
public final class SecurityCommandFactory {

    private SecurityCommandFactory() {}

    public static CommandLine user(CommandContext context) {
        return new CommandLine(new UserCommands(context)).addSubcommand(new QuotaCommand(context));
    }

    public static CommandLine grant(CommandContext context) {
        return new CommandLine(new GrantCommands(context));
    }

    public static CommandLine token(CommandContext context) {
        return new CommandLine(new TokenCommands(context));
    }

    public static CommandLine context(CommandContext context) {
        return new CommandLine(new ContextCommands(context));
    }

    public static CommandLine login(CommandContext context) {
        return new CommandLine(new LoginCommand(context));
    }

    public static CommandLine audit(CommandContext context) {
        return new CommandLine(new AuditCommand(context));
    }
}

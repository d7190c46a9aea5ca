package io.ternmq.cli.timer;

import io.ternmq.cli.command.CommandContext;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;

/** Creates the commands for delayed and periodic messages. */
public final class TimerCommandFactory {

    private TimerCommandFactory() {}

    public static Map<String, Supplier<CommandLine>> timerSubcommands(CommandContext context) {
        Map<String, Supplier<CommandLine>> commands = new LinkedHashMap<>();
        commands.put("list", () -> new CommandLine(new TimerListCommand(context)));
        commands.put("move", () -> new CommandLine(new TimerMoveCommand(context)));
        commands.put("cancel", () -> new CommandLine(new TimerCancelCommand(context)));
        return commands;
    }

    public static CommandLine schedule(CommandContext context) {
        return new CommandLine(new ScheduleCommands(context));
    }
}

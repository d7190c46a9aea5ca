package io.ternmq.cli.group;

import io.ternmq.admin.GroupView;
import io.ternmq.admin.common.GroupPause;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.argument.TimeArgument;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.Fields;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "pause",
        description = {
            "Pauses a group. Once the command has returned, no member gets a new message. Members stay connected, "
                    + "and can finish the messages that they already have.",
            "With --json it prints an object: group, paused, until (if the pause ends by itself)."
        },
        footer = {"  tern group pause billing", "  tern group pause billing --for 10m"})
final class GroupPauseCommand extends QueueCommand {

    @Parameters(paramLabel = "GROUP", description = "group name")
    private String group = "";

    @Option(names = "--for", paramLabel = "DURATION", description = "resumes the group by itself after this time")
    private @Nullable String duration;

    GroupPauseCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        Long durationMs = duration == null
                ? null
                : Amounts.duration("--for", duration, Duration.ofSeconds(1), GroupPause.DURATION_MAX)
                        .toMillis();
        return server.administer(context, admin -> {
            GroupView paused = admin.groups().pause(Lookups.group(admin, group).name(), durationMs);
            Map<String, Object> json = Fields.of("group", group, "paused", true);
            Instant until = GroupPause.until(paused);
            if (until != null) {
                json.put("until", until.toString());
            }
            return printResult(
                    json,
                    "group " + group + " is " + describe(paused, context.clock().time()));
        });
    }

    static String describe(GroupView paused, long nowMs) {
        Instant until = GroupPause.until(paused);
        return "paused until " + (until == null ? "it is resumed" : TimeArgument.describe(until.toEpochMilli(), nowMs));
    }
}

package io.ternmq.cli.timer;

import io.ternmq.admin.AdminException;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.argument.TimeArgument;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "move",
        description = {
            "Reschedules a delayed message, or delivers it now. It keeps its id. Exits with 1 if it "
                    + "was already delivered.",
            "With --json it prints an object: topic, id, dueMs."
        },
        footer = {
            "  tern timer move orders 7F0000010B2018B4AAC2512C4C7E0000 --at '2026-12-24 18:00'",
            "  tern timer move orders 7F0000010B2018B4AAC2512C4C7E0000 --delay 15m",
            "  tern timer move orders 7F0000010B2018B4AAC2512C4C7E0000 --now"
        })
final class TimerMoveCommand extends QueueCommand {

    @Mixin
    private final RescheduleOptions newTime = new RescheduleOptions();

    @Parameters(index = "0", paramLabel = "TOPIC", description = "topic of the message")
    private String topic = "";

    @Parameters(index = "1", paramLabel = "ID", description = "message id, as shown by 'tern timer list'")
    private String id = "";

    TimerMoveCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkTopic(topic);
        long dueMs = newTime.dueMs(context.clock().time());
        return server.administer(context, admin -> {
            String handle = Lookups.timer(admin, topic, id).handle();
            if (!AdminException.runIfFound(() -> admin.timers().move(handle, Instant.ofEpochMilli(dueMs)))) {
                context.err().println("tern timer move: " + id + " was delivered already");
                return ExitStatus.FAILED;
            }
            String due = TimeArgument.describe(dueMs, context.clock().time());
            return printResult(Fields.of("topic", topic, "id", id, "dueMs", dueMs), id + " is due " + due);
        });
    }
}

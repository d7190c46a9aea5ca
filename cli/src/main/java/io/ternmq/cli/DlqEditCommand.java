package io.ternmq.cli;

import io.ternmq.cli.client.AdminConnection;
import io.ternmq.cli.client.CliMessage;
import io.ternmq.cli.client.DeadLetterAdminClient;
import io.ternmq.cli.client.DeadLetterQueue;
import io.ternmq.cli.client.MessageDetails;
import io.ternmq.cli.client.Redriver;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.SysFlag;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tern dlq edit}. */
@Command(
        name = "edit",
        description = {
            "Resends a modified copy of a dead letter. Without --body or --file it opens the body in "
                    + "your editor (VISUAL, EDITOR). The original is unchanged and marked as redriven.",
            "With --json it prints an object: group, offset, topic, id."
        },
        footer = {
            "",
            "Examples:",
            "  tern dlq edit billing --offset 4",
            "  tern dlq edit billing --offset 4 --body '{\"amount\": 12}' --property checked=yes",
            "  tern dlq edit billing --id 7F0000010B2018B4AAC2512C4C7E0000 --to orders-repaired"
        })
final class DlqEditCommand implements Callable<Integer> {

    private static final int RATE = 1_000;

    private final CommandContext context;

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Mixin
    private final DeadLetterChange change = new DeadLetterChange();

    @Parameters(paramLabel = "GROUP", description = "consumer group")
    private String group = "";

    DlqEditCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws IOException {
        NameArguments.checkGroup(group);
        change.check(context.console().terminal());
        try (AdminConnection adminConnection = server.open(context)) {
            var deadLetterAdminClient = new DeadLetterAdminClient(adminConnection);
            List<DeadLetterQueue> queues = deadLetterAdminClient.queues(group);
            MessageDetails dead = change.id().isPresent()
                    ? deadLetterAdminClient.withId(group, change.id().get())
                    : deadLetterAdminClient.at(group, queues.get(0), change.offset());
            Optional<byte[]> body = change.body(dead.body());
            if (change.isUnchanged(dead.body(), body)) {
                context.console().err().println(DeadLetterChange.UNCHANGED_MESSAGE);
                return ExitStatus.FAILED;
            }
            var redriver = new Redriver(adminConnection, change.topic(), changed(body));
            var rateLimiter = new PacingLimiter(RATE, context.nanoClock());
            try (var redrive = new Redrive(deadLetterAdminClient, queues.get(0), redriver, rateLimiter)) {
                redrive.send(dead);
                return report(adminConnection, dead, redrive);
            }
        }
    }

    private UnaryOperator<CliMessage> changed(Optional<byte[]> body) {
        return message -> {
            Map<String, String> changed = new LinkedHashMap<>(message.properties());
            changed.putAll(change.properties());
            change.tag().ifPresent(tag -> changed.put(PropertyNames.TAGS, tag));
            if (!change.keys().isEmpty()) {
                changed.put(
                        PropertyNames.KEYS, String.join(String.valueOf(PropertyNames.KEY_SEPARATOR), change.keys()));
            }
            int plain = message.sysFlag() & ~(SysFlag.COMPRESSED | SysFlag.COMPRESSION_MASK);
            return body.map(bytes -> new CliMessage(message.topic(), changed, bytes, message.flag(), plain))
                    .orElseGet(() -> new CliMessage(
                            message.topic(), changed, message.body(), message.flag(), message.sysFlag()));
        };
    }

    private int report(AdminConnection adminConnection, MessageDetails dead, Redrive redrive) {
        if (!redrive.failures().isEmpty()) {
            context.console()
                    .err()
                    .println("tern dlq edit: not sent: "
                            + redrive.failures().get(0).reason());
            return ExitStatus.FAILED;
        }
        String to = String.join("", redrive.countByTopic().keySet());
        DeadLetterChange.Sent sent = new DeadLetterChange.Sent(group, dead.queueOffset(), to, dead.id());
        context.console().out().println(sent.text(common.json()));
        Map<String, Object> details = Map.of("offset", dead.queueOffset(), "id", dead.id(), "topic", to);
        CommandAudit.add(context, adminConnection, "dlq edit", group, details);
        return ExitStatus.OK;
    }
}

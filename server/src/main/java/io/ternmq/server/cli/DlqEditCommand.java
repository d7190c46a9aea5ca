package io.ternmq.server.cli;

import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.server.client.DeadLetterQueue;
import io.ternmq.server.client.DeadLetters;
import io.ternmq.server.client.OutgoingMessage;
import io.ternmq.server.client.ReceivedMessage;
import io.ternmq.server.client.Redriver;
import io.ternmq.server.client.Servers;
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
            "Resends a modified copy of a dead letter. Without --body or --file it opens the body in " + "your editor (VISUAL, EDITOR). The original is unchanged and marked as redriven.",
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
        Names.checkGroup(group);
        change.check(context.console().terminal());
        try (Servers servers = server.open(context)) {
            var deadLetters = new DeadLetters(servers);
            List<DeadLetterQueue> queues = deadLetters.queues(group);
            ReceivedMessage dead = change.id().isPresent()
                    ? deadLetters.withId(group, change.id().get())
                    : deadLetters.at(group, queues.get(0), change.offset());
            Optional<byte[]> body = change.body(dead.body());
            if (change.isNone(dead.body(), body)) {
                context.console().err().println(DeadLetterChange.NOTHING);
                return ExitStatus.FAILED;
            }
            var redriver = new Redriver(servers, change.topic(), changed(body));
            var pace = new Pace(RATE, context.nanoClock());
            try (var redrive = new Redrive(deadLetters, queues.get(0), redriver, pace)) {
                redrive.send(dead);
                return report(servers, dead, redrive);
            }
        }
    }

    private UnaryOperator<OutgoingMessage> changed(Optional<byte[]> body) {
        return message -> {
            Map<String, String> changed = new LinkedHashMap<>(message.properties());
            changed.putAll(change.properties());
            change.tag().ifPresent(tag -> changed.put(PropertyNames.TAGS, tag));
            if (!change.keys().isEmpty()) {
                changed.put(
                        PropertyNames.KEYS, String.join(String.valueOf(PropertyNames.KEY_SEPARATOR), change.keys()));
            }
            int plain = message.sysFlag() & ~(SysFlag.COMPRESSED | SysFlag.COMPRESSION_MASK);
            return body.map(bytes -> new OutgoingMessage(message.topic(), changed, bytes, message.flag(), plain))
                    .orElseGet(() -> new OutgoingMessage(
                            message.topic(), changed, message.body(), message.flag(), message.sysFlag()));
        };
    }

    private int report(Servers servers, ReceivedMessage dead, Redrive redrive) {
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
        Map<String, Object> more = Map.of("offset", dead.queueOffset(), "id", dead.id(), "topic", to);
        AuditNote.add(context, servers, "dlq edit", group, more);
        return ExitStatus.OK;
    }
}

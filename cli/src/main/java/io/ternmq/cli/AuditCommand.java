package io.ternmq.cli;

import io.ternmq.cli.client.AdminConnection;
import io.ternmq.cli.client.AuditTrail;
import io.ternmq.cli.client.TopicAdminClient;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.route.TopicRoute;
import io.ternmq.engine.OffsetRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tern audit}. */
@Command(
        name = "audit",
        description = {
            "Shows the audit log: resets, deletions, and command-line operations on dead letters and "
                    + "scheduled messages. It is stored in the topic " + AuditTrail.TOPIC
                    + " with the same retention as other messages.",
            "With --json it prints a line for each entry: when, who, action, subject, and any details."
        },
        footer = {"", "Examples:", "  tern audit", "  tern audit --max 100 --json"})
final class AuditCommand implements Callable<Integer> {

    private final CommandContext context;

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Option(
            names = "--max",
            paramLabel = "N",
            defaultValue = "20",
            description = "show the newest N entries (default: ${DEFAULT-VALUE})")
    private int countMax;

    AuditCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        Ranges.check("--max", countMax, 1, 100_000);
        try (AdminConnection adminConnection = server.open(context)) {
            Optional<TopicRoute> route = new TopicAdminClient(adminConnection).find(AuditTrail.TOPIC);
            List<String> lines = new ArrayList<>();
            route.ifPresent(found -> found.readable().forEach(queue -> {
                OffsetRange range =
                        adminConnection.await(adminConnection.offsets().range(queue));
                long offset = Math.max(range.begin(), range.end() - countMax);
                while (offset < range.end()) {
                    var response = adminConnection.read(queue, offset, AdminConnection.TOOLS_COUNT_MAX);
                    response.messages()
                            .forEach(message -> lines.add(new String(message.body(), StandardCharsets.UTF_8)));
                    if (response.nextOffset() <= offset) {
                        break;
                    }
                    offset = response.nextOffset();
                }
            }));
            lines.stream()
                    .sorted() // each line starts with its timestamp
                    .skip(Math.max(0, lines.size() - countMax))
                    .forEach(line -> context.console().out().println(common.json() ? line : text(line)));
        }
        return ExitStatus.OK;
    }

    private static String text(String line) {
        Map<String, Object> fields = JsonObject.read(line).toMap();
        String head = fields.remove("when") + "  " + fields.remove("who") + "  " + fields.remove("action") + " "
                + fields.remove("subject");
        String rest = fields.entrySet().stream()
                .map(field -> field.getKey() + "=" + field.getValue())
                .collect(Collectors.joining(" "));
        return rest.isEmpty() ? head : head + "  " + rest;
    }
}

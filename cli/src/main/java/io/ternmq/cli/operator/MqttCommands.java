package io.ternmq.cli.operator;

import io.ternmq.admin.MqttAdmin;
import io.ternmq.admin.Page;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.MessageFormat;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.HelpOption;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.TextTable;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonText;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "mqtt",
        synopsisSubcommandLabel = "COMMAND",
        description = "Lists and deletes MQTT sessions, subscriptions and retained messages.")
final class MqttCommands extends HelpOption {
    private static final int TABLE_BODY_BYTES_MAX = 60;

    private final CommandContext context;

    MqttCommands(CommandContext context) {
        this.context = context;
    }

    static final class ListOptions {
        @Mixin
        final ServerOptions server = new ServerOptions();

        @Mixin
        final CommonOptions common = new CommonOptions();

        @Option(
                names = "--max",
                paramLabel = "N",
                defaultValue = "100",
                description = "maximum number of rows; 0 for all (default: ${DEFAULT-VALUE})")
        long countMax;
    }

    @Command(
            name = "sessions",
            description = {
                "Lists sessions by client id.",
                "With --json it prints a line for each: clientId, user, connected, address, persistent, expiresAt,"
                        + " subscriptions, queuedMessages, droppedMessages, offlineSince."
            },
            footer = "  tern mqtt sessions sensor- --offline")
    int sessions(
            @Mixin ListOptions options,
            @Parameters(
                            paramLabel = "PREFIX",
                            arity = "0..1",
                            defaultValue = "",
                            description = "only client ids that begin with this")
                    String prefix,
            @Option(names = "--user", paramLabel = "USER", defaultValue = "", description = "only this user's sessions")
                    String user,
            @Option(names = "--connected", description = "only connected clients") boolean connected,
            @Option(names = "--offline", description = "only offline clients") boolean offline) {
        if (connected && offline) {
            throw new UsageException("--connected and --offline together (expected: one of them)");
        }
        var query = new MqttAdmin.SessionQuery(prefix, user, (connected || offline) ? connected : null);
        return list(options, (mqtt, page) -> mqtt.sessions(query, page), Fields::ofRecord);
    }

    @Command(
            name = "subscriptions",
            description = {
                "Lists subscriptions by client id and filter.",
                "With --json it prints a line for each: clientId, filter, qos, noLocal, retainAsPublished, connected."
            },
            footer = "  tern mqtt subscriptions --topic sensors/7/temp")
    int subscriptions(
            @Mixin ListOptions options,
            @Parameters(
                            paramLabel = "CLIENT",
                            arity = "0..1",
                            defaultValue = "",
                            description = "only those of this client id")
                    String clientId,
            @Option(
                            names = "--topic",
                            paramLabel = "TOPIC",
                            defaultValue = "",
                            description = "only those that match this MQTT topic")
                    String topic) {
        return list(options, (mqtt, page) -> mqtt.subscriptions(clientId, topic, page), Fields::ofRecord);
    }

    @Command(
            name = "retained",
            description = {
                "Lists retained messages by topic, with the beginning of each body. 'tern sub FILTER --retain' prints"
                        + " whole bodies.",
                "With --json it prints a line for each: topic, qos, stored, bodyBytes, body (or bodyBase64), up to 4 KiB."
            },
            footer = "  tern mqtt retained 'sensors/+/temp'")
    int retained(
            @Mixin ListOptions options,
            @Parameters(
                            paramLabel = "FILTER",
                            arity = "0..1",
                            defaultValue = "#",
                            description = "only topics that match this filter")
                    String filter) {
        boolean isJson = options.common.json();
        int bodyBytesMax = isJson ? 4_096 : TABLE_BODY_BYTES_MAX;
        return list(options, (mqtt, page) -> mqtt.retained(filter, bodyBytesMax, page), one -> fields(one, isJson));
    }

    private static Map<String, Object> fields(MqttAdmin.RetainedMessage message, boolean isJson) {
        Map<String, Object> fields = Fields.ofRecord(message);
        fields.remove("body");
        if (isJson) {
            MessageFormat.putBody(fields, message.body());
        } else {
            fields.put("body", MessageFormat.body(message.body(), false).replaceAll("\\s", " "));
        }
        return fields;
    }

    /** Prints page by page, so that a list of any length needs little memory. */
    private <T> int list(
            ListOptions options,
            BiFunction<MqttAdmin, Page.Request, Page<T>> pages,
            Function<T, Map<String, Object>> fields) {
        long countMax =
                Ranges.check("--max", options.countMax, 0, Long.MAX_VALUE) == 0 ? Long.MAX_VALUE : options.countMax;
        PrintWriter out = context.out();
        return options.server.administer(context, admin -> {
            long count = 0;
            String next = "";
            while (next != null && count < countMax && !out.checkError()) {
                Page<T> page = pages.apply(
                        admin.mqtt(), new Page.Request(next, (int) Math.min(Page.LIMIT_MAX, countMax - count)));
                print(page.map(fields).items(), options.common.json(), count == 0, out);
                count += page.items().size();
                next = page.next();
            }
            if (next != null && count == countMax) {
                context.err().println("tern mqtt: there may be more; --max 0 lists all");
            } else if (count == 0 && !options.common.json()) {
                out.println("none");
            }
            return ExitStatus.OK;
        });
    }

    private static void print(List<Map<String, Object>> rows, boolean isJson, boolean isFirstPage, PrintWriter out) {
        if (isJson) {
            rows.forEach(row -> out.println(JsonText.line(row)));
        } else if (!rows.isEmpty()) {
            var table = new TextTable(rows.get(0).keySet().stream()
                    .map(name -> name.replaceAll("([A-Z])", "-$1").toUpperCase(Locale.ROOT))
                    .toArray(String[]::new));
            rows.forEach(row -> table.row(row.values().toArray()));
            table.print(out, isFirstPage);
        }
    }

    @Command(
            name = "delete-session",
            description = {
                "Disconnects a client, and deletes its session with its subscriptions and queued messages.",
                "With --json it prints an object: deleted."
            },
            footer = "  tern mqtt delete-session sensor-7")
    int deleteSession(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "CLIENT", description = "client id") String clientId) {
        return server.administer(context, admin -> {
            admin.mqtt().deleteSession(clientId);
            return report(common, 1, "the session of " + clientId + " is deleted");
        });
    }

    @Command(
            name = "delete-subscription",
            description = {
                "Deletes one subscription. The client is not notified.",
                "With --json it prints an object: deleted."
            },
            footer = "  tern mqtt delete-subscription sensor-7 'commands/#'")
    int deleteSubscription(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "CLIENT", description = "client id") String clientId,
            @Parameters(paramLabel = "FILTER", description = "topic filter, exactly as subscribed") String filter) {
        return server.administer(context, admin -> {
            admin.mqtt().deleteSubscription(clientId, filter);
            return report(common, 1, "the subscription of " + clientId + " to " + filter + " is deleted");
        });
    }

    @Command(
            name = "delete-retained",
            description = {
                "Deletes the retained messages that match a topic or filter.",
                "With --json it prints an object: deleted, their number."
            },
            footer = "  tern mqtt delete-retained 'sensors/7/#'")
    int deleteRetained(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "FILTER", description = "MQTT topic or filter") String filter) {
        return server.administer(context, false, server.timeout().plusMinutes(1), admin -> {
            long deleted = 0;
            for (String next = ""; next != null; ) {
                MqttAdmin.RetainedDeletion step = admin.mqtt().deleteRetained(filter, next);
                deleted += step.deleted();
                next = step.next();
            }
            return report(common, deleted, "retained messages deleted: " + deleted);
        });
    }

    private int report(CommonOptions common, long deleted, String text) {
        return context.print(common, Map.of("deleted", deleted), text);
    }
}

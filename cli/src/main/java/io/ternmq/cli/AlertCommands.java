package io.ternmq.cli;

import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.Listing.Column;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.cli.text.TextFile;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.json.JsonText;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tern alert}. */
@Command(
        name = "alert",
        synopsisSubcommandLabel = "COMMAND",
        description = "Lists active alerts, and manages alert rules, notification channels and silences.")
final class AlertCommands {
    private final CommandContext context;

    @SuppressWarnings("unused") // read by picocli
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    private boolean help;

    AlertCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            name = "list",
            description = {
                "Lists the active alerts, oldest first.",
                "With --json it prints an array of objects: rule, subject, since, silenced, text."
            },
            footer = {"", "Example:", "  tern alert list"})
    int list(@Mixin HttpOptions server, @Mixin CommonOptions common) {
        return print(server, common, "alerts", "rule", "subject", "since", "silenced", "text");
    }

    @Command(
            name = "rules",
            description = {
                "Lists the alert rules, including the built-in ones.",
                "With --json it prints an array of objects: name, watch, above, lasting, repeat, enabled."
            },
            footer = {"", "Example:", "  tern alert rules"})
    int rules(@Mixin HttpOptions server, @Mixin CommonOptions common) {
        return print(server, common, "alerts/rules", "name", "watch", "above", "lasting", "repeat", "enabled");
    }

    @Command(
            name = "channels",
            description = {
                "Lists the notification channels. Secrets are not shown.",
                "With --json it prints an array of objects: name, kind, url, host, enabled, toldAt, problem."
            },
            footer = {"", "Example:", "  tern alert channels"})
    int channels(@Mixin HttpOptions server, @Mixin CommonOptions common) {
        return print(server, common, "alerts/channels", "name", "kind", "url", "host", "enabled", "toldAt", "problem");
    }

    @Command(
            name = "silences",
            description = {
                "Lists the silences, which suppress notifications temporarily.",
                "With --json it prints an array of objects: id, rule, subject, until, reason."
            },
            footer = {"", "Example:", "  tern alert silences"})
    int silences(@Mixin HttpOptions server, @Mixin CommonOptions common) {
        return print(server, common, "alerts/silences", "id", "rule", "subject", "until", "reason");
    }

    /** Returns the column heading for a field, such as {@code TOLD AT} for {@code toldAt}. */
    private static String title(String field) {
        return field.replaceAll("(?=[A-Z])", " ").toUpperCase(Locale.ROOT);
    }

    private int print(HttpOptions server, CommonOptions common, String path, String... fields) {
        Column[] columns = new Column[fields.length];
        for (int i = 0; i < fields.length; i++) {
            columns[i] = new Column(title(fields[i]), fields[i]);
        }
        var listing = new Listing(columns);
        for (JsonObject item : server.request("GET", path, null).objects("items")) {
            Map<String, Object> values = item.toMap();
            Object[] row = new Object[fields.length];
            for (int i = 0; i < fields.length; i++) {
                row[i] = values.getOrDefault(fields[i], "");
            }
            listing.row(row);
        }
        listing.print(common.json(), context.console().out());
        return ExitStatus.OK;
    }

    @Command(
            name = "rule",
            description = {
                "Creates or replaces an alert rule.",
                "Metrics: lag-messages, lag-seconds, no-consumer, dead-letters, disk (percent), damage, "
                        + "rate-drop (percent), failed-schedule.",
                "With --json it prints the rule as an object."
            },
            footer = {
                "",
                "Examples:",
                "  tern alert rule billing-behind --watch lag-seconds --above 60 --of 'billing*' --lasting 2m",
                "  tern alert rule no-consumer --watch no-consumer --off"
            })
    int rule(
            @Mixin HttpOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "RULE", description = "rule name") String name,
            @Option(names = "--watch", paramLabel = "WHAT", required = true, description = "the metric to monitor")
                    String watch,
            @Option(names = "--above", paramLabel = "N", description = "threshold: higher values trigger the alert")
                    @Nullable
                    Long above,
            @Option(names = "--of", paramLabel = "NAME", description = "only matching groups, topics or schedules")
                    @Nullable
                    List<String> of,
            @Option(names = "--except", paramLabel = "NAME", description = "exclude matching names") @Nullable
                    List<String> except,
            @Option(names = "--lasting", paramLabel = "DURATION", description = "how long the condition must hold")
                    @Nullable
                    String lasting,
            @Option(
                            names = "--repeat",
                            paramLabel = "DURATION",
                            description = "interval between repeated notifications")
                    @Nullable
                    String repeat,
            @Option(names = "--channel", paramLabel = "CHANNEL", description = "channel to notify (default: all)")
                    @Nullable
                    List<String> channels,
            @Option(names = "--off", description = "disable the rule") boolean off) {
        Map<String, Object> body = new LinkedHashMap<>();
        put(body, "watch", watch);
        put(body, "above", above);
        put(body, "of", of);
        put(body, "except", except);
        put(body, "lasting", lasting);
        put(body, "repeat", repeat);
        put(body, "channels", channels);
        put(body, "enabled", !off);
        return printResult(
                common, server.request("PUT", "alerts/rules/" + pathSegment(name), body), "rule " + name + " is set");
    }

    @Command(
            name = "channel",
            description = {
                "Creates or replaces a notification channel: webhook, email, dingtalk, feishu, wecom or slack.",
                "The secret is read from a file, because command lines are visible to other users of the "
                        + "machine. Omitted options keep their values.",
                "With --json it prints the channel as an object, without its secrets."
            },
            footer = {
                "",
                "Examples:",
                "  tern alert channel ops --kind dingtalk --url 'https://oapi.dingtalk.com/robot/send?access_token=…'"
                        + " --secret-file sec",
                "  tern alert channel mail --kind email --host smtp.example.org --user mq --secret-file password --from"
                        + " mq@example.org --to ops@example.org"
            })
    int channel(
            @Mixin HttpOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "CHANNEL", description = "channel name") String name,
            @Option(names = "--kind", paramLabel = "SERVICE", required = true, description = "channel type")
                    String kind,
            @Option(names = "--url", paramLabel = "URL", description = "webhook URL of the service") @Nullable
                    String url,
            @Option(names = "--secret-file", paramLabel = "FILE", description = "file with the secret or password")
                    @Nullable
                    Path secretFile,
            @Option(names = "--keyword", paramLabel = "TEXT", description = "prefix for each notification") @Nullable
                    String keyword,
            @Option(names = "--host", paramLabel = "HOST", description = "SMTP host") @Nullable String host,
            @Option(names = "--port", paramLabel = "PORT", description = "SMTP port (default: 587)") @Nullable
                    Integer port,
            @Option(names = "--security", paramLabel = "starttls|tls|none", description = "SMTP encryption") @Nullable
                    String security,
            @Option(names = "--user", paramLabel = "USER", description = "SMTP user") @Nullable String user,
            @Option(names = "--from", paramLabel = "ADDRESS", description = "sender address") @Nullable String from,
            @Option(names = "--to", paramLabel = "ADDRESS", description = "recipient address; may be repeated")
                    @Nullable
                    List<String> to,
            @Option(names = "--off", description = "disable the channel") boolean off) {
        Map<String, Object> body = new LinkedHashMap<>();
        put(body, "kind", kind);
        put(body, "url", url);
        if (secretFile != null) {
            try {
                put(body, "secret", TextFile.read(secretFile).strip());
            } catch (IOException unreadable) {
                throw new UsageException("--secret-file: cannot read " + secretFile + ": " + unreadable.getMessage());
            }
        }
        put(body, "keyword", keyword);
        put(body, "host", host);
        put(body, "port", port);
        put(body, "security", security);
        put(body, "user", user);
        put(body, "from", from);
        put(body, "to", to);
        put(body, "enabled", !off);
        return printResult(
                common,
                server.request("PUT", "alerts/channels/" + pathSegment(name), body),
                "channel " + name + " is set");
    }

    @Command(
            name = "test",
            description = {
                "Sends a test notification. Exits with 1 if it is not delivered.",
                "With --json it prints an object: delivered, problem."
            },
            footer = {"", "Example:", "  tern alert test ops"})
    int test(
            @Mixin HttpOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "CHANNEL", description = "channel name") String name) {
        JsonObject result = server.request("POST", "alerts/channels/" + pathSegment(name) + "/test", null);
        boolean delivered = Boolean.TRUE.equals(result.toMap().get("delivered"));
        int unused = printResult(
                common,
                result,
                delivered ? "delivered" : "not delivered: " + result.text("problem", "the service gave no reason"));
        return delivered ? ExitStatus.OK : ExitStatus.FAILED;
    }

    @Command(
            name = "silence",
            description = {
                "Suppresses notifications for matching alerts temporarily.",
                "With --json it prints an object: id, rule, subject, until, reason."
            },
            footer = {"", "Example:", "  tern alert silence --lasting 2h --subject 'billing*' --reason 'new database'"})
    int silence(
            @Mixin HttpOptions server,
            @Mixin CommonOptions common,
            @Option(
                            names = "--lasting",
                            paramLabel = "DURATION",
                            required = true,
                            description = "duration of the silence")
                    String lasting,
            @Option(names = "--rule", paramLabel = "RULE", description = "only alerts of this rule (default: all)")
                    @Nullable
                    String rule,
            @Option(
                            names = "--subject",
                            paramLabel = "NAME",
                            description = "only alerts about this group, topic or schedule")
                    @Nullable
                    String subject,
            @Option(names = "--reason", paramLabel = "TEXT", description = "reason, shown to other operators") @Nullable
                    String reason) {
        Map<String, Object> body = new LinkedHashMap<>();
        put(body, "lasting", lasting);
        put(body, "rule", rule);
        put(body, "subject", subject);
        put(body, "reason", reason);
        JsonObject created = server.request("POST", "alerts/silences", body);
        return printResult(
                common, created, "silence " + created.text("id", "") + " until " + created.text("until", ""));
    }

    @Command(
            name = "delete",
            description = {
                "Deletes a rule, a channel or a silence. A built-in rule is reset to its defaults instead.",
                "With --json it prints what was deleted as an object."
            },
            footer = {"", "Example:", "  tern alert delete channel ops"})
    int delete(
            @Mixin HttpOptions server,
            @Mixin CommonOptions common,
            @Parameters(index = "0", paramLabel = "rule|channel|silence", description = "the kind of object to delete")
                    String what,
            @Parameters(index = "1", paramLabel = "NAME", description = "its name or id") String name) {
        if (!List.of("rule", "channel", "silence").contains(what)) {
            throw new UsageException("'" + what + "' (expected: rule, channel or silence)");
        }
        return printResult(
                common,
                server.request("DELETE", "alerts/" + what + "s/" + pathSegment(name), null),
                what + " " + name + " is deleted");
    }

    private int printResult(CommonOptions common, JsonObject response, String text) {
        context.console().out().println(common.json() ? JsonText.line(response.toMap()) : text);
        return ExitStatus.OK;
    }

    private static void put(Map<String, Object> body, String field, @Nullable Object value) {
        if (value != null) {
            body.put(field, value);
        }
    }

    private static String pathSegment(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }
}

package io.ternmq.cli.operator;

import io.ternmq.admin.AlertAdmin;
import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.ChannelKind;
import io.ternmq.admin.MailSecurity;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.HelpOption;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.UsageException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "alert",
        synopsisSubcommandLabel = "COMMAND",
        description = "Lists active alerts, and manages alert rules, notification channels and silences.")
final class AlertCommands extends HelpOption {
    private final CommandContext context;

    AlertCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            name = "list",
            description = {
                "Lists the active alerts, oldest first.",
                "With --json it prints an array of objects: rule, subject, since, silenced, text."
            },
            footer = "  tern alert list")
    int list(@Mixin AlertOptions server, @Mixin CommonOptions common) {
        return print(server, common, AlertAdmin::active, "rule", "subject", "since", "silenced", "text");
    }

    @Command(
            name = "rules",
            description = {
                "Lists the alert rules, including the built-in ones.",
                "With --json it prints an array of objects: name, watch, above, lasting, repeat, enabled."
            },
            footer = "  tern alert rules")
    int rules(@Mixin AlertOptions server, @Mixin CommonOptions common) {
        return print(server, common, AlertAdmin::rules, "name", "watch", "above", "lasting", "repeat", "enabled");
    }

    @Command(
            name = "channels",
            description = {
                "Lists the notification channels. Secrets are not shown.",
                "With --json it prints an array of objects: name, kind, url, host, enabled, toldAt, problem."
            },
            footer = "  tern alert channels")
    int channels(@Mixin AlertOptions server, @Mixin CommonOptions common) {
        return print(
                server, common, AlertAdmin::channels, "name", "kind", "url", "host", "enabled", "toldAt", "problem");
    }

    @Command(
            name = "silences",
            description = {
                "Lists the silences, which suppress notifications temporarily.",
                "With --json it prints an array of objects: id, rule, subject, until, reason."
            },
            footer = "  tern alert silences")
    int silences(@Mixin AlertOptions server, @Mixin CommonOptions common) {
        return print(server, common, AlertAdmin::silences, "id", "rule", "subject", "until", "reason");
    }

    private int print(
            AlertOptions server,
            CommonOptions common,
            Function<AlertAdmin, List<? extends Record>> list,
            String... fields) {
        var listing = new Listing(fields);
        return server.administer(context, admin -> {
            for (Record item : list.apply(admin.alerts())) {
                Map<String, Object> values = AlertText.fields(item);
                listing.row(Stream.of(fields)
                        .map(field -> values.getOrDefault(field, ""))
                        .toArray());
            }
            return context.print(common, listing);
        });
    }

    @Command(
            name = "rule",
            description = {
                "Creates or replaces an alert rule.",
                "Metrics: lag-messages, lag-seconds, no-consumer, dead-letters, disk (percent), damage, "
                        + "rate-drop (percent), expiring (percent), failed-schedule, backup-age (seconds), "
                        + "transaction-age (seconds), health (severity of a problem: 1 notice, 2 warning, 3 critical).",
                "With --json it prints the rule as an object."
            },
            footer = {
                "  tern alert rule billing-behind --watch lag-seconds --above 60 --of 'billing*' --lasting 2m",
                "  tern alert rule no-consumer --watch no-consumer --off"
            })
    int rule(
            @Mixin AlertOptions server,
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
        AlertMetric metric = Amounts.constant("--watch", AlertMetric.class, watch);
        var rule = new AlertRule(
                name,
                metric,
                Objects.requireNonNullElse(above, metric.defaultThreshold()),
                Objects.requireNonNullElse(of, List.of()),
                Objects.requireNonNullElse(except, List.of()),
                lasting == null ? 0 : AlertText.duration("--lasting", lasting).toMillis(),
                repeat == null
                        ? AlertRule.REPEAT_MS
                        : AlertText.duration("--repeat", repeat).toMillis(),
                Objects.requireNonNullElse(channels, List.of()),
                !off);
        return server.administer(
                context, admin -> printResult(common, admin.alerts().putRule(rule), "rule " + name + " is set"));
    }

    @Command(
            name = "channel",
            description = {
                "Creates or replaces a notification channel: webhook, email, dingtalk, feishu, wecom or slack.",
                "Read the URL and the secret from a file or a variable, because command lines are visible to other users of the "
                        + "machine. Omitted options keep their values.",
                "With --json it prints the channel as an object, without its secrets."
            },
            footer = {
                "  tern alert channel ops --kind dingtalk --url-env HOOK_URL --secret-file sec",
                "  tern alert channel mail --kind email --host smtp.example.org --user mq --secret-file password --from"
                        + " mq@example.org --to ops@example.org"
            })
    int channel(
            @Mixin AlertOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "CHANNEL", description = "channel name") String name,
            @Option(names = "--kind", paramLabel = "SERVICE", required = true, description = "channel type")
                    String kind,
            @Mixin ChannelSecrets secrets,
            @Option(names = "--keyword", paramLabel = "TEXT", description = "prefix for each notification") @Nullable
                    String keyword,
            @Option(names = "--host", paramLabel = "HOST", description = "SMTP host") @Nullable String host,
            @Option(names = "--port", paramLabel = "PORT", description = "SMTP port (default: 587, or 465 with tls)")
                    @Nullable
                    Integer port,
            @Option(names = "--security", paramLabel = "starttls|tls|none", description = "SMTP encryption") @Nullable
                    String security,
            @Option(names = "--user", paramLabel = "USER", description = "SMTP user") @Nullable String user,
            @Option(names = "--from", paramLabel = "ADDRESS", description = "sender address") @Nullable String from,
            @Option(names = "--to", paramLabel = "ADDRESS", description = "recipient address; may be repeated")
                    @Nullable
                    List<String> to,
            @Option(names = "--off", description = "disable the channel") boolean off) {
        var change = new AlertAdmin.ChannelChange(
                null,
                Amounts.constant("--kind", ChannelKind.class, kind),
                secrets.url(),
                secrets.secret(),
                keyword,
                !off,
                host,
                port,
                security == null ? null : Amounts.constant("--security", MailSecurity.class, security),
                user,
                from,
                to);
        return server.administer(
                context,
                admin -> printResult(common, admin.alerts().putChannel(name, change), "channel " + name + " is set"));
    }

    @Command(
            name = "test",
            description = {
                "Sends a test notification. Exits with 1 if it is not delivered.",
                "With --json it prints an object: delivered, problem."
            },
            footer = "  tern alert test ops")
    int test(
            @Mixin AlertOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "CHANNEL", description = "channel name") String name) {
        return server.administer(context, admin -> {
            AlertAdmin.TestResult result = admin.alerts().test(name);
            String problem = Objects.requireNonNullElse(result.problem(), "the service gave no reason");
            printResult(common, result, result.delivered() ? "delivered" : "not delivered: " + problem);
            return result.delivered() ? ExitStatus.OK : ExitStatus.FAILED;
        });
    }

    @Command(
            name = "silence",
            description = {
                "Suppresses notifications for matching alerts temporarily.",
                "With --json it prints an object: id, rule, subject, until, reason."
            },
            footer = "  tern alert silence --lasting 2h --subject 'billing*' --reason 'new database'")
    int silence(
            @Mixin AlertOptions server,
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
        Duration duration = AlertText.duration("--lasting", lasting);
        return server.administer(context, admin -> {
            AlertAdmin.Silence created = admin.alerts()
                    .silence(
                            Objects.requireNonNullElse(rule, "*"),
                            Objects.requireNonNullElse(subject, "*"),
                            duration,
                            Objects.requireNonNullElse(reason, ""));
            return printResult(common, created, "silence " + created.id() + " until " + created.until());
        });
    }

    @Command(
            name = "delete",
            description = {
                "Deletes a rule, a channel or a silence. A built-in rule is reset to its defaults instead.",
                "With --json it prints what was deleted as an object."
            },
            footer = "  tern alert delete channel ops")
    int delete(
            @Mixin AlertOptions server,
            @Mixin CommonOptions common,
            @Parameters(index = "0", paramLabel = "rule|channel|silence", description = "the kind of object to delete")
                    String what,
            @Parameters(index = "1", paramLabel = "NAME", description = "its name or id") String name) {
        BiFunction<AlertAdmin, String, Record> delete = switch (what) {
            case "rule" -> AlertAdmin::deleteRule;
            case "channel" -> AlertAdmin::deleteChannel;
            case "silence" -> AlertAdmin::unsilence;
            default -> throw new UsageException("'" + what + "' (expected: rule, channel or silence)");
        };
        boolean isBuiltIn = what.equals("rule")
                && AlertRule.defaults().stream().anyMatch(rule -> rule.name().equals(name));
        String result = what + " " + name + (isBuiltIn ? " is reset to its defaults" : " is deleted");
        return server.administer(context, admin -> printResult(common, delete.apply(admin.alerts(), name), result));
    }

    private int printResult(CommonOptions common, Record response, String text) {
        return context.print(common, AlertText.fields(response), text);
    }
}

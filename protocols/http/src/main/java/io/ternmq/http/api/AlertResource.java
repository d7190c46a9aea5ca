package io.ternmq.http.api;

import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.Reading;
import io.ternmq.alert.AlertSilence;
import io.ternmq.alert.AlertView;
import io.ternmq.alert.Alerts;
import io.ternmq.alert.channel.Channel;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.ResponseSchema;
import io.ternmq.http.call.TimeText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** REST resource for active alerts, alert rules, notification channels and silences. */
public final class AlertResource {
    private static final String ALERTS = HttpCall.BASE + "/alerts";
    private static final String RULE = ALERTS + "/rules/{rule}";
    private static final String CHANNEL = ALERTS + "/channels/{channel}";
    private static final String SILENCE = ALERTS + "/silences/{silence}";

    private final Alerts alerts;

    public AlertResource(Alerts alerts) {
        this.alerts = alerts;
    }

    /**
     * An active alert.
     *
     * @param subject the group, topic or schedule, or "server"
     * @param silenced whether notifications are currently suppressed
     */
    public record AlertJson(String rule, String subject, Instant since, String text, boolean silenced) {
        static AlertJson of(AlertView view) {
            return new AlertJson(
                    view.alert().rule(),
                    view.alert().subject(),
                    view.alert().since(),
                    view.alert().text(),
                    view.silenced());
        }
    }

    /**
     * An alert rule. On PUT, omitted properties get their defaults.
     *
     * @param name ignored on PUT, where the path has the name
     * @param watch the metric
     * @param above the threshold
     * @param of name patterns of the groups, topics or schedules to include, such as ["billing*"]
     * @param except name patterns to exclude
     * @param lasting how long the threshold must be exceeded before the alert fires, such as 5m
     * @param repeat the repeat interval of notifications, such as 4h
     * @param channels the channels to notify; empty for all
     */
    public record RuleJson(
            @Nullable String name,
            @Nullable AlertMetric watch,
            @Nullable Long above,
            @Nullable List<String> of,
            @Nullable List<String> except,
            @Nullable String lasting,
            @Nullable String repeat,
            @Nullable List<String> channels,
            @Nullable Boolean enabled) {
        static RuleJson of(AlertRule rule) {
            return new RuleJson(
                    rule.name(),
                    rule.watch(),
                    rule.above(),
                    rule.of(),
                    rule.except(),
                    TimeText.format(Duration.ofMillis(rule.forMs())),
                    TimeText.format(Duration.ofMillis(rule.repeatMs())),
                    rule.channels(),
                    rule.enabled());
        }

        AlertRule rule(String ruleName) {
            if (watch == null) {
                throw new ProblemException(Problem.invalidValue("watch", "missing", "a metric such as no-consumer"));
            }
            return new AlertRule(
                    ruleName,
                    watch,
                    Objects.requireNonNullElse(above, watch.defaultThreshold()),
                    Objects.requireNonNullElse(of, List.of()),
                    Objects.requireNonNullElse(except, List.of()),
                    parseMs("lasting", lasting, 0),
                    parseMs("repeat", repeat, AlertRule.REPEAT_MS),
                    Objects.requireNonNullElse(channels, List.of()),
                    Objects.requireNonNullElse(enabled, true));
        }
    }

    /** The result of a test notification. */
    public record TestResult(boolean delivered, @Nullable String problem) {}

    /**
     * A request to silence alerts.
     *
     * @param rule a rule name pattern such as far-*; all rules if absent
     * @param subject a group, topic or schedule name pattern; all if absent
     * @param lasting the duration, such as 2h
     */
    public record SilenceBody(
            @Nullable String rule,
            @Nullable String subject,
            @Nullable String lasting,
            @Nullable String reason) {}

    /** An active silence, which suppresses notifications for matching rules and subjects. */
    public record SilenceJson(String id, String rule, String subject, Instant until, String reason) {
        static SilenceJson of(AlertSilence alertSilence) {
            return new SilenceJson(
                    alertSilence.id(),
                    alertSilence.rule(),
                    alertSilence.subject(),
                    Instant.ofEpochMilli(alertSilence.untilMs()),
                    alertSilence.reason());
        }
    }

    public List<Operation> operations() {
        return List.of(
                Operation.get(
                                ALERTS + "/reading",
                                "Returns this server's current sample of the metrics that alert rules evaluate.")
                        .responds(ResponseSchema.of(Reading.class), httpCall -> httpCall.respond(alerts::reading)),
                Operation.get(ALERTS, "Lists active alerts, oldest first.")
                        .responds(
                                ResponseSchema.list(AlertJson.class),
                                httpCall -> httpCall.json(Map.of(
                                        "items",
                                        alerts.list().stream()
                                                .map(AlertJson::of)
                                                .toList()))),
                Operation.get(ALERTS + "/rules", "Lists alert rules, including the built-in ones.")
                        .responds(
                                ResponseSchema.list(RuleJson.class),
                                httpCall -> httpCall.json(Map.of(
                                        "items",
                                        alerts.rules().stream()
                                                .map(RuleJson::of)
                                                .toList()))),
                Operation.get(RULE, "Shows a rule.")
                        .responds(
                                ResponseSchema.of(RuleJson.class),
                                httpCall -> httpCall.json(RuleJson.of(alerts.rule(httpCall.path("rule"))))),
                Operation.put(RULE, "Creates or replaces a rule.")
                        .accepts(RuleJson.class)
                        .audited("alert rule set", "rule")
                        .responds(ResponseSchema.of(RuleJson.class), httpCall -> {
                            AlertRule rule = httpCall.body(RuleJson.class).rule(httpCall.path("rule"));
                            httpCall.respond(adminService -> RuleJson.of(alerts.putRule(rule)));
                        }),
                Operation.delete(RULE, "Deletes a rule; a built-in rule is reset to its defaults.")
                        .audited("alert rule delete", "rule")
                        .responds(
                                ResponseSchema.of(RuleJson.class),
                                httpCall -> httpCall.respond(
                                        adminService -> RuleJson.of(alerts.deleteRule(httpCall.path("rule"))))),
                Operation.get(ALERTS + "/channels", "Lists notification channels, without their secrets.")
                        .responds(
                                ResponseSchema.list(ChannelJson.class),
                                httpCall -> httpCall.json(Map.of(
                                        "items",
                                        alerts.channels().stream()
                                                .map(ChannelJson::of)
                                                .toList()))),
                Operation.get(CHANNEL, "Shows a channel without its secrets.")
                        .responds(
                                ResponseSchema.of(ChannelJson.class),
                                httpCall -> httpCall.json(ChannelJson.of(alerts.channel(httpCall.path("channel"))))),
                Operation.put(
                                CHANNEL,
                                "Creates or replaces a channel: webhook, e-mail, DingTalk, Feishu, WeCom or Slack.")
                        .accepts(ChannelBody.class)
                        .auditedWithoutDetails("alert channel set", "channel")
                        .responds(ResponseSchema.of(ChannelJson.class), this::putChannel),
                Operation.delete(CHANNEL, "Deletes a channel.")
                        .audited("alert channel delete", "channel")
                        .responds(
                                ResponseSchema.of(ChannelJson.class),
                                httpCall -> httpCall.respond(adminService ->
                                        ChannelJson.of(alerts.deleteChannel(httpCall.path("channel"))))),
                Operation.post(CHANNEL + "/test", "Sends a test notification and returns the result.")
                        .responds(
                                ResponseSchema.of(TestResult.class),
                                httpCall -> httpCall.then(
                                        alerts.test(httpCall.path("channel")),
                                        problem -> httpCall.json(new TestResult(
                                                problem.isEmpty(), problem.isEmpty() ? null : problem)))),
                Operation.get(ALERTS + "/silences", "Lists active silences.")
                        .responds(
                                ResponseSchema.list(SilenceJson.class),
                                httpCall -> httpCall.json(Map.of(
                                        "items",
                                        alerts.silences().stream()
                                                .map(SilenceJson::of)
                                                .toList()))),
                Operation.post(ALERTS + "/silences", "Silences matching alerts for a period.")
                        .accepts(SilenceBody.class)
                        .audited("alert silence", "")
                        .responds(ResponseSchema.of(SilenceJson.class), this::silence),
                Operation.delete(SILENCE, "Ends a silence.")
                        .audited("alert silence delete", "silence")
                        .responds(
                                ResponseSchema.of(SilenceJson.class),
                                httpCall -> httpCall.respond(
                                        adminService -> SilenceJson.of(alerts.unsilence(httpCall.path("silence"))))));
    }

    private void putChannel(HttpCall httpCall) {
        String name = httpCall.path("channel");
        Channel channel = httpCall.body(ChannelBody.class).channel(name, alerts.find(name));
        httpCall.respond(adminService -> ChannelJson.of(alerts.putChannel(channel)));
    }

    private void silence(HttpCall httpCall) {
        SilenceBody body = httpCall.body(SilenceBody.class);
        long timeMs = parseMs("lasting", Problem.require("lasting", body.lasting, "a duration such as 2h"), 0);
        httpCall.respond(adminService -> SilenceJson.of(alerts.silence(
                Objects.requireNonNullElse(body.rule, "*"),
                Objects.requireNonNullElse(body.subject, "*"),
                timeMs,
                Objects.requireNonNullElse(body.reason, ""))));
    }

    private static long parseMs(String field, @Nullable String text, long defaultMs) {
        if (text == null) {
            return defaultMs;
        }
        Duration duration = TimeText.duration(text);
        if (duration == null) {
            throw new ProblemException(Problem.invalidValue(field, text, "a duration such as 5m or PT1H30M"));
        }
        return duration.toMillis();
    }
}

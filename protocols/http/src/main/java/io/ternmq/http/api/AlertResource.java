package io.ternmq.http.api;

import io.ternmq.admin.AlertAdmin;
import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.Reading;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.ResponseSchema;
import io.ternmq.http.call.TimeText;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** REST resource for active alerts, alert rules, notification channels and silences. */
public final class AlertResource {
    private static final String ALERTS = HttpCall.BASE + "/alerts";
    private static final String RULE = ALERTS + "/rules/{rule}";
    private static final String CHANNEL = ALERTS + "/channels/{channel}";
    private static final String SILENCE = ALERTS + "/silences/{silence}";

    private AlertResource() {}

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

    public static List<Operation> operations() {
        return List.of(
                Operation.get(
                                ALERTS + "/reading",
                                "Returns this server's current sample of the metrics that alert rules evaluate.")
                        .responds(
                                ResponseSchema.of(Reading.class),
                                httpCall -> httpCall.respond(
                                        admin -> admin.monitor().reading(Set.of(AlertMetric.values())))),
                Operation.get(ALERTS, "Lists active alerts, oldest first.")
                        .responds(
                                ResponseSchema.list(AlertAdmin.ActiveAlert.class),
                                httpCall -> httpCall.respondList(
                                        admin -> admin.alerts().active())),
                Operation.get(ALERTS + "/rules", "Lists alert rules, including the built-in ones.")
                        .responds(
                                ResponseSchema.list(RuleJson.class),
                                httpCall -> httpCall.respondList(admin -> admin.alerts().rules().stream()
                                        .map(RuleJson::of)
                                        .toList())),
                Operation.get(RULE, "Shows a rule.")
                        .responds(
                                ResponseSchema.of(RuleJson.class),
                                httpCall -> httpCall.respond(
                                        admin -> RuleJson.of(admin.alerts().rule(httpCall.path("rule"))))),
                Operation.put(RULE, "Creates or replaces a rule.")
                        .accepts(RuleJson.class)
                        .audited()
                        .responds(ResponseSchema.of(RuleJson.class), httpCall -> {
                            AlertRule rule = httpCall.body(RuleJson.class).rule(httpCall.path("rule"));
                            httpCall.respond(admin -> {
                                httpCall.checkCreateOnly(() -> admin.alerts().rule(rule.name()));
                                return RuleJson.of(admin.alerts().putRule(rule));
                            });
                        }),
                Operation.delete(RULE, "Deletes a rule; a built-in rule is reset to its defaults.")
                        .audited()
                        .responds(
                                ResponseSchema.of(RuleJson.class),
                                httpCall -> httpCall.respond(
                                        admin -> RuleJson.of(admin.alerts().deleteRule(httpCall.path("rule"))))),
                Operation.get(ALERTS + "/channels", "Lists notification channels, without their secrets.")
                        .responds(
                                ResponseSchema.list(AlertAdmin.ChannelStatus.class),
                                httpCall -> httpCall.respondList(
                                        admin -> admin.alerts().channels())),
                Operation.get(CHANNEL, "Shows a channel without its secrets.")
                        .responds(
                                ResponseSchema.of(AlertAdmin.ChannelStatus.class),
                                httpCall ->
                                        httpCall.respond(admin -> admin.alerts().channel(httpCall.path("channel")))),
                Operation.put(
                                CHANNEL,
                                "Creates or replaces a channel: webhook, e-mail, DingTalk, Feishu, WeCom or Slack.")
                        .accepts(AlertAdmin.ChannelChange.class)
                        .audited()
                        .responds(ResponseSchema.of(AlertAdmin.ChannelStatus.class), httpCall -> {
                            AlertAdmin.ChannelChange change = httpCall.body(AlertAdmin.ChannelChange.class);
                            httpCall.respond(admin -> {
                                httpCall.checkCreateOnly(() -> admin.alerts().channel(httpCall.path("channel")));
                                return admin.alerts().putChannel(httpCall.path("channel"), change);
                            });
                        }),
                Operation.delete(CHANNEL, "Deletes a channel.")
                        .audited()
                        .responds(
                                ResponseSchema.of(AlertAdmin.ChannelStatus.class),
                                httpCall -> httpCall.respond(
                                        admin -> admin.alerts().deleteChannel(httpCall.path("channel")))),
                Operation.post(CHANNEL + "/test", "Sends a test notification and returns the result.")
                        .responds(
                                ResponseSchema.of(AlertAdmin.TestResult.class),
                                httpCall ->
                                        httpCall.respond(admin -> admin.alerts().test(httpCall.path("channel")))),
                Operation.get(ALERTS + "/silences", "Lists active silences.")
                        .responds(
                                ResponseSchema.list(AlertAdmin.Silence.class),
                                httpCall -> httpCall.respondList(
                                        admin -> admin.alerts().silences())),
                Operation.post(ALERTS + "/silences", "Silences matching alerts for a period.")
                        .accepts(SilenceBody.class)
                        .audited()
                        .responds(ResponseSchema.of(AlertAdmin.Silence.class), AlertResource::silence),
                Operation.delete(SILENCE, "Ends a silence.")
                        .audited()
                        .responds(
                                ResponseSchema.of(AlertAdmin.Silence.class),
                                httpCall ->
                                        httpCall.respond(admin -> admin.alerts().unsilence(httpCall.path("silence")))));
    }

    private static void silence(HttpCall httpCall) {
        SilenceBody body = httpCall.body(SilenceBody.class);
        long timeMs = parseMs("lasting", Problem.require("lasting", body.lasting, "a duration such as 2h"), 0);
        httpCall.respond(admin -> admin.alerts()
                .silence(
                        Objects.requireNonNullElse(body.rule, "*"),
                        Objects.requireNonNullElse(body.subject, "*"),
                        Duration.ofMillis(timeMs),
                        Objects.requireNonNullElse(body.reason, "")));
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

package io.ternmq.http.api;

import io.ternmq.alert.AlertView;
import io.ternmq.alert.Alerts;
import io.ternmq.alert.Silence;
import io.ternmq.alert.channel.Channel;
import io.ternmq.alert.rule.AlertRule;
import io.ternmq.alert.rule.Reading;
import io.ternmq.alert.rule.Watch;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.Shape;
import io.ternmq.http.call.TimeText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** REST resource for active alerts, alert rules, notification channels and silences. */
public final class AlertResource {
    private static final String ALERTS = Call.BASE + "/alerts";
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
            @Nullable Watch watch,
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
                    TimeText.written(Duration.ofMillis(rule.forMs())),
                    TimeText.written(Duration.ofMillis(rule.repeatMs())),
                    rule.channels(),
                    rule.enabled());
        }

        AlertRule rule(String givenName) {
            if (watch == null) {
                throw new ProblemException(
                        Problem.wrongValue("watch", "missing", "a metric such as no-consumer"));
            }
            return new AlertRule(
                    givenName,
                    watch,
                    Objects.requireNonNullElse(above, watch.aboveDefault()),
                    Objects.requireNonNullElse(of, List.of()),
                    Objects.requireNonNullElse(except, List.of()),
                    ms("lasting", lasting, 0),
                    ms("repeat", repeat, AlertRule.REPEAT_MS),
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
        static SilenceJson of(Silence silence) {
            return new SilenceJson(
                    silence.id(),
                    silence.rule(),
                    silence.subject(),
                    Instant.ofEpochMilli(silence.untilMs()),
                    silence.reason());
        }
    }

    public List<Operation> operations() {
        return List.of(
                Operation.get(
                                ALERTS + "/reading",
                                "Returns this server's current sample of the metrics that alert rules evaluate.")
                        .answers(Shape.of(Reading.class), call -> call.answer(alerts::reading)),
                Operation.get(ALERTS, "Lists active alerts, oldest first.")
                        .answers(
                                Shape.list(AlertJson.class),
                                call -> call.json(Map.of(
                                        "items",
                                        alerts.list().stream()
                                                .map(AlertJson::of)
                                                .toList()))),
                Operation.get(ALERTS + "/rules", "Lists alert rules, including the built-in ones.")
                        .answers(
                                Shape.list(RuleJson.class),
                                call -> call.json(Map.of(
                                        "items",
                                        alerts.rules().stream()
                                                .map(RuleJson::of)
                                                .toList()))),
                Operation.get(RULE, "Shows a rule.")
                        .answers(
                                Shape.of(RuleJson.class),
                                call -> call.json(RuleJson.of(alerts.rule(call.path("rule"))))),
                Operation.put(RULE, "Creates or replaces a rule.")
                        .takes(RuleJson.class)
                        .noted("alert rule set", "rule")
                        .answers(Shape.of(RuleJson.class), call -> {
                            AlertRule rule = call.body(RuleJson.class).rule(call.path("rule"));
                            call.answer(desk -> RuleJson.of(alerts.putRule(rule)));
                        }),
                Operation.delete(RULE, "Deletes a rule; a built-in rule is reset to its defaults.")
                        .noted("alert rule delete", "rule")
                        .answers(
                                Shape.of(RuleJson.class),
                                call -> call.answer(desk -> RuleJson.of(alerts.deleteRule(call.path("rule"))))),
                Operation.get(ALERTS + "/channels", "Lists notification channels, without their secrets.")
                        .answers(
                                Shape.list(ChannelJson.class),
                                call -> call.json(Map.of(
                                        "items",
                                        alerts.channels().stream()
                                                .map(ChannelJson::of)
                                                .toList()))),
                Operation.get(CHANNEL, "Shows a channel without its secrets.")
                        .answers(
                                Shape.of(ChannelJson.class),
                                call -> call.json(ChannelJson.of(alerts.channel(call.path("channel"))))),
                Operation.put(
                                CHANNEL,
                                "Creates or replaces a channel: webhook, e-mail, DingTalk, Feishu, WeCom or Slack.")
                        .takes(ChannelBody.class)
                        .notedWithoutDetails("alert channel set", "channel")
                        .answers(Shape.of(ChannelJson.class), this::putChannel),
                Operation.delete(CHANNEL, "Deletes a channel.")
                        .noted("alert channel delete", "channel")
                        .answers(
                                Shape.of(ChannelJson.class),
                                call -> call.answer(
                                        desk -> ChannelJson.of(alerts.deleteChannel(call.path("channel"))))),
                Operation.post(CHANNEL + "/test", "Sends a test notification and returns the result.")
                        .answers(
                                Shape.of(TestResult.class),
                                call -> call.then(
                                        alerts.test(call.path("channel")),
                                        problem -> call.json(new TestResult(
                                                problem.isEmpty(), problem.isEmpty() ? null : problem)))),
                Operation.get(ALERTS + "/silences", "Lists active silences.")
                        .answers(
                                Shape.list(SilenceJson.class),
                                call -> call.json(Map.of(
                                        "items",
                                        alerts.silences().stream()
                                                .map(SilenceJson::of)
                                                .toList()))),
                Operation.post(ALERTS + "/silences", "Silences matching alerts for a period.")
                        .takes(SilenceBody.class)
                        .noted("alert silence", "")
                        .answers(Shape.of(SilenceJson.class), this::silence),
                Operation.delete(SILENCE, "Ends a silence.")
                        .noted("alert silence delete", "silence")
                        .answers(
                                Shape.of(SilenceJson.class),
                                call -> call.answer(desk -> SilenceJson.of(alerts.unsilence(call.path("silence"))))));
    }

    private void putChannel(Call call) {
        String name = call.path("channel");
        Channel channel = call.body(ChannelBody.class).channel(name, alerts.find(name));
        call.answer(desk -> ChannelJson.of(alerts.putChannel(channel)));
    }

    private void silence(Call call) {
        SilenceBody body = call.body(SilenceBody.class);
        long timeMs = ms("lasting", Problem.needed("lasting", body.lasting, "a duration such as 2h"), 0);
        call.answer(desk -> SilenceJson.of(alerts.silence(
                Objects.requireNonNullElse(body.rule, "*"),
                Objects.requireNonNullElse(body.subject, "*"),
                timeMs,
                Objects.requireNonNullElse(body.reason, ""))));
    }

    private static long ms(String field, @Nullable String text, long otherwise) {
        if (text == null) {
            return otherwise;
        }
        Duration duration = TimeText.duration(text);
        if (duration == null) {
            throw new ProblemException(Problem.wrongValue(field, text, "a duration such as 5m or PT1H30M"));
        }
        return duration.toMillis();
    }
}

package io.ternmq.http.api;

import io.ternmq.admin.AlertAdmin.ActiveAlert;
import io.ternmq.admin.AlertAdmin.ChannelChange;
import io.ternmq.admin.AlertAdmin.ChannelStatus;
import io.ternmq.admin.AlertAdmin.Silence;
import io.ternmq.admin.AlertAdmin.TestResult;
import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.Reading;
import io.ternmq.admin.definition.RuleJson;
import io.ternmq.admin.text.DurationText;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Problem;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** REST resource for active alerts, alert rules, notification channels and silences. */
public final class AlertResource {
    /** A reading has neither transactions nor problems. */
    public static final Set<AlertMetric> SAMPLED_METRICS =
            Set.copyOf(EnumSet.complementOf(EnumSet.of(AlertMetric.TRANSACTION_AGE, AlertMetric.HEALTH)));

    private static final String ALERTS = HttpCall.BASE + "/alerts";
    private static final String RULE = ALERTS + "/rules/{rule}";
    private static final String CHANNEL = ALERTS + "/channels/{channel}";
    private static final String SILENCE = ALERTS + "/silences/{silence}";

    private AlertResource() {}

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
                        .returns(Reading.class, (call, admin) -> admin.monitor().reading(SAMPLED_METRICS)),
                Operation.get(ALERTS, "Lists active alerts, oldest first.")
                        .returnsList(
                                ActiveAlert.class,
                                (call, admin) -> admin.alerts().active()),
                Operation.get(ALERTS + "/rules", "Lists alert rules, including the built-in ones.")
                        .returnsList(
                                RuleJson.class,
                                (call, admin) -> admin.alerts().rules().stream()
                                        .map(RuleJson::of)
                                        .toList()),
                Operation.get(RULE, "Shows a rule.")
                        .returns(
                                RuleJson.class,
                                (call, admin) -> RuleJson.of(admin.alerts().rule(call.path("rule")))),
                Operation.put(RULE, "Creates or replaces a rule.")
                        .accepts(RuleJson.class)
                        .audited()
                        .responds(RuleJson.class, call -> {
                            AlertRule rule = call.body(RuleJson.class).rule(call.path("rule"));
                            call.respond(admin -> {
                                call.checkPrecondition(() -> admin.alerts().rule(rule.name()));
                                return RuleJson.of(admin.alerts().putRule(rule));
                            });
                        }),
                Operation.delete(RULE, "Deletes a rule; a built-in rule is reset to its defaults.")
                        .audited()
                        .returns(
                                RuleJson.class,
                                (call, admin) -> RuleJson.of(admin.alerts().deleteRule(call.path("rule")))),
                Operation.get(ALERTS + "/channels", "Lists notification channels, without their secrets.")
                        .returnsList(
                                ChannelStatus.class,
                                (call, admin) -> admin.alerts().channels()),
                Operation.get(CHANNEL, "Shows a channel without its secrets.")
                        .returns(
                                ChannelStatus.class,
                                (call, admin) -> admin.alerts().channel(call.path("channel"))),
                Operation.put(
                                CHANNEL,
                                "Creates or replaces a channel: webhook, e-mail, DingTalk, Feishu, WeCom or Slack.")
                        .accepts(ChannelChange.class)
                        .audited()
                        .responds(ChannelStatus.class, call -> {
                            ChannelChange change = call.body(ChannelChange.class);
                            call.respond(admin -> {
                                call.checkPrecondition(() -> admin.alerts().channel(call.path("channel")));
                                return admin.alerts().putChannel(call.path("channel"), change);
                            });
                        }),
                Operation.delete(CHANNEL, "Deletes a channel.")
                        .audited()
                        .returns(
                                ChannelStatus.class,
                                (call, admin) -> admin.alerts().deleteChannel(call.path("channel"))),
                Operation.post(CHANNEL + "/test", "Sends a test notification and returns the result.")
                        .returns(
                                TestResult.class,
                                (call, admin) -> admin.alerts().test(call.path("channel"))),
                Operation.get(ALERTS + "/silences", "Lists active silences.")
                        .returnsList(
                                Silence.class, (call, admin) -> admin.alerts().silences()),
                Operation.post(ALERTS + "/silences", "Silences matching alerts for a period.")
                        .accepts(SilenceBody.class)
                        .audited()
                        .responds(Silence.class, AlertResource::silence),
                Operation.delete(SILENCE, "Ends a silence.")
                        .audited()
                        .returns(Silence.class, (call, admin) -> admin.alerts().unsilence(call.path("silence"))));
    }

    private static void silence(HttpCall call) {
        SilenceBody body = call.body(SilenceBody.class);
        String expected = "a duration such as 2h";
        Duration lasting =
                DurationText.require("lasting", Problem.require("lasting", body.lasting, expected), expected);
        call.respond(admin -> admin.alerts()
                .silence(
                        Objects.requireNonNullElse(body.rule, "*"),
                        Objects.requireNonNullElse(body.subject, "*"),
                        lasting,
                        Objects.requireNonNullElse(body.reason, "")));
    }
}

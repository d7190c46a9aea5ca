package io.ternmq.admin.definition;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.text.DurationText;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An alert rule. On PUT, omitted properties get their defaults. */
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
    public static RuleJson of(AlertRule rule) {
        return new RuleJson(
                rule.name(),
                rule.watch(),
                rule.above(),
                rule.of(),
                rule.except(),
                DurationText.formatField(rule.forMs()),
                DurationText.formatField(rule.repeatMs()),
                rule.channels(),
                rule.enabled());
    }

    /** Fills what is left out from an existing rule. A threshold is kept only for the same metric. */
    RuleJson keeping(RuleJson old) {
        return new RuleJson(
                name,
                watch == null ? old.watch : watch,
                above == null && (watch == null || watch == old.watch) ? old.above : above,
                of == null ? old.of : of,
                except == null ? old.except : except,
                lasting == null ? old.lasting : lasting,
                repeat == null ? old.repeat : repeat,
                channels == null ? old.channels : channels,
                enabled == null ? old.enabled : enabled);
    }

    public AlertRule rule(String ruleName) {
        AlertMetric metric = AdminException.require("watch", watch, "a metric such as no-consumer");
        return new AlertRule(
                ruleName,
                metric,
                Objects.requireNonNullElse(above, metric.defaultThreshold()),
                Objects.requireNonNullElse(of, List.of()),
                Objects.requireNonNullElse(except, List.of()),
                parseMs("lasting", lasting, 0),
                parseMs("repeat", repeat, AlertRule.REPEAT_MS),
                Objects.requireNonNullElse(channels, List.of()),
                Objects.requireNonNullElse(enabled, true));
    }

    private static long parseMs(String field, @Nullable String text, long defaultMs) {
        return text == null
                ? defaultMs
                : DurationText.require(field, text, "a duration such as 5m or PT1H30M")
                        .toMillis();
    }
}

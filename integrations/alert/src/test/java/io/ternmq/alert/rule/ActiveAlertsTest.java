package io.ternmq.alert.rule;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Since when something is wrong, and when it is over. */
class ActiveAlertsTest {
    private static final AlertRule RULE =
            new AlertRule("r", AlertMetric.NO_CONSUMER, 0, List.of(), List.of(), 60_000, 3_600_000, List.of(), true);
    private final Limit limit = new Limits(() -> 0).get(LimitKind.ALERTS);
    private final ActiveAlerts alerts = new ActiveAlerts(limit);

    @Test
    void isActiveOnceItHasLastedAndOverOnceItWasRightForAMinute() {
        look(0, true);
        look(59_000, true);
        assertThat(alerts.list()).isEmpty();
        look(60_000, true);
        assertThat(alerts.list())
                .singleElement()
                .satisfies(alert -> assertThat(alert.since()).hasToString("1970-01-01T00:00:00Z"));
        look(75_000, false);
        assertThat(alerts.list()).hasSize(1);
        look(120_000, false);
        assertThat(alerts.list()).isEmpty();
    }

    @Test
    void alertsBeyondTheLimitAreCounted() {
        for (int i = 0; i < ActiveAlerts.COUNT_MAX; i++) {
            alerts.restore(new Alert(RULE.name(), "subject-" + i, Instant.EPOCH, ""), 0);
        }

        look(0, true);

        assertThat(limit.hits()).isOne();
    }

    @Test
    void ruleThatFillsTheLimitLeavesEveryOtherRuleTenAlerts() {
        var disk = new AlertRule("disk", AlertMetric.DISK, 90, List.of(), List.of(), 0, 3_600_000, List.of(), true);
        alerts.update(RULE, violations(ActiveAlerts.COUNT_MAX), 0);

        alerts.update(disk, violations(12), 0);
        alerts.update(disk, violations(12), 15_000);

        assertThat(alerts.list()).extracting(Alert::rule).containsOnly("disk").hasSize(10);
    }

    @Test
    void violationThatEndsEarlyRestartsItsDuration() {
        look(0, true);
        look(30_000, false);
        look(60_000, true);
        assertThat(alerts.list()).isEmpty();
    }

    @Test
    void onlyFiredAlertsSurviveALongGapInEvaluation() {
        alerts.update(RULE, List.of(new RuleViolation("old", 1, "old", false)), 0);
        alerts.update(RULE, List.of(new RuleViolation("old", 1, "old", false)), 90_000);
        assertThat(alerts.list()).isEmpty();
        look(100_000, true);
        look(200_000, true);
        alerts.update(RULE, List.of(new RuleViolation("billing", 1, "text", false)), 300_000);
        assertThat(alerts.list()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"bill*,billing,true", "*ing,billing,true", "b*l*g,billing,true", "bill,billing,false", "*,x,true"})
    void aStarStandsForAnything(String glob, String text, boolean matches) {
        assertThat(AlertRule.matches(glob, text)).isEqualTo(matches);
    }

    private static List<RuleViolation> violations(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new RuleViolation("subject-" + i, 1, "text", true))
                .toList();
    }

    private void look(long nowMs, boolean isWrong) {
        alerts.update(RULE, isWrong ? List.of(new RuleViolation("billing", 1, "text", true)) : List.of(), nowMs);
    }
}

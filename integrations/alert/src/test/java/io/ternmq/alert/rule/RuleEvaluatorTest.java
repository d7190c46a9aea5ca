package io.ternmq.alert.rule;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.Reading;
import io.ternmq.admin.Reading.GroupLag;
import io.ternmq.admin.Reading.Sent;
import io.ternmq.admin.Reading.State;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rules that look at several shards of a cluster. */
class RuleEvaluatorTest {
    private static final State WELL = new State(0, "");
    private final RuleEvaluator ruleEvaluator = new RuleEvaluator();

    @Test
    void lagIsSummedOverAllShards() {
        ruleEvaluator.update(0, List.of(waiting("a", 600, 1_000, 0), waiting("b", 600, 90_000, 1)));
        assertThat(ruleEvaluator.evaluate(rule(AlertMetric.LAG_MESSAGES, 1_000)))
                .singleElement()
                .satisfies(ruleViolation -> {
                    assertThat(ruleViolation.value()).isEqualTo(1_200);
                    assertThat(ruleViolation.text()).contains("90 s in t-b");
                });
        assertThat(ruleEvaluator.evaluate(rule(AlertMetric.NO_CONSUMER, 0)))
                .as("one that is connected to any shard consumes")
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "none",
            value = {
                "none, 0, none, none",
                "25, 0, none, none",
                "27, 0, none, the last backup is 27 h old",
                "100, 168, none, none",
                "183, 168, none, the last backup is 183 h old",
                "none, 1, no space, the last backup failed: no space"
            })
    void aBackupIsLateOnlyOnceThereIsOneAndItsScheduleHasPassed(
            Long ageHours, long intervalHours, String failure, String expected) {
        var last = ageHours == null
                ? null
                : new BackupAdmin.BackupSummary("1", "/b", Instant.EPOCH, Instant.EPOCH, 1, 1, 1, false, false);
        var status = new BackupAdmin.BackupStatus("/b", intervalHours * 3_600, 7, last, null, failure, null);
        AlertRule rule = rule(AlertMetric.BACKUP_AGE, AlertMetric.BACKUP_AGE.defaultThreshold());

        assertThat(ruleEvaluator.evaluate(rule, status, ageHours == null ? 0 : ageHours * 3_600_000))
                .extracting(RuleViolation::text)
                .isEqualTo(expected == null ? List.of() : List.of(expected));
    }

    @Test
    void deadLettersOfAShardThatIsNewHereDidNotComeJustNow() {
        ruleEvaluator.update(0, List.of(buried("a", 5)));
        ruleEvaluator.update(1, List.of(buried("a", 5), buried("b", 70)));
        assertThat(ruleEvaluator.evaluate(rule(AlertMetric.DEAD_LETTERS, 0))).isEmpty();
        ruleEvaluator.update(2, List.of(buried("a", 6), buried("b", 72)));
        assertThat(ruleEvaluator.evaluate(rule(AlertMetric.DEAD_LETTERS, 0)))
                .singleElement()
                .satisfies(ruleViolation -> assertThat(ruleViolation.value()).isEqualTo(3));
    }

    @Test
    void deadLettersFromBeforeARestartAreNewUntilTheirStoreTimesSayOtherwise() {
        ruleEvaluator.update(0, List.of(withRecent(7, 2), buried("b", 70)));
        assertThat(ruleEvaluator.evaluate(rule(AlertMetric.DEAD_LETTERS, 0)))
                .extracting(RuleViolation::value)
                .containsExactly(2L);

        ruleEvaluator.update(1, List.of(withRecent(7, 0), buried("b", 70)));
        assertThat(ruleEvaluator.evaluate(rule(AlertMetric.DEAD_LETTERS, 0))).isEmpty();
    }

    private static Reading withRecent(long count, long recent) {
        return new Reading("a", Map.of(), Map.of("billing", count), Map.of(), WELL, WELL, Map.of("billing", recent));
    }

    @Test
    void aSilentShardIsNamed() {
        ruleEvaluator.update(0, List.of(buried("a", 0), buried("b", 0).asUnreachable()));
        assertThat(ruleEvaluator.evaluate(rule(AlertMetric.DAMAGE, 0)))
                .singleElement()
                .satisfies(ruleViolation -> assertThat(ruleViolation.text()).startsWith("b: "));
    }

    @Test
    void aTopicIsMissedOnlyWhereNoShardGetsIt() {
        ruleEvaluator.update(0, List.of(sent("a", 0, 6_000), sent("b", 200, 6_000)));
        assertThat(ruleEvaluator.evaluate(rule(AlertMetric.RATE_DROP, 80))).isEmpty();
        ruleEvaluator.update(1, List.of(sent("a", 0, 6_000), sent("b", 0, 6_000)));
        assertThat(ruleEvaluator.evaluate(rule(AlertMetric.RATE_DROP, 80))).hasSize(1);
    }

    @Test
    void textsUseTheSingularAndUnescapedNames() {
        Map<String, GroupLag> lags = Map.of("shop%2Ebilling", new GroupLag(1, 5_000, "order%2Ecreated", 0, 0, null));
        Map<String, Sent> sent = Map.of("order%2Ecreated", new Sent(1, 6_000, 6_000));
        ruleEvaluator.update(0, List.of(Reading.unknown("a")));
        ruleEvaluator.update(1, List.of(new Reading("a", lags, Map.of("shop%2Ebilling", 1L), sent, WELL, WELL)));

        assertThat(List.of(
                        AlertMetric.LAG_MESSAGES,
                        AlertMetric.NO_CONSUMER,
                        AlertMetric.DEAD_LETTERS,
                        AlertMetric.RATE_DROP))
                .flatMap(metric -> ruleEvaluator.evaluate(rule(metric, 0)))
                .extracting(RuleViolation::text)
                .containsExactly(
                        "group shop.billing is lagging: 1 message has been waiting for 5 s in order.created",
                        "no consumers in group shop.billing: 1 message has been waiting for 5 s in order.created",
                        "1 message of group shop.billing became a dead letter within 15 minutes",
                        "topic order.created got 1 message in the last minute, 99 % fewer than usual");
        for (String pattern : List.of("shop.*", "shop%2E*")) {
            var rule = new AlertRule(
                    "r", AlertMetric.NO_CONSUMER, 0, List.of(pattern), List.of(), 0, 60_000, List.of(), true);
            assertThat(ruleEvaluator.evaluate(rule))
                    .extracting(RuleViolation::subject)
                    .containsExactly("shop.billing");
        }
    }

    private static AlertRule rule(AlertMetric alertMetric, long above) {
        return new AlertRule("r", alertMetric, above, List.of(), List.of(), 0, 3_600_000, List.of(), true);
    }

    private static Reading waiting(String shard, long messages, long waitingMs, int members) {
        GroupLag lag = new GroupLag(messages, waitingMs, "t-" + shard, members, 0, null);
        return new Reading(shard, Map.of("billing", lag), Map.of(), Map.of(), WELL, WELL);
    }

    private static Reading buried(String shard, long count) {
        return new Reading(shard, Map.of(), Map.of("billing", count), Map.of(), WELL, WELL);
    }

    private static Reading sent(String shard, long minute, long hour) {
        return new Reading(shard, Map.of(), Map.of(), Map.of("orders", new Sent(minute, hour, hour)), WELL, WELL);
    }
}

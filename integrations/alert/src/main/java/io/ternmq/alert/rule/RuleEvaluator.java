package io.ternmq.alert.rule;

import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.KafkaTransactionAdmin.KafkaTransaction;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.Reading;
import io.ternmq.admin.Reading.GroupLag;
import io.ternmq.admin.Reading.Sent;
import io.ternmq.admin.Reading.State;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.admin.problem.ServiceRules;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates rules against the metric samples of one server, or of all shards of a cluster. Must be used by one admin
 * thread at a time.
 */
public final class RuleEvaluator {
    /**
     * A group without consumers counts as abandoned if its backlog is older than this. An abandoned group raises no
     * new alert, but its existing alerts keep firing.
     */
    private static final long ABANDONED_MS = TimeUnit.DAYS.toMillis(1);
    /** Topics with fewer messages per hour are ignored by rate-drop rules. */
    private static final int HOURLY_MIN = 600;

    private static final int MINUTES_PER_HOUR = 60;
    private static final int PERCENT = 100;

    private final Deque<DeadLetterCounts> deadLetters = new ArrayDeque<>();
    private final Map<String, Double> baselineRates = new HashMap<>();
    private List<Reading> readings = List.of();
    /** Null if a shard could not report its lag. */
    private @Nullable Map<String, GroupLag> lags;

    /** The cumulative dead-letter counts at one time, by shard and group. */
    private record DeadLetterCounts(long timeMs, Map<String, Map<String, Long>> byShard) {}

    /** Replaces the samples for a new evaluation round. */
    public void update(long nowMs, List<Reading> newReadings) {
        readings = List.copyOf(newReadings);
        lags = sum(readings);
        deadLetters.addLast(new DeadLetterCounts(
                nowMs, readings.stream().collect(Collectors.toMap(Reading::shard, Reading::deadLetters))));
        while (deadLetters.size() > 1 && deadLetters.getFirst().timeMs < nowMs - Reading.DEAD_LETTER_WINDOW_MS) {
            deadLetters.removeFirst();
        }
    }

    private static @Nullable Map<String, GroupLag> sum(List<Reading> readings) {
        Map<String, GroupLag> sum = new HashMap<>();
        for (Reading reading : readings) {
            Map<String, GroupLag> part = reading.lags();
            if (part == null) {
                return null;
            }
            part.forEach((group, lag) -> sum.merge(group, lag, GroupLag::merge));
        }
        return sum;
    }

    private Map<String, GroupLag> lags() {
        Map<String, GroupLag> known = lags;
        if (known == null) {
            throw new RejectedException(ErrorCode.STOPPED, "consumer lag is unknown");
        }
        return known;
    }

    public List<RuleViolation> evaluate(AlertRule rule, List<ScheduleAdmin.Status> schedules) {
        return violations(rule, failed(schedules));
    }

    /**
     * Returns the violations of a backup-age rule. A scheduled backup may be late by up to 1/12 of the backup interval.
     */
    public List<RuleViolation> evaluate(AlertRule rule, BackupAdmin.BackupStatus backups, long nowMs) {
        if (backups.failure() != null) {
            String text = "the last backup failed: " + backups.failure();
            return violations(rule, List.of(new RuleViolation(RuleViolation.SERVER, Long.MAX_VALUE, text, true)));
        }
        BackupAdmin.BackupSummary last = backups.last();
        long ageMs = last == null ? 0 : nowMs - last.time().toEpochMilli();
        long seconds = TimeUnit.MILLISECONDS.toSeconds(ageMs);
        if (seconds <= backups.intervalSeconds() * 13 / 12) {
            return List.of();
        }
        String text = "the last backup is " + formatDuration(ageMs) + " old";
        return violations(rule, List.of(new RuleViolation(RuleViolation.SERVER, seconds, text, true)));
    }

    /**
     * Evaluates a rule against the shards' samples and returns its violations. Throws if the current value of the
     * rule's metric is unknown.
     */
    public List<RuleViolation> evaluate(AlertRule rule) {
        List<RuleViolation> found = switch (rule.watch()) {
            case LAG_MESSAGES, LAG_SECONDS -> lagging(rule);
            case EXPIRING -> expiring();
            case NO_CONSUMER -> withoutConsumers(rule);
            case DEAD_LETTERS -> newDeadLetters(rule);
            case DISK -> worst(Reading::disk);
            case DAMAGE -> worst(Reading::damage);
            case RATE_DROP -> rateDrops(rule);
            case FAILED_SCHEDULE, BACKUP_AGE, TRANSACTION_AGE, HEALTH -> List.of();
        };
        return violations(rule, found);
    }

    /** An alert's subject is the problem's kind, followed by its node and its subject if it has them. */
    public static List<RuleViolation> evaluateProblems(AlertRule rule, List<HealthProblem> problems) {
        return violations(
                rule,
                problems.stream()
                        .filter(problem -> ProblemKind.of(problem)
                                .map(kind -> kind.alertMetric() == AlertMetric.HEALTH)
                                .orElse(true))
                        .map(problem -> new RuleViolation(
                                Stream.of(
                                                problem.kind(),
                                                problem.node(),
                                                problem.subject(),
                                                Objects.toString(problem.user(), ""))
                                        .filter(part -> !part.isEmpty())
                                        .collect(Collectors.joining(" ")),
                                switch (problem.severity()) {
                                    case NOTICE -> 1;
                                    case WARNING -> 2;
                                    case CRITICAL -> 3;
                                },
                                problem.text(),
                                true))
                        .toList());
    }

    public List<RuleViolation> evaluateTransactions(AlertRule rule, List<KafkaTransaction> open) {
        return violations(rule, open.stream().map(RuleEvaluator::age).toList());
    }

    private static RuleViolation age(KafkaTransaction open) {
        String text = "transaction " + open.printableId() + " of producer " + open.producerId() + " has been open for "
                + formatDuration(TimeUnit.SECONDS.toMillis(open.ageSeconds()))
                + (open.partitionCount() == 0 ? "" : " and holds back " + open.partitionSummary());
        return new RuleViolation(open.printableId(), open.ageSeconds(), text, true);
    }

    private static List<RuleViolation> violations(AlertRule rule, List<RuleViolation> found) {
        return found.stream()
                .map(stored -> new RuleViolation(
                        NameEscaping.unescapeAny(stored.subject()),
                        stored.value(),
                        NameEscaping.unescape(stored.text()),
                        stored.canStartAlert()))
                .filter(violation -> violation.value() > rule.above() && rule.appliesTo(violation.subject()))
                .toList();
    }

    private List<RuleViolation> lagging(AlertRule rule) {
        boolean bySeconds = rule.watch() == AlertMetric.LAG_SECONDS;
        List<RuleViolation> found = new ArrayList<>();
        lags().forEach((group, lag) -> {
            long value = bySeconds ? TimeUnit.MILLISECONDS.toSeconds(lag.waitingMs()) : lag.messages();
            if (value > rule.above()) {
                found.add(new RuleViolation(
                        group,
                        value,
                        "group " + group + " is lagging: " + waiting(lag),
                        lag.waitingMs() < ABANDONED_MS || lag.members() > 0));
            }
        });
        return found;
    }

    /**
     * Finds the groups whose unconsumed messages will soon expire. Includes abandoned groups, because this is their
     * last warning.
     */
    private List<RuleViolation> expiring() {
        List<RuleViolation> found = new ArrayList<>();
        lags().forEach((group, lag) -> found.add(new RuleViolation(
                group,
                lag.retentionPercent(),
                "messages in " + lag.expiringTopic() + " will expire before group " + group + " has consumed them: "
                        + lag.retentionPercent() + " % of their retention is used",
                true)));
        return found;
    }

    private List<RuleViolation> withoutConsumers(AlertRule rule) {
        List<RuleViolation> found = new ArrayList<>();
        lags().forEach((group, lag) -> {
            if (lag.messages() > rule.above() && lag.members() == 0) {
                found.add(new RuleViolation(
                        group,
                        lag.messages(),
                        "no consumers in group " + group + ": " + waiting(lag),
                        lag.waitingMs() < ABANDONED_MS));
            }
        });
        return found;
    }

    private static String waiting(GroupLag lag) {
        return lag.messages()
                + (lag.messages() == 1 ? " message has been waiting for " : " messages are waiting, the oldest for ")
                + formatDuration(lag.waitingMs()) + " in " + lag.topic();
    }

    /** The samples miss the dead letters from before a restart, and the store times miss those that were deleted. */
    private List<RuleViolation> newDeadLetters(AlertRule rule) {
        Map<String, Long> added = new HashMap<>();
        readings.forEach(reading -> {
            Map<String, Long> counts = reading.deadLetters();
            Map<String, Long> recent = Objects.requireNonNullElse(reading.recentDeadLetters(), Map.of());
            Map<String, Long> before = deadLetters.stream()
                    .map(snapshot -> snapshot.byShard.get(reading.shard()))
                    .filter(known -> known != null)
                    .findFirst()
                    .orElse(counts);
            counts.forEach((group, count) -> added.merge(
                    group,
                    Math.max(count - before.getOrDefault(group, 0L), recent.getOrDefault(group, 0L)),
                    Long::sum));
        });
        List<RuleViolation> found = new ArrayList<>();
        added.forEach((group, count) -> {
            if (count > rule.above()) {
                String text = count == 1
                        ? "1 message of group " + group + " became a dead letter within 15 minutes"
                        : count + " messages of group " + group + " became dead letters within 15 minutes";
                found.add(new RuleViolation(group, count, text, true));
            }
        });
        return found;
    }

    /** Returns the worst shard's value, with the shard's name if there are several. */
    private List<RuleViolation> worst(Function<Reading, State> part) {
        Reading worst = readings.stream()
                .max(Comparator.comparingLong(reading -> part.apply(reading).value()))
                .orElseThrow();
        State state = part.apply(worst);
        String text = readings.size() == 1 || state.text().startsWith(worst.shard() + ": ")
                ? state.text()
                : worst.shard() + ": " + state.text();
        return List.of(new RuleViolation(RuleViolation.SERVER, state.value(), text, true));
    }

    /**
     * Returns how far each topic's send rate has dropped below its baseline. The baseline is frozen while the rate is
     * too low, because otherwise the low rate would become the baseline within an hour.
     */
    private List<RuleViolation> rateDrops(AlertRule rule) {
        Map<String, Sent> topics = new HashMap<>();
        readings.forEach(reading -> reading.sent().forEach((topic, sent) -> topics.merge(topic, sent, Sent::merge)));
        List<RuleViolation> found = new ArrayList<>();
        baselineRates.keySet().retainAll(topics.keySet());
        topics.forEach((topic, sent) -> {
            if (sent.day() == 0) { // the topic has been idle for a day
                baselineRates.remove(topic);
                return;
            }
            double average = (double) sent.hour() / MINUTES_PER_HOUR;
            double baseline = Math.max(baselineRates.getOrDefault(topic, 0.0), average);
            long drop = baseline * MINUTES_PER_HOUR < HOURLY_MIN
                    ? 0
                    : Math.max(0, Math.round(PERCENT * (1 - sent.minute() / baseline)));
            baselineRates.put(topic, drop > rule.above() ? baseline : average);
            found.add(new RuleViolation(
                    topic,
                    drop,
                    "topic " + topic + " got " + sent.minute()
                            + (sent.minute() == 1 ? " message in the last minute, " : " messages in the last minute, ")
                            + drop + " % fewer than usual",
                    true));
        });
        return found;
    }

    private static List<RuleViolation> failed(List<ScheduleAdmin.Status> schedules) {
        return ServiceRules.schedules(schedules).stream()
                .map(problem -> new RuleViolation(problem.subject(), 1, problem.detail(), true))
                .toList();
    }

    private static String formatDuration(long ms) {
        long minutes = TimeUnit.MILLISECONDS.toMinutes(ms);
        if (minutes < 2) {
            return TimeUnit.MILLISECONDS.toSeconds(ms) + " s";
        }
        return minutes < 2 * MINUTES_PER_HOUR ? minutes + " min" : minutes / MINUTES_PER_HOUR + " h";
    }
}

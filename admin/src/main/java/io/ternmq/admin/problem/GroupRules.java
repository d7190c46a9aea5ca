package io.ternmq.admin.problem;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.HealthProblem.AffectedMessages;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.Reading.GroupLag;
import io.ternmq.admin.TransactionAdmin;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the problems of applications in one shard: lag, blocked keys, dead letters and pending transactions. */
public final class GroupRules {
    /** How many problems of one kind a shard reports. */
    static final int GROUPS_MAX = 200;

    /** How many groups are searched for a blocked key or for a dead letter's error, which both read messages. */
    public static final int SEARCHED_GROUPS_MAX = 20;

    private static final long NO_CONSUMER_MS_MIN = 60_000;
    private static final long LAG_MS_MIN = 300_000;
    public static final int CHECKS_MIN = 3;
    private static final int PENDING_MAX = 100;
    private static final int KEYS_MAX = 20;
    private static final String FAILURE = "FAILURE";

    private GroupRules() {}

    /** @param lags the lag of each group */
    public static List<HealthProblem> check(Map<String, GroupLag> lags, AdminAreas shard) {
        List<HealthProblem> problems = new ArrayList<>(check(lags, shard, group -> true));
        undecided(shard.transactions().listOf(List.of(), CHECKS_MIN, PENDING_MAX))
                .ifPresent(problems::add);
        return problems;
    }

    /** Checks only the wanted groups, and no transactions. */
    public static List<HealthProblem> check(Map<String, GroupLag> lags, AdminAreas shard, Predicate<String> isWanted) {
        List<HealthProblem> problems = new ArrayList<>(paused(lags, shard.groups(), isWanted));
        problems.addAll(lagging(lags, shard.offsets(), isWanted));
        problems.addAll(deadLetters(shard.deadLetters(), isWanted));
        return cut(problems);
    }

    private static List<HealthProblem> paused(
            Map<String, GroupLag> lags, GroupAdmin groups, Predicate<String> isWanted) {
        return groups.allSettings().stream()
                .filter(group -> !group.consumeEnabled() && isWanted.test(group.name()))
                .map(group -> {
                    GroupLag lag = lags.get(group.name());
                    return problem(
                            ProblemKind.GROUP_PAUSED,
                            lag == null
                                    ? new AffectedMessages(group.name(), null, 0, 0, null, null)
                                    : waiting(group.name(), lag.topic(), lag));
                })
                .toList();
    }

    /**
     * Keeps the worst problems of each kind, and adds one that tells how many were left out. The topics take turns, so
     * that the forgotten groups of one topic do not hide the problem of another.
     */
    static List<HealthProblem> cut(List<HealthProblem> worstFirst) {
        List<HealthProblem> kept = new ArrayList<>();
        worstFirst.stream()
                .collect(Collectors.groupingBy(HealthProblem::kind, LinkedHashMap::new, Collectors.toList()))
                .forEach((kind, problems) -> {
                    if (problems.size() <= GROUPS_MAX) {
                        kept.addAll(problems);
                        return;
                    }
                    Map<String, Integer> countByTopic = new HashMap<>();
                    Map<Integer, List<HealthProblem>> byTurn = new TreeMap<>();
                    for (HealthProblem problem : problems) {
                        AffectedMessages waiting = problem.waiting();
                        int turn = countByTopic.merge(
                                String.valueOf(waiting == null ? null : waiting.topic()), 1, Integer::sum);
                        byTurn.computeIfAbsent(turn, absent -> new ArrayList<>())
                                .add(problem);
                    }
                    byTurn.values().stream()
                            .flatMap(List::stream)
                            .limit(GROUPS_MAX)
                            .forEach(kept::add);
                    kept.add(ProblemKind.PROBLEMS_OMITTED.at(
                            kind,
                            "at least " + (problems.size() - GROUPS_MAX) + " more problems of the kind " + kind
                                    + " are not listed"));
                });
        return kept;
    }

    public static Optional<HealthProblem> undecided(List<TransactionAdmin.Transaction> transactions) {
        long pending = transactions.stream()
                .filter(transaction -> transaction.checks() >= CHECKS_MIN)
                .count();
        return pending == 0
                ? Optional.empty()
                : Optional.of(problem(
                        ProblemKind.UNDECIDED_TRANSACTIONS, new AffectedMessages(null, null, pending, 0, null, null)));
    }

    /** @param topics for each fair group that has consumers by offset, a topic that they read */
    public static List<HealthProblem> fairKeysIgnored(Map<String, String> topics) {
        return cut(topics.entrySet().stream()
                .map(each -> problem(
                        ProblemKind.FAIR_KEYS_IGNORED,
                        new AffectedMessages(each.getKey(), each.getValue(), 0, 0, null, null)))
                .toList());
    }

    /** @param causes by group */
    public static List<HealthProblem> permitsStalled(Map<String, String> causes) {
        return cut(causes.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(each -> ProblemKind.PERMITS_STALLED.at(
                        each.getKey(),
                        "group '" + each.getKey() + "' waits for the permits of fair keys: " + each.getValue()))
                .toList());
    }

    private static List<HealthProblem> lagging(
            Map<String, GroupLag> lags, OffsetAdmin offsets, Predicate<String> isWanted) {
        List<Map.Entry<String, GroupLag>> oldestFirst = lags.entrySet().stream()
                .filter(each -> isWanted.test(each.getKey()))
                .sorted(Comparator.comparingLong(each -> -each.getValue().waitingMs()))
                .toList();
        List<HealthProblem> problems = new ArrayList<>();
        int searched = 0;
        for (Map.Entry<String, GroupLag> each : oldestFirst) {
            String group = each.getKey();
            GroupLag lag = each.getValue();
            boolean isSearched = lag.members() > 0 && lag.messages() > 1 && searched++ < SEARCHED_GROUPS_MAX;
            Optional<HealthProblem> blocked = isSearched ? blockedKey(offsets, group, lag) : Optional.empty();
            if (blocked.isPresent()) {
                problems.add(blocked.get()); // it explains the lag, so the lag is not reported too
            } else {
                behind(group, lag).ifPresent(problems::add);
            }
        }
        oldestFirst.stream()
                .filter(each -> each.getValue().retentionPercent() > AlertMetric.EXPIRING.defaultThreshold())
                .forEach(each -> problems.add(problem(
                        ProblemKind.MESSAGES_EXPIRING,
                        waiting(each.getKey(), each.getValue().expiringTopic(), each.getValue()))));
        return problems;
    }

    private static Optional<HealthProblem> behind(String group, GroupLag lag) {
        boolean hasConsumers = lag.members() > 0;
        return lag.waitingMs() < (hasConsumers ? LAG_MS_MIN : NO_CONSUMER_MS_MIN)
                ? Optional.empty()
                : Optional.of(problem(
                        hasConsumers ? ProblemKind.GROUP_LAG : ProblemKind.NO_CONSUMER,
                        waiting(group, lag.topic(), lag)));
    }

    private static AffectedMessages waiting(String group, @Nullable String topic, GroupLag lag) {
        return new AffectedMessages(group, topic, lag.messages(), lag.waitingMs() / 1_000, null, null);
    }

    /** Finds the group's failing key with the most messages behind it. */
    private static Optional<HealthProblem> blockedKey(OffsetAdmin offsets, String group, GroupLag lag) {
        try {
            return offsets.blockedKeys(group, KEYS_MAX).stream()
                    .filter(key -> key.attempts() > 1 || key.failure() != null)
                    .findFirst()
                    .map(key -> problem(
                            ProblemKind.BLOCKED_KEY,
                            new AffectedMessages(
                                    group,
                                    key.topic(),
                                    key.waiting(),
                                    lag.waitingMs() / 1_000,
                                    key.orderingKey(),
                                    key.failure())));
        } catch (AdminException e) {
            if (e.kind() != AdminException.Kind.NOT_FOUND) {
                throw e;
            }
            return Optional.empty(); // the group was deleted after its lag had been measured
        }
    }

    private static List<HealthProblem> deadLetters(DeadLetterAdmin deadLetters, Predicate<String> isWanted) {
        List<HealthProblem> problems = new ArrayList<>();
        deadLetters.summaries().stream()
                .filter(group -> group.left() > 0 && isWanted.test(group.group()))
                .sorted(Comparator.comparingLong(DeadLetterAdmin.Summary::left).reversed())
                .forEach(group -> {
                    String failure =
                            problems.size() < SEARCHED_GROUPS_MAX ? newestFailure(deadLetters, group.group()) : null;
                    problems.add(problem(
                            ProblemKind.DEAD_LETTERS,
                            new AffectedMessages(group.group(), null, group.left(), 0, null, failure)));
                });
        return problems;
    }

    /** Returns the error of the newest dead letter; null if the consumer gave none. */
    public static @Nullable String newestFailure(DeadLetterAdmin deadLetters, String group) {
        return deadLetters.list(group, true, MessageQuery.Filter.ALL, Page.Request.first(1), 0).items().stream()
                .findFirst()
                .map(dead -> dead.message().properties().get(FAILURE))
                .orElse(null);
    }

    /** Adds up what two shards report for one group. Returns the first report if there is nothing to add. */
    static HealthProblem sum(HealthProblem one, HealthProblem other) {
        AffectedMessages first = one.waiting();
        AffectedMessages second = other.waiting();
        Optional<ProblemKind> kind = ProblemKind.of(one);
        // The count of a blocked key is of that key alone.
        if (first == null || second == null || first.blockedKey() != null || kind.isEmpty()) {
            return one;
        }
        AffectedMessages older = first.seconds() >= second.seconds() ? first : second;
        return problem(
                kind.get(),
                new AffectedMessages(
                        older.group(),
                        older.topic(),
                        first.messages() + second.messages(),
                        older.seconds(),
                        null,
                        first.failure() == null ? second.failure() : first.failure(),
                        first.bytes() + second.bytes(),
                        older.session()));
    }

    public static HealthProblem problem(ProblemKind kind, AffectedMessages waiting) {
        String stored = Objects.requireNonNullElse(waiting.group(), "");
        String group = NameEscaping.unescapeGroup(stored); // a text is later unescaped only by the rules for topics
        String lag = group + " lags by " + count(waiting, "message") + ", the oldest of them in " + waiting.topic()
                + " for " + waiting.seconds() + " s";
        String detail = switch (kind) {
            case GROUP_PAUSED -> group + " is paused, with " + count(waiting, "message") + " waiting";
            case NO_CONSUMER -> lag + ", and has no consumer";
            case BLOCKED_KEY ->
                group + " has " + count(waiting, "message") + " of " + waiting.topic()
                        + " waiting behind one that fails";
            case FAIR_KEYS_IGNORED ->
                group + " has fair keys, but some of its consumers read " + waiting.topic() + " by offset";
            case MESSAGES_EXPIRING ->
                "messages in " + waiting.topic() + " will soon expire, and " + group + " has not consumed them";
            case MESSAGES_EXPIRED ->
                "within the last day, a retention limit has deleted " + count(waiting, "message") + " that " + group
                        + " had not consumed, such as in " + waiting.topic();
            case BACKLOG_OVERDUE ->
                RetentionRules.describe(waiting) + ", which retention therefore keeps; the oldest is in "
                        + waiting.topic();
            case TOPIC_BLOCKED ->
                "sends are rejected to " + RetentionRules.blockedTopics(waiting) + ", because "
                        + RetentionRules.describe(waiting);
            case DEAD_LETTERS -> group + " has " + count(waiting, "dead letter");
            case UNDECIDED_TRANSACTIONS -> "several checks have left " + count(waiting, "transaction") + " pending";
            default -> lag;
        };
        if (kind != ProblemKind.BACKLOG_OVERDUE && kind != ProblemKind.TOPIC_BLOCKED) {
            return kind.at(stored, detail, waiting);
        }
        return RetentionRules.withHolder(kind.at(stored, detail, waiting), waiting);
    }

    private static String count(AffectedMessages waiting, String noun) {
        return waiting.messages() + " " + noun + (waiting.messages() == 1 ? "" : "s");
    }
}

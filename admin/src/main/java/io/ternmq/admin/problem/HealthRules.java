package io.ternmq.admin.problem;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.HealthProblem.AffectedMessages;
import io.ternmq.admin.HealthProblem.Level;
import io.ternmq.admin.Merges;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.MonitorAdmin.Status;
import io.ternmq.admin.common.MetricFamilies;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides what a list of problems means. No other class decides whether a queue is healthy. */
public final class HealthRules {
    private static final Comparator<HealthProblem> MOST_SEVERE_FIRST = Comparator.comparing(HealthProblem::severity)
            .thenComparing(problem -> !problem.degrades())
            .thenComparingLong(problem -> -waitingSeconds(problem))
            .thenComparing(HealthProblem::since)
            .thenComparing(HealthProblem::key);

    private static final Map<String, ProblemKind> MILDER_KINDS = Map.of(
            ProblemKind.DISK_FULL.code(), ProblemKind.DISK_LOW,
            ProblemKind.NODE_DOWN.code(), ProblemKind.NODE_BEHIND,
            ProblemKind.BACKLOG_OVERDUE.code(), ProblemKind.NO_CONSUMER);

    private HealthRules() {}

    /**
     * Merges the lists of nodes and shards into one, with the most severe problem first. A problem that several of them
     * report appears once.
     */
    public static List<HealthProblem> merge(Collection<HealthProblem> reported) {
        Map<String, HealthProblem> byKey = new LinkedHashMap<>();
        withoutSuperseded(reported).forEach(problem -> byKey.merge(problem.key(), problem, HealthRules::mergeReports));
        return byKey.values().stream().sorted(MOST_SEVERE_FIRST).toList();
    }

    /**
     * Two sources can judge one subject differently. A full disk is then not also reported as nearly full. A node that
     * reports its own start is not down, although it is still silent in the shards that it has not opened.
     */
    static List<HealthProblem> withoutSuperseded(Collection<HealthProblem> problems) {
        Set<String> superseded = new HashSet<>();
        for (HealthProblem problem : problems) {
            if (ClusterRules.isStarting(problem)) {
                superseded.add(ProblemKind.NODE_DOWN.at(problem.node(), "").key());
            }
            ProblemKind milder = MILDER_KINDS.get(problem.kind());
            if (milder != null) {
                superseded.add(
                        milder.at(problem.subject(), "").onNode(problem.node()).key());
            }
        }
        return problems.stream()
                .filter(each -> !superseded.contains(each.key()))
                .toList();
    }

    private static HealthProblem mergeReports(HealthProblem one, HealthProblem other) {
        HealthProblem merged = GroupRules.sum(one, other);
        return merged.withSince(one.since().isBefore(other.since()) ? one.since() : other.since());
    }

    private static long waitingSeconds(HealthProblem problem) {
        AffectedMessages waiting = problem.waiting();
        return waiting == null ? 0 : waiting.seconds();
    }

    /** Returns the health of a queue that has one shard and no other nodes. */
    public static Health health(Collection<HealthProblem> reported) {
        return health(reported, "", 1);
    }

    /**
     * Returns the health of a node. It is down only if it can serve none of the shards, so the failure of one shard or
     * of another node leaves it degraded.
     */
    public static Health health(Collection<HealthProblem> reported, String node, int shardCount) {
        List<HealthProblem> problems = merge(reported);
        List<String> reasons = problems.stream()
                .filter(HealthProblem::degrades)
                .map(HealthProblem::text)
                .toList();
        Set<String> failedShards = problems.stream()
                .filter(problem -> ProblemKind.SHARD_STOPPED.matches(problem)
                        || ProblemKind.BROKER_UNREACHABLE.matches(problem)
                        || (ProblemKind.NO_LEADER.matches(problem)
                                && problem.node().equals(node)))
                .map(HealthProblem::subject)
                .collect(Collectors.toSet());
        boolean isDown =
                failedShards.size() >= shardCount || problems.stream().anyMatch(ProblemKind.UNAVAILABLE::matches);
        return new Health(isDown ? Status.DOWN : reasons.isEmpty() ? Status.UP : Status.DEGRADED, reasons, problems);
    }

    /** Returns the health of a queue that cannot be reached or used, for the given reason. */
    public static Health unavailable(String reason, long nowMs) {
        return health(List.of(ProblemKind.UNAVAILABLE.at("", reason).withSince(Instant.ofEpochMilli(nowMs))));
    }

    /** Adds the problems that only a client can see, such as those of its outbox. They never make the queue down. */
    public static Health adding(Health health, List<HealthProblem> ofClient) {
        List<String> reasons = Merges.concat(health.reasons(), health(ofClient).reasons());
        return new Health(
                health.status() == Status.UP && !reasons.isEmpty() ? Status.DEGRADED : health.status(),
                reasons,
                merge(Merges.concat(health.problems(), ofClient)));
    }

    /** Returns what any client may know of the server's problems: their kinds, but no names, addresses or values. */
    public static List<HealthProblem> withoutDetails(List<HealthProblem> problems) {
        return merge(problems.stream()
                .filter(HealthProblem::degrades)
                .map(problem -> new HealthProblem(
                        problem.kind(),
                        problem.severity(),
                        true,
                        "",
                        "",
                        problem.since(),
                        problem.kind().replace('-', ' ') + ": " + problem.impact(),
                        problem.impact(),
                        "an operator finds the details in the server's log",
                        null,
                        null))
                .toList());
    }

    /** Returns a health with the same status, for a caller who may see only these problems. */
    public static Health showing(Health health, List<HealthProblem> visible) {
        return new Health(health.status(), health(visible).reasons(), merge(visible));
    }

    public static List<MetricsSnapshot.Family> metrics(List<HealthProblem> problems) {
        var metrics = new MetricFamilies();
        metrics.gauge("ternmq_problems", "Current problems");
        for (Level level : Level.values()) {
            long count =
                    problems.stream().filter(each -> each.severity() == level).count();
            metrics.value(count, "severity", name(level));
        }
        metrics.gauge("ternmq_problem", "1 while the problem lasts");
        Set<List<String>> series = new HashSet<>(); // the users at one limit share a series
        problems.stream()
                .filter(each -> series.add(List.of(each.kind(), each.subject(), each.node())))
                .forEach(problem -> metrics.value(
                        1,
                        "kind",
                        problem.kind(),
                        "severity",
                        name(problem.severity()),
                        "subject",
                        problem.subject(),
                        "on_node",
                        problem.node()));
        return metrics.list();
    }

    /** Returns a severity as operators see it. */
    public static String name(Level level) {
        return level.name().toLowerCase(Locale.ROOT);
    }
}

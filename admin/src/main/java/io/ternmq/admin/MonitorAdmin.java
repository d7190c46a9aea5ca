package io.ternmq.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Health, statistics and metrics. */
public interface MonitorAdmin {
    int ISSUES_MAX = 20;

    /**
     * Returns the status and the list of problems without waiting for any shard. The problems of groups are from the
     * latest sample, which a server takes every 15 seconds.
     */
    @Requires(Role.APPLICATION)
    Health health();

    /** Samples the groups and services, and returns the whole list of problems, most severe first. */
    @Requires(Role.APPLICATION)
    List<HealthProblem> problems();

    /** Samples only these groups, whose problems those of other groups may have pushed out of {@link #problems}. */
    List<HealthProblem> problemsOf(@Name(Name.Of.GROUP) List<String> groups);

    /** Returns the first {@link #problems} in the form of the route {@code /attention}. */
    List<Attention> attention();

    Stats stats();

    StorageUse storage();

    /**
     * Returns a metric over time, oldest first. There are no points for periods when the server was down.
     *
     * @param topic empty for all
     * @param group empty for all
     * @param span how far to look back: up to an hour in steps of 10 s, beyond that in steps of 5 min
     */
    List<Point> history(HistoryMetric metric, @Name String topic, @Name(Name.Of.GROUP) String group, Duration span);

    /** Returns one snapshot for each reachable shard. The caller must be able to view every topic and group. */
    @Requires(Role.APPLICATION)
    List<MetricsSnapshot> metrics();

    /**
     * Returns shard 0's current values of the metrics that alert rules evaluate. Metrics that are not requested may be
     * left empty.
     */
    Reading reading(Set<AlertMetric> metrics);

    enum Status {
        UP,
        /** Serving requests, but something needs attention. */
        DEGRADED,
        /** Unable to serve requests. */
        DOWN
    }

    /**
     * @param reasons the problems that keep the status from being UP, each as one line with its remedy
     * @param problems all problems, most severe first
     */
    record Health(Status status, @Name List<String> reasons, List<HealthProblem> problems) {}

    enum Kind {
        /** The group has lag and no connected members. */
        NOBODY_CONSUMES,
        /** The group has lag although members are connected. */
        BEHIND,
        /** The group has dead letters that were not redriven. */
        DEAD_LETTERS,
        /** Transactions that their producers have neither committed nor rolled back. */
        UNDECIDED,
        SERVER
    }

    enum Severity {
        /** Processing has stopped. */
        BAD,
        /** Processing continues, but something is failing. */
        WARN
    }

    /**
     * @param group null for server issues
     * @param topic the topic on which the group has waited longest; null for other kinds
     * @param seconds the age of the oldest affected message; 0 if not applicable
     * @param blockedKey the ordering key of a failing message for which a group that is behind waits; otherwise null
     */
    record Attention(
            Kind kind,
            Severity severity,
            @Name(Name.Of.GROUP) @Nullable String group,
            @Name @Nullable String topic,
            long messages,
            long seconds,
            @Nullable String detail,
            @Nullable String blockedKey) {}
    /**
     * Server stats. Totals count since the start; rates cover the last minute.
     *
     * @param givenMessages messages delivered to consumers
     * @param topics the number of application topics
     * @param lagMessages undelivered or unacknowledged messages of all groups
     * @param timedMessages scheduled messages that are not due yet
     */
    record Stats(
            long sentMessages,
            long givenMessages,
            double sentPerSecond,
            double givenPerSecond,
            long topics,
            int groups,
            long lagMessages,
            long oldestWaitingSeconds,
            long deadLetters,
            long timedMessages,
            long undecidedTransactions,
            long logBytes) {
        public Stats merge(Stats other) {
            return new Stats(
                    sentMessages + other.sentMessages,
                    givenMessages + other.givenMessages,
                    sentPerSecond + other.sentPerSecond,
                    givenPerSecond + other.givenPerSecond,
                    Math.max(topics, other.topics),
                    Math.max(groups, other.groups),
                    lagMessages + other.lagMessages,
                    Math.max(oldestWaitingSeconds, other.oldestWaitingSeconds),
                    deadLetters + other.deadLetters,
                    timedMessages + other.timedMessages,
                    undecidedTransactions + other.undecidedTransactions,
                    logBytes + other.logBytes);
        }
    }

    record Point(Instant time, double value) {}
}

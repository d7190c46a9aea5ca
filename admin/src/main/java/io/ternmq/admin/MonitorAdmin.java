package io.ternmq.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Health, statistics and metrics. */
public interface MonitorAdmin {
    int ISSUES_MAX = 20;

    /** The health reason reported by a node that cannot reach any shard. */
    String NO_LEADER = "no leader: this node is starting, is cut off, or the cluster has no quorum."
            + " Try another node; 'tern cluster status' shows which nodes respond";

    Health health();

    /** Returns the issues that need an operator's attention, most severe first. */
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

    /** @param reasons why the status is not UP, each with a remedy */
    record Health(Status status, @Name List<String> reasons) {}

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
            @Nullable String blockedKey) {
        public static final Comparator<Attention> MOST_SEVERE_FIRST = Comparator.comparing(Attention::severity)
                .thenComparing(Comparator.comparingLong(Attention::seconds).reversed());

        public Attention(
                Kind kind,
                Severity severity,
                @Nullable String group,
                @Nullable String topic,
                long messages,
                long seconds,
                @Nullable String detail) {
            this(kind, severity, group, topic, messages, seconds, detail, null);
        }

        public static Attention ofServer(Severity severity, String detail) {
            return new Attention(Kind.SERVER, severity, null, null, 0, 0, detail);
        }

        /** A blocked key explains more than a lag, and its counts are of that key alone. */
        public Attention merge(Attention other) {
            if (blockedKey != null || other.blockedKey != null) {
                return blockedKey == null ? other : this;
            }
            return new Attention(
                    kind, severity, group, topic, messages + other.messages, Math.max(seconds, other.seconds), detail);
        }
    }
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

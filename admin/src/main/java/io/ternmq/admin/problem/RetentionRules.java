package io.ternmq.admin.problem;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.HealthProblem.AffectedMessages;
import io.ternmq.admin.Merges;
import io.ternmq.admin.NameEscaping;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes what retention keeps for consumers beyond its time, and what a limit has deleted before they got it. */
public final class RetentionRules {
    /** How long the deletion of unconsumed messages stays a problem. */
    public static final Duration LOSS_SHOWN = Duration.ofDays(1);

    /** Stands for MQTT's sessions wherever a group is named. */
    public static final String SESSIONS = "TERN_MQTT";

    private static final String SESSION_QUEUES = SESSIONS + "_PARKED";
    private static final String RETRIES = "%RETRY%";
    private static final String DEAD_LETTERS = "%DLQ%";
    private static final int LOSSES_MAX = GroupRules.GROUPS_MAX;
    private static final int LOGGED_MAX = 20;
    private static final long KIB = 1_024;

    private RetentionRules() {}

    /**
     * The messages of a topic that are stored only because they have not been consumed.
     *
     * @param group the group that holds the oldest of them; null if they precede the start of every group
     * @param ageMs the age of the oldest
     * @param blocksSends whether the topics that feed them reject sends
     * @param session the client id of the holder, if the group is {@link #SESSIONS} and it is known
     */
    public record OverdueBacklog(
            @Nullable String group,
            String topic,
            long messages,
            long bytes,
            long ageMs,
            boolean blocksSends,
            @Nullable String session) {

        /** For a backlog that no MQTT session holds. */
        public OverdueBacklog(
                @Nullable String group, String topic, long messages, long bytes, long ageMs, boolean blocksSends) {
            this(group, topic, messages, bytes, ageMs, blocksSends, null);
        }

        /** Adds another backlog. The sum names the group and the topic of the older one. */
        public OverdueBacklog plus(OverdueBacklog other) {
            OverdueBacklog older = other.ageMs > ageMs ? other : this;
            return new OverdueBacklog(
                    older.group,
                    older.topic,
                    messages + other.messages,
                    bytes + other.bytes,
                    older.ageMs,
                    blocksSends,
                    older.session);
        }

        public OverdueBacklog blocking() {
            return new OverdueBacklog(group, topic, messages, bytes, ageMs, true, session);
        }

        /** Returns whether these are dead letters that wait for an operator. They are a problem of their own. */
        public boolean isUnresolved() {
            return RetentionRules.isUnresolved(affected());
        }

        /** Returns the reason for rejecting a send to a topic that feeds this backlog. */
        public String rejection(String blockedTopic, String shortage) {
            return "the topic '" + blockedTopic + "' rejects sends, because " + shortage + " and "
                    + describe(affected())
                    + "; "
                    + GroupRules.problem(ProblemKind.TOPIC_BLOCKED, affected()).remedy();
        }

        private AffectedMessages affected() {
            return new AffectedMessages(group, topic, messages, ageMs / 1_000, null, null, bytes, session);
        }
    }

    /** @param lastMs when the last of these messages was deleted, in epoch milliseconds */
    public record Loss(String group, String topic, long messages, long lastMs) {
        public String text() {
            return "a retention limit has deleted " + messages + (messages == 1 ? " message of " : " messages of ")
                    + topic + " that " + NameEscaping.unescapeGroup(group) + " had not consumed";
        }
    }

    /** Returns a log line for the losses of one pass of retention. */
    public static String logLine(List<Loss> losses) {
        String named = losses.stream().limit(LOGGED_MAX).map(Loss::text).collect(Collectors.joining("; "));
        return losses.size() > LOGGED_MAX ? named + "; and " + (losses.size() - LOGGED_MAX) + " more such" : named;
    }

    /** Returns one problem for each group, however many topics it holds. */
    public static List<HealthProblem> overdue(Collection<OverdueBacklog> backlogs) {
        return summed(Merges.concat(
                byGroup(ProblemKind.BACKLOG_OVERDUE, backlogs.stream()),
                byGroup(ProblemKind.TOPIC_BLOCKED, backlogs.stream().filter(OverdueBacklog::blocksSends))));
    }

    /** Adds before it describes, because every health check calls this, and a group may hold thousands of topics. */
    private static List<HealthProblem> byGroup(ProblemKind kind, Stream<OverdueBacklog> backlogs) {
        return backlogs
                .collect(Collectors.toMap(
                        backlog -> Objects.requireNonNullElse(backlog.group, ""),
                        backlog -> backlog,
                        OverdueBacklog::plus))
                .values()
                .stream()
                .map(sum -> GroupRules.problem(kind, sum.affected()))
                .toList();
    }

    /** Returns one problem for each group that has lost messages within {@link #LOSS_SHOWN}. */
    public static List<HealthProblem> lost(List<Loss> losses, long nowMs) {
        return summed(recent(losses, nowMs).stream()
                .map(loss -> GroupRules.problem(
                        ProblemKind.MESSAGES_EXPIRED,
                        new AffectedMessages(loss.group, loss.topic, loss.messages, 0, null, null)))
                .toList());
    }

    /** Returns the losses to store: the newest that are still shown, summed by group and topic. */
    public static List<Loss> recent(List<Loss> losses, long nowMs) {
        Map<List<String>, Loss> sums = new LinkedHashMap<>();
        losses.stream()
                .filter(loss -> nowMs - loss.lastMs < LOSS_SHOWN.toMillis())
                .sorted(Comparator.comparingLong(Loss::lastMs).reversed())
                .forEach(loss -> sums.merge(
                        List.of(loss.group, loss.topic),
                        loss,
                        (newer, older) ->
                                new Loss(newer.group, newer.topic, newer.messages + older.messages, newer.lastMs)));
        return sums.values().stream().limit(LOSSES_MAX).toList();
    }

    private static List<HealthProblem> summed(List<HealthProblem> problems) {
        Map<String, HealthProblem> sums = new LinkedHashMap<>();
        problems.forEach(problem -> sums.merge(problem.key(), problem, GroupRules::sum));
        return GroupRules.cut(sums.values().stream()
                .sorted(Comparator.comparingLong(
                        problem -> -Objects.requireNonNull(problem.waiting()).bytes()))
                .toList());
    }

    /** Returns the group whose retries, dead letters or queued references a topic has; null for any other topic. */
    public static @Nullable String owner(String topic) {
        if (topic.equals(SESSION_QUEUES)) {
            return SESSIONS;
        }
        String prefix = topic.startsWith(RETRIES) ? RETRIES : DEAD_LETTERS;
        return topic.startsWith(prefix) ? topic.substring(prefix.length()) : null;
    }

    private static boolean isUnresolved(AffectedMessages held) {
        return (DEAD_LETTERS + held.group()).equals(held.topic());
    }

    /** Says which topics a backlog blocks. */
    static String blockedTopics(AffectedMessages held) {
        String owner = owner(String.valueOf(held.topic()));
        if (owner == null) {
            return held.topic() + ", and to any other topic with a large backlog";
        }
        return owner.equals(SESSIONS)
                ? "the topics that MQTT's clients subscribe to"
                : "the topics that '" + NameEscaping.unescapeGroup(owner) + "' consumes";
    }

    /** Gives a backlog that no group holds its own remedy. */
    static HealthProblem withHolder(HealthProblem problem, AffectedMessages held) {
        if (held.group() == null) {
            return problem.withRemedy(
                    "run 'tern group reset GROUP --topic TOPIC --to earliest', or 'tern topic purge TOPIC'");
        }
        if (isUnresolved(held)) {
            return problem.withRemedy("run 'tern dlq retry GROUP --all' or 'tern dlq purge GROUP', or add space");
        }
        return SESSIONS.equals(held.group())
                ? problem.withRemedy(
                        "connect the client, or run 'tern mqtt delete-session CLIENT'; 'tern unused' finds other such sessions")
                : problem;
    }

    /** Says who holds an overdue backlog, and how large it is. */
    static String describe(AffectedMessages held) {
        String group = held.group();
        String size = size(held.bytes()) + " in " + held.messages() + (held.messages() == 1 ? " message" : " messages");
        if (group == null) {
            return "every group has started behind " + size;
        }
        if (held.session() != null) {
            return "the MQTT session '" + held.session() + "' holds back " + size;
        }
        if (isUnresolved(held)) {
            return "the unresolved dead letters of the group '" + NameEscaping.unescapeGroup(group) + "' keep " + size;
        }
        return group.equals(SESSIONS)
                ? "MQTT sessions have not received " + size
                : "the group '" + NameEscaping.unescapeGroup(group) + "' has not consumed " + size;
    }

    private static String size(long bytes) {
        return bytes < 10 * KIB * KIB ? (bytes + KIB - 1) / KIB + " KiB" : bytes / (KIB * KIB) + " MiB";
    }
}

package io.ternmq.node.admin.grant;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.HealthProblem.AffectedMessages;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.Page;
import io.ternmq.admin.TransactionAdmin;
import io.ternmq.admin.problem.GroupRules;
import io.ternmq.admin.problem.HealthRules;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.admin.problem.ServiceRules;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.RejectedException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reduces the list of problems to what a user without the reader role may see: the problems of its own groups,
 * schedules, transactions and quotas, and only the kinds of the server's problems. Every user may ask for the health.
 */
public final class ProblemAccess {
    private ProblemAccess() {}

    /** Returns the result of any other operation unchanged. */
    public static @Nullable Object filter(GrantedCall call, @Nullable Object result) {
        if (call.user().mayRead()) {
            return result;
        }
        if (result instanceof Health health) {
            return HealthRules.showing(health, visible(call, health.problems()));
        }
        if (result instanceof List<?> items && call.call().operation().name().equals("monitor.problems")) {
            return sampled(call, items.stream().map(HealthProblem.class::cast).toList());
        }
        return result;
    }

    /** Like {@link #visible}, but samples the user's own groups again if the limits of a sample may have hidden them. */
    static List<HealthProblem> sampled(GrantedCall call, List<HealthProblem> problems) {
        if (problems.stream().filter(problem -> problem.waiting() != null).count() < GroupRules.SEARCHED_GROUPS_MAX) {
            return visible(call, problems);
        }
        Map<String, HealthProblem> byKey = new LinkedHashMap<>();
        problems.forEach(problem -> byKey.put(problem.key(), problem));
        for (HealthProblem own : unlessHidden(() -> call.asOwner().monitor().problemsOf(call.groupNames()))) {
            byKey.merge(own.key(), own, (listed, fresh) -> fresh.withSince(listed.since()));
        }
        return visible(call, List.copyOf(byKey.values()));
    }

    private static List<HealthProblem> unlessHidden(Supplier<List<HealthProblem>> problems) {
        try {
            return problems.get();
        } catch (AdminException | RejectedException hidden) {
            // The user may not look at the subject, or it is gone or unreachable. The last is a problem of its own.
            return List.of();
        }
    }

    private static List<HealthProblem> visible(GrantedCall call, List<HealthProblem> problems) {
        List<HealthProblem> visible = new ArrayList<>(HealthRules.withoutDetails(problems));
        for (HealthProblem problem : problems) {
            if (!problem.degrades()) {
                visible.addAll(unlessHidden(
                        () -> own(call, problem, visible.size()).map(part -> part.withSince(problem.since())).stream()
                                .toList()));
            }
        }
        problems.stream()
                .filter(ProblemKind.STUCK_TRANSACTION::matches)
                .findFirst()
                .ifPresent(any -> visible.addAll(unlessHidden(() -> stuckTransactions(call, problems, any))));

        return HealthRules.merge(visible);
    }

    /** Queries the user's own transactions, because other users' older ones may fill the list of problems. */
    private static List<HealthProblem> stuckTransactions(GrantedCall call, List<HealthProblem> all, HealthProblem any) {
        Map<String, Instant> since = new HashMap<>();
        all.forEach(problem -> since.put(problem.key(), problem.since()));
        return ServiceRules.transactions(call.asUser().kafkaTransactions().list("", Page.LIMIT_MAX)).stream()
                .map(own -> own.withSince(since.getOrDefault(own.key(), any.since())))
                .toList();
    }

    /** The owner of a topic cannot see another team's group, but must learn that it keeps the topic from shrinking. */
    private static Optional<HealthProblem> holdOnRetention(
            GrantedCall call, HealthProblem problem, @Nullable String topic) {
        boolean isHold = ProblemKind.BACKLOG_OVERDUE.matches(problem) || ProblemKind.TOPIC_BLOCKED.matches(problem);
        boolean isLag = ProblemKind.NO_CONSUMER.matches(problem) || ProblemKind.GROUP_LAG.matches(problem);
        if (topic == null
                || !call.user().mayManageTopic(topic)
                || !(isHold || (isLag && isUntilConsumed(call, topic)))) {
            return Optional.empty();
        }
        return ProblemKind.of(problem)
                .map(kind -> kind.at(
                                topic,
                                "a group that you may not view lags in " + topic
                                        + ", which retains its messages until they are consumed")
                        .withRemedy("ask an operator to delete that group, or give the topic a retention time"));
    }

    private static boolean isUntilConsumed(GrantedCall call, String topic) {
        return TopicRetention.CONSUMED.equals(
                call.asUser().topics().get(topic).attributes().get(TopicSetting.RETENTION_TIME.key()));
    }

    /** @param count the problems found so far */
    private static Optional<HealthProblem> own(GrantedCall call, HealthProblem problem, int count) {
        String limited = problem.user();
        if (limited != null) {
            return Optional.of(problem.onNode("")).filter(_ -> call.user().mayViewQuota(limited));
        } else if (ProblemKind.SCHEDULE_FAILED.matches(problem)) {
            var _ = call.granted().schedules().get(problem.subject());
            return Optional.of(problem);
        } else if (ProblemKind.UNDECIDED_TRANSACTIONS.matches(problem)) {
            TransactionAdmin all = call.asOwner().transactions();
            call.user().requireList();
            var checked = GrantedCall.narrowed(
                    () -> all.listOf(List.of(), GroupRules.CHECKS_MIN, Page.LIMIT_MAX), () -> all.list(Page.LIMIT_MAX));
            return GroupRules.undecided(PendingMessageGrants.transactions(call, checked, GroupRules.CHECKS_MIN));
        }
        AffectedMessages waiting = problem.waiting();
        String group = waiting == null ? null : waiting.group();
        if (waiting == null || group == null) {
            return Optional.empty();
        } else if (!call.user().mayViewGroup(group)) {
            return holdOnRetention(call, problem, waiting.topic());
        }
        String topic = Objects.requireNonNullElse(waiting.topic(), Names.deadLetterTopic(group));
        if (!call.user().mayViewTopic(topic)) {
            return Optional.empty();
        } else if (ProblemKind.DEAD_LETTERS.matches(
                problem)) { // the newest may be of a topic that the user may not read
            String failure = count < MonitorAdmin.ISSUES_MAX
                    ? GroupRules.newestFailure(call.asUser().deadLetters(), group)
                    : null;
            return Optional.of(quoting(problem, waiting, failure));
        }
        return Optional.of(
                call.user().mayReadMessage(topic, property -> null) ? problem : quoting(problem, waiting, null));
    }

    /** Replaces the parts of a problem that come from a message. */
    private static HealthProblem quoting(HealthProblem problem, AffectedMessages waiting, @Nullable String failure) {
        return GroupRules.problem(
                ProblemKind.of(problem).orElse(ProblemKind.GROUP_LAG),
                new AffectedMessages(
                        waiting.group(),
                        waiting.topic(),
                        waiting.messages(),
                        waiting.seconds(),
                        null,
                        failure,
                        waiting.bytes(),
                        null));
    }
}

package io.ternmq.admin.problem;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.HealthProblem.AffectedMessages;
import io.ternmq.admin.HealthProblem.Level;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.MonitorAdmin.Attention;
import io.ternmq.admin.MonitorAdmin.Kind;
import io.ternmq.admin.MonitorAdmin.Severity;
import io.ternmq.admin.NameEscaping;
import java.time.Instant;
import java.util.List;

/** Translates between the list of problems and {@link MonitorAdmin#attention}, its form before version 0.4. */
public final class AttentionView {
    private AttentionView() {}

    /** @param problems most severe first */
    public static List<Attention> of(List<HealthProblem> problems) {
        return problems.stream()
                .filter(problem -> problem.severity() != Level.NOTICE)
                .limit(MonitorAdmin.ISSUES_MAX)
                .map(AttentionView::of)
                .toList();
    }

    private static Attention of(HealthProblem problem) {
        Kind kind = ProblemKind.of(problem).map(AttentionView::kind).orElse(Kind.SERVER);
        boolean isBad = problem.severity() == Level.CRITICAL || kind == Kind.NOBODY_CONSUMES;
        Severity severity = isBad ? Severity.BAD : Severity.WARN;
        AffectedMessages waiting = problem.waiting();
        return kind == Kind.SERVER || waiting == null
                ? new Attention(Kind.SERVER, severity, null, null, 0, 0, NameEscaping.unescape(problem.text()), null)
                : new Attention(
                        kind,
                        severity,
                        waiting.group(),
                        waiting.topic(),
                        waiting.messages(),
                        waiting.seconds(),
                        waiting.failure(),
                        waiting.blockedKey());
    }

    private static Kind kind(ProblemKind kind) {
        return switch (kind) {
            case NO_CONSUMER -> Kind.NOBODY_CONSUMES;
            case GROUP_LAG, BLOCKED_KEY -> Kind.BEHIND;
            case DEAD_LETTERS -> Kind.DEAD_LETTERS;
            case UNDECIDED_TRANSACTIONS -> Kind.UNDECIDED;
            default -> Kind.SERVER;
        };
    }

    /** Returns the problems of a server or shard of any version. */
    public static List<HealthProblem> problems(MonitorAdmin monitor, long nowMs) {
        try {
            return monitor.problems();
        } catch (AdminException rejected) {
            if (!rejected.isUnsupported()) {
                throw rejected;
            }
            return monitor.attention().stream()
                    .map(issue -> problem(issue).withSince(Instant.ofEpochMilli(nowMs)))
                    .toList();
        }
    }

    private static HealthProblem problem(Attention issue) {
        ProblemKind kind = switch (issue.kind()) {
            case NOBODY_CONSUMES -> ProblemKind.NO_CONSUMER;
            case BEHIND -> issue.blockedKey() == null ? ProblemKind.GROUP_LAG : ProblemKind.BLOCKED_KEY;
            case DEAD_LETTERS -> ProblemKind.DEAD_LETTERS;
            case UNDECIDED -> ProblemKind.UNDECIDED_TRANSACTIONS;
            case SERVER -> ProblemKind.OLDER_NODE;
        };
        if (kind == ProblemKind.OLDER_NODE) {
            String reason = String.valueOf(issue.detail());
            // The digits of a reason change while the problem lasts, and a subject must not.
            return kind.at(reason.replaceAll("\\d+", "N").split(";", 2)[0], reason);
        }
        return GroupRules.problem(
                kind,
                new AffectedMessages(
                        issue.group(),
                        issue.topic(),
                        issue.messages(),
                        issue.seconds(),
                        issue.blockedKey(),
                        issue.detail()));
    }
}

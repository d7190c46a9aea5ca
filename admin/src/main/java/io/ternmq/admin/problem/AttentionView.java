package io.ternmq.admin.problem;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.HealthProblem.AffectedMessages;
import io.ternmq.admin.HealthProblem.Level;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.MonitorAdmin.Attention;
import io.ternmq.admin.MonitorAdmin.Kind;
import io.ternmq.admin.MonitorAdmin.Severity;
import io.ternmq.admin.NameEscaping;
import java.util.List;

/** Shows the list of problems as {@link MonitorAdmin#attention}, which the route {@code /attention} returns. */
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
}

package io.ternmq.cli.doctor;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.ProblemKind;
import java.util.Locale;

/**
 * The result of one check.
 *
 * @param node the cluster node that it concerns; empty for a single server or the whole cluster
 * @param remedy what the operator should do; empty if nothing
 * @param problem the kind of the problem that it shows; empty for a measurement, or a finding of the command itself
 */
public record Finding(Level level, String check, String node, String detail, String remedy, String problem) {
    /** Ordered by severity. */
    public enum Level {
        OK,
        /** The check could not run. */
        SKIP,
        WARN,
        FAIL
    }

    static Finding of(HealthProblem problem) {
        return new Finding(
                problem.severity() == HealthProblem.Level.CRITICAL ? Level.FAIL : Level.WARN,
                ProblemKind.of(problem).map(ProblemKind::check).orElse("health"),
                problem.node(),
                problem.detail(),
                problem.remedy(),
                problem.kind());
    }

    static Finding ok(String check, String detail) {
        return new Finding(Level.OK, check, "", detail, "", "");
    }

    static Finding skip(String check, String reason) {
        return new Finding(Level.SKIP, check, "", reason, "", "");
    }

    static Finding warn(String check, String detail, String remedy) {
        return new Finding(Level.WARN, check, "", detail, remedy, "");
    }

    static Finding fail(String check, String detail, String remedy) {
        return new Finding(Level.FAIL, check, "", detail, remedy, "");
    }

    Finding on(String address) {
        return new Finding(level, check, address, detail, remedy, problem);
    }

    /** Returns one line, and a second one with the remedy. */
    public String text() {
        String prefix = node.isEmpty() || detail.startsWith(node + " ") ? "" : node + ": ";
        String line = "%-4s  %-11s  %s%s".formatted(level.name().toLowerCase(Locale.ROOT), check, prefix, detail)
                + (problem.isEmpty() ? "" : " [" + problem + "]");
        return remedy.isEmpty() ? line : line + System.lineSeparator() + " ".repeat(19) + "-> " + remedy;
    }
}

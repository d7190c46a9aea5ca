package io.ternmq.jdbc.consume;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.common.FairPolicy;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.topic.Group;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reports the consumers of releases before 0.4. Fair keys and expiry are rejected while one runs, but nothing can keep
 * one from starting afterwards.
 */
final class OlderConsumers {
    private OlderConsumers() {}

    /** @param processes the groups of each older process */
    static List<HealthProblem> problems(Connection connection, Dialect dialect, Map<String, List<String>> processes)
            throws SQLException {
        if (processes.isEmpty()) {
            return List.of();
        }
        List<HealthProblem> problems = new ArrayList<>();
        problems.add(ProblemKind.MIXED_VERSIONS.at(
                "",
                "the processes " + processes.keySet()
                        + " run a release before 0.4, which ignores expiry and fair keys"));
        Map<String, String> consumers = new TreeMap<>();
        processes.forEach((process, groups) -> groups.forEach(group -> consumers.putIfAbsent(group, process)));
        for (Map.Entry<String, String> each : consumers.entrySet()) {
            String group = each.getKey();
            if (isFair(connection, dialect, group)) {
                String detail =
                        group + " has fair keys, but its consumer " + each.getValue() + " runs a release before 0.4";
                problems.add(
                        ProblemKind.FAIR_KEYS_IGNORED.at(group, detail).withRemedy("upgrade or stop that process"));
            }
        }
        return problems;
    }

    private static boolean isFair(Connection connection, Dialect dialect, String name) throws SQLException {
        return dialect.query(connection, Group.select(dialect) + "g.name = ?", Group::read, name).stream()
                .anyMatch(group -> group.attributes().containsKey(FairPolicy.HEADER));
    }
}

package io.ternmq.cli.group;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.ConsumerReport;
import io.ternmq.admin.MemberView;
import io.ternmq.admin.ServerAdmin;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The settings that a group's consumers have chosen for themselves. They take precedence over the group's. */
final class ConsumerSettings {
    /** Each member costs a request, and may not respond. */
    private static final int ASKED_MAX = 50;

    private static final int FAILURES_MAX = 2;

    /** The protocols in which a consumer cannot be asked. */
    private static final Set<String> SILENT = Set.of("KAFKA", "HTTP", "MQTT");

    private static final Set<String> OF_ROCKETMQ =
            Set.of("maxReconsumeTimes", "consumeThreadMax", "consumeTimeout", "PROP_CONSUMEORDERLY");

    private ConsumerSettings() {}

    /** Counts the members that have the same settings. Leaves out those that report none. */
    static Map<Map<String, String>, Integer> count(ServerAdmin admin, String group, List<MemberView> members) {
        Map<Map<String, String>, Integer> counts = new LinkedHashMap<>();
        Iterator<MemberView> asked = members.stream()
                .filter(member -> !SILENT.contains(member.language()))
                .limit(ASKED_MAX)
                .iterator();
        for (int failures = 0; asked.hasNext() && failures < FAILURES_MAX; ) {
            try {
                Map<String, String> settings =
                        shown(admin.members().describe(group, asked.next().clientId(), false));
                if (!settings.isEmpty()) {
                    counts.merge(settings, 1, Integer::sum);
                }
            } catch (AdminException goneOrForbidden) {
                failures++;
            }
        }
        return counts;
    }

    private static Map<String, String> shown(ConsumerReport report) {
        Map<String, String> shown = new TreeMap<>();
        report.settings().forEach((name, value) -> {
            if (name.startsWith(ConsumerReport.OWN)) {
                shown.put(name.substring(ConsumerReport.OWN.length()), value);
            } else if (OF_ROCKETMQ.contains(name)) {
                shown.put(name, value);
            }
        });
        return shown;
    }

    /** A client chooses these words, so they must not reach a terminal as control characters. */
    static String text(Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(each -> each.getKey() + " " + each.getValue())
                .collect(Collectors.joining(", "))
                .replaceAll("\\p{Cc}", "?");
    }
}

package io.ternmq.cli.dlq;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Warns about other groups that would also receive redriven messages. Not thread-safe. */
final class OtherGroups {
    private final ServerAdmin admin;
    private final String group;
    private final PrintWriter err;
    private final Set<String> topics = new HashSet<>();
    private final SortedSet<String> names = new TreeSet<>();

    OtherGroups(ServerAdmin admin, String group, PrintWriter err) {
        this.admin = admin;
        this.group = group;
        this.err = err;
    }

    /** Prints a warning, once for each topic, if other groups consume the topic. */
    void warnAbout(String topic) {
        if (!topics.add(topic)) {
            return;
        }
        List<String> others = AdminException.ifFound(() -> admin.topics().groups(topic)).orElse(List.of()).stream()
                .map(TopicAdmin.TopicGroup::group)
                .filter(name -> !name.equals(group))
                .sorted()
                .toList();
        if (!others.isEmpty()) {
            names.addAll(others);
            err.println("tern dlq: this also reaches the other groups of topic " + topic + ": "
                    + String.join(", ", others) + " (a retry reaches only " + group + ")");
            err.flush();
        }
    }

    List<String> names() {
        return List.copyOf(names);
    }
}

package io.ternmq.cli.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Describes what a command changed in the settings of a topic or group. */
public final class Changes {

    private Changes() {}

    /** Describes the differences, for example {@code type any -> fifo, retention 3d -> 90d}, or {@code nothing changed}. */
    public static String text(Map<String, ?> before, Map<String, ?> after) {
        List<String> changes = new ArrayList<>();
        after.forEach((name, value) -> {
            if (!Objects.equals(before.get(name), value)) {
                changes.add(name + " " + Objects.toString(before.get(name), "none") + " -> " + value);
            }
        });
        before.forEach((name, value) -> {
            if (!after.containsKey(name)) {
                changes.add(name + " " + value + " -> none");
            }
        });
        return changes.isEmpty() ? "nothing changed" : String.join(", ", changes);
    }
}

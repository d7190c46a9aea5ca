package io.ternmq.remoting.admin;

import io.ternmq.protocol.attribute.RetentionAliases;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses and applies RocketMQ's attribute change notation: {@code +name=value} sets an attribute, {@code -name}
 * removes it.
 */
final class AttributeChanges {
    /** A comma, unless it continues a list of cleanup policies. */
    private static final Pattern SEPARATOR = Pattern.compile("(?i),(?! ?(delete|compact|compaction)(,|$))");

    private AttributeChanges() {}

    /** Parses a comma-separated list of changes. The keys of the result keep their sign. */
    static Map<String, String> parse(@Nullable String text) {
        Map<String, String> changes = new HashMap<>();
        if (text == null || text.isBlank()) {
            return changes;
        }
        for (String part : SEPARATOR.split(text, -1)) {
            int equals = part.indexOf('=');
            if (equals < 0) {
                changes.put(part.strip(), "");
            } else {
                changes.put(
                        part.substring(0, equals).strip(),
                        part.substring(equals + 1).strip());
            }
        }
        return changes;
    }

    /** Returns the attributes with the changes applied. A name without a sign is treated like one with a plus sign. */
    static Map<String, String> apply(Map<String, String> current, Map<String, String> changes) {
        Map<String, String> changed = new TreeMap<>(current);
        RetentionAliases.clearChanged(
                changed, name -> Stream.of("", "+", "-").anyMatch(sign -> changes.containsKey(sign + name)));
        changes.forEach((name, value) -> {
            if (name.startsWith("-")) {
                changed.remove(name.substring(1));
            } else {
                changed.put(name.startsWith("+") ? name.substring(1) : name, value);
            }
        });
        return changed;
    }
}

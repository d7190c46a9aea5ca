package io.ternmq.admin.common;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.Owed;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The topics that a group is declared for, which are one of its attributes. Every engine gives the group an offset at
 * the first message of each of their partitions that has none, so it holds and receives them before its first poll.
 */
public final class DeclaredTopics {
    /** Its value has the topics' names, separated by commas. */
    public static final String ATTRIBUTE = "topics";

    private static final int COUNT_MAX = 100;
    private static final int CHARS_MAX = 16_000;

    private DeclaredTopics() {}

    /** Returns the stored names, sorted. */
    public static List<String> of(@Nullable Map<String, String> attributes) {
        String value = attributes == null ? null : attributes.get(ATTRIBUTE);
        return value == null || value.isEmpty() ? List.of() : parse(value);
    }

    private static List<String> parse(String value) {
        return Stream.of(value.split(",", -1))
                .map(name -> NameEscaping.escape(name.strip()))
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the names as people write them. */
    public static List<String> shown(@Nullable Map<String, String> attributes) {
        return of(attributes).stream().map(NameEscaping::unescape).sorted().toList();
    }

    /**
     * Returns the changes of attributes, with one that declares exactly these topics.
     *
     * @param topics null to leave the declaration as it is
     * @throws AdminException if a name is invalid
     */
    public static @Nullable Map<String, String> with(
            @Nullable Map<String, String> changes, @Nullable List<String> topics) {
        if (topics == null) {
            return changes;
        }
        String problem = namesProblem(topics.stream()
                .map(name -> NameEscaping.escape(Objects.requireNonNullElse(name, "")))
                .toList());
        if (problem != null) {
            throw AdminException.invalid(problem);
        }
        Map<String, String> all = new TreeMap<>(Objects.requireNonNullElse(changes, Map.of()));
        if (all.put(ATTRIBUTE, String.join(",", shown(Map.of(ATTRIBUTE, String.join(",", topics))))) != null) {
            throw AdminException.invalid("topics: also an attribute (expected: only one of the two)");
        }
        return all;
    }

    /** Returns why a value of the attribute is invalid, or null. */
    public static @Nullable String problem(String value) {
        return value.length() > CHARS_MAX
                ? "topics: " + value.length() + " characters (expected: at most " + CHARS_MAX + ")"
                : namesProblem(parse(value));
    }

    private static @Nullable String namesProblem(List<String> names) {
        if (names.size() > COUNT_MAX) {
            return "topics: " + names.size() + " names (expected: at most " + COUNT_MAX + ")";
        }
        for (String name : names) {
            String problem = name.startsWith(Owed.retryTopic(""))
                    ? "topics: " + name + " (expected: no retry topic, since a group always holds its own)"
                    : NameEscaping.problem("topics", name, NameEscaping.STORED_CHARS_MAX);
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }
}

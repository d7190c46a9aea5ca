package io.ternmq.mqtt.topic;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An MQTT topic filter: {@code +} matches one level, and a trailing {@code #} matches all remaining levels.
 *
 * @param levels the parts between the slashes
 */
public record TopicFilter(List<String> levels) {
    static final String ONE = "+";

    /** Matches zero or more remaining levels. */
    static final String ALL = "#";

    /** The prefix of system topics, which a leading wildcard does not match. */
    static final char OWN = '$';

    public TopicFilter {
        levels = List.copyOf(levels);
    }

    /** Parses a filter that was validated with {@link #problem}. */
    public static TopicFilter of(String filter) {
        return new TopicFilter(split(filter));
    }

    static List<String> split(String name) {
        return List.of(name.split("/", -1));
    }

    /** Returns an error message if the filter is invalid, or else null. */
    public static @Nullable String problem(String filter) {
        List<String> levels = split(filter);
        boolean isSound = !filter.isEmpty() && filter.chars().noneMatch(Character::isISOControl);
        for (int i = 0; i < levels.size() && isSound; i++) {
            String level = levels.get(i);
            boolean isWildcard = level.equals(ONE) || (level.equals(ALL) && i == levels.size() - 1);
            isSound = isWildcard || (!level.contains(ONE) && !level.contains(ALL));
        }
        if (!isSound) {
            return "filter: '" + TopicName.printable(filter)
                    + "' (expected: + alone in a level, # alone in the last one)";
        }
        return levels.size() > TopicName.LEVELS_MAX
                ? "filter: " + levels.size() + " levels (expected: at most " + TopicName.LEVELS_MAX + ")"
                : null;
    }

    /** Returns whether the filter has no wildcards. */
    public boolean isExact() {
        return !levels.contains(ONE) && !levels.contains(ALL);
    }

    /** Returns the broker topic that the filter selects, or null if it starts with a wildcard. */
    public @Nullable String queueTopic() {
        String first = levels.get(0);
        return first.equals(ONE) || first.equals(ALL) ? null : TopicName.encode(first);
    }

    public boolean matches(String topic) {
        boolean isOwn = !topic.isEmpty() && topic.charAt(0) == OWN;
        if (isOwn && queueTopic() == null) {
            return false;
        }
        int from = 0;
        for (String level : levels) {
            if (level.equals(ALL)) {
                return true;
            }
            if (from > topic.length()) {
                return false;
            }
            int slash = topic.indexOf(TopicName.SEPARATOR, from);
            int end = slash < 0 ? topic.length() : slash;
            boolean isSame = level.equals(ONE) || (level.length() == end - from && topic.startsWith(level, from));
            if (!isSame) {
                return false;
            }
            from = end + 1;
        }
        return from > topic.length();
    }

    @Override
    public String toString() {
        return String.join("/", levels);
    }
}

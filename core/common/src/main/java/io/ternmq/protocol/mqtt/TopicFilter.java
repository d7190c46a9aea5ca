package io.ternmq.protocol.mqtt;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An MQTT topic filter: {@code +} matches one level, and a trailing {@code #} matches all remaining levels.
 *
 * @param levels the parts between the slashes
 */
public record TopicFilter(List<String> levels) {
    public static final String SINGLE_LEVEL = "+";

    /** Matches zero or more remaining levels. */
    public static final String MULTI_LEVEL = "#";

    /** The prefix of system topics, which a leading wildcard does not match. */
    public static final char SYSTEM_PREFIX = '$';

    public TopicFilter {
        levels = List.copyOf(levels);
    }

    /** Parses a filter that was validated with {@link #validate}. */
    public static TopicFilter of(String filter) {
        return new TopicFilter(split(filter));
    }

    public static List<String> split(String name) {
        return List.of(name.split("/", -1));
    }

    /** Returns an error message if the filter is invalid, or else null. */
    public static @Nullable String validate(String filter) {
        List<String> levels = split(filter);
        boolean isValid = !filter.isEmpty() && filter.chars().noneMatch(Character::isISOControl);
        for (int i = 0; i < levels.size() && isValid; i++) {
            String level = levels.get(i);
            boolean isWildcard = level.equals(SINGLE_LEVEL) || (level.equals(MULTI_LEVEL) && i == levels.size() - 1);
            isValid = isWildcard || (!level.contains(SINGLE_LEVEL) && !level.contains(MULTI_LEVEL));
        }
        if (!isValid) {
            return "filter: '" + TopicName.printable(filter)
                    + "' (expected: + alone in a level, # alone in the last one)";
        }
        return levels.size() > TopicName.LEVELS_MAX
                ? "filter: " + levels.size() + " levels (expected: at most " + TopicName.LEVELS_MAX + ")"
                : null;
    }

    /** Returns the broker topic that the filter selects, or null if it starts with a wildcard. */
    public @Nullable String brokerTopic() {
        String first = levels.get(0);
        return first.equals(SINGLE_LEVEL) || first.equals(MULTI_LEVEL) ? null : TopicName.encode(first);
    }

    public boolean matches(String topic) {
        boolean isSystemTopic = !topic.isEmpty() && topic.charAt(0) == SYSTEM_PREFIX;
        if (isSystemTopic && brokerTopic() == null) {
            return false;
        }
        int from = 0;
        for (String level : levels) {
            if (level.equals(MULTI_LEVEL)) {
                return true;
            }
            if (from > topic.length()) {
                return false;
            }
            int slash = topic.indexOf(TopicName.SEPARATOR, from);
            int end = slash < 0 ? topic.length() : slash;
            boolean isSame =
                    level.equals(SINGLE_LEVEL) || (level.length() == end - from && topic.startsWith(level, from));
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

    /** Returns whether every name that the other filter matches also matches this one. */
    public boolean covers(TopicFilter other) {
        for (int i = 0; i < levels.size(); i++) {
            String level = levels.get(i);
            if (level.equals(MULTI_LEVEL)) {
                return true;
            }
            if (i == other.levels.size()
                    || other.levels.get(i).equals(MULTI_LEVEL)
                    || !(level.equals(SINGLE_LEVEL) || level.equals(other.levels.get(i)))) {
                return false;
            }
        }
        return levels.size() == other.levels.size();
    }

    /** Returns whether some name matches both filters. */
    public boolean overlaps(TopicFilter other) {
        for (int i = 0; i < Math.max(levels.size(), other.levels.size()); i++) {
            String own = i < levels.size() ? levels.get(i) : null;
            String theirs = i < other.levels.size() ? other.levels.get(i) : null;
            if (MULTI_LEVEL.equals(own) || MULTI_LEVEL.equals(theirs)) {
                return true;
            }
            if (own == null
                    || theirs == null
                    || !(own.equals(theirs) || own.equals(SINGLE_LEVEL) || theirs.equals(SINGLE_LEVEL))) {
                return false;
            }
        }
        return true;
    }
}

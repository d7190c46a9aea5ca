package io.ternmq.coordinator;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.ternmq.admin.NameEscaping;
import java.util.function.Predicate;

/**
 * A subscription's regular expression, in RE2's syntax. Matching takes time in proportion to the size of the compiled
 * expression, which is limited before it is compiled.
 */
public final class TopicRegex {
    static final int CHARS_MAX = 1_000;

    /** The limit of the length after all counted repetitions are written out. */
    private static final int EXPANDED_CHARS_MAX = 20_000;

    /** A counted repetition. The first group is present if what it repeats may itself contain one. */
    private static final Pattern REPETITION = Pattern.compile("(\\)|\\\\E)?\\{(\\d+)(?:,(\\d*))?\\}");

    private final Pattern pattern;

    /** @throws GroupException if the expression is invalid or too large */
    TopicRegex(String regex) {
        if (regex.length() > CHARS_MAX || expandedChars(regex) > EXPANDED_CHARS_MAX) {
            throw new GroupException(
                    GroupError.INVALID_REGULAR_EXPRESSION,
                    "regular expression: too large (expected: at most " + CHARS_MAX + " characters, and "
                            + EXPANDED_CHARS_MAX + " when multiplied by its repetition counts)");
        }
        try {
            this.pattern = Pattern.compile(regex);
        } catch (PatternSyntaxException invalid) {
            throw new GroupException(GroupError.INVALID_REGULAR_EXPRESSION, String.valueOf(invalid.getMessage()));
        }
    }

    /**
     * Returns a test of whole names that are not escaped, within the same limits.
     *
     * @throws IllegalArgumentException if the expression is invalid or too large
     */
    public static Predicate<String> predicate(String regex) {
        try {
            Pattern compiled = new TopicRegex(regex).pattern;
            return name -> compiled.matches(name);
        } catch (GroupException invalid) {
            throw new IllegalArgumentException(invalid.getMessage(), invalid);
        }
    }

    /** Returns an upper bound, which assumes that all repeated groups are nested. */
    private static double expandedChars(String regex) {
        double chars = regex.length();
        double ofGroups = 1;
        var repetition = REPETITION.matcher(regex);
        while (repetition.find()) {
            String max = repetition.group(3);
            double count = Math.max(1, Double.parseDouble(max == null || max.isEmpty() ? repetition.group(2) : max));
            if (repetition.group(1) == null) {
                chars += count;
            } else {
                ofGroups *= count;
            }
        }
        return chars * ofGroups;
    }

    /** Returns whether the expression matches the whole name, as people write it. */
    boolean matches(String storedName) {
        return pattern.matches(NameEscaping.unescape(storedName));
    }
}

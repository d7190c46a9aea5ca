package io.ternmq.admin.common;

import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.text.DurationText;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells which groups have generated names. Nobody can return to such a group, so every engine deletes it once it has
 * been unused for the timeout, unless it is declared. Immutable.
 */
public final class TemporaryGroups {
    public static final String NAMES = "group.temporary-names";
    public static final String NAMES_DEFAULT =
            "console-consumer-{number} console-share-consumer perf-consumer-{number} anonymous.{uuid} *{uuid}*";
    public static final String NAMES_EXPECTED = "patterns of at most 1,000 characters in all, separated by spaces, "
            + "each with any {number} or {uuid} and at most two *";

    public static final String TIMEOUT = "group.temporary-timeout";
    public static final String TIMEOUT_DEFAULT = "1m";
    public static final Duration TIMEOUT_MIN = Duration.ofSeconds(1);
    public static final Duration TIMEOUT_MAX = Duration.ofDays(365);

    private static final int NAMES_CHARS_MAX = 1_000;

    /** Bounds the time that a name of a client's choice takes to match. */
    private static final int STARS_MAX = 2;

    private static final Map<String, String> WILDCARDS = Map.of(
            "*", ".*",
            "{number}", "\\d++",
            "{uuid}", "\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final Pattern PART = Pattern.compile("\\*|\\{number}|\\{uuid}|[^*{}]++");

    private final Pattern names;
    private final long timeoutMs;

    /** @throws IllegalArgumentException unless the patterns {@link #areValid} */
    public TemporaryGroups(String patterns, long timeoutMs) {
        if (!areValid(patterns)) {
            throw new IllegalArgumentException(NAMES + ": '" + patterns + "' (expected: " + NAMES_EXPECTED + ")");
        }
        this.names = Pattern.compile(
                words(patterns).map(TemporaryGroups::regex).collect(Collectors.joining("|")), Pattern.DOTALL);
        this.timeoutMs = timeoutMs;
    }

    /**
     * Reads the two settings of a queue, and ignores all others.
     *
     * @throws IllegalArgumentException if one is invalid
     */
    public static TemporaryGroups of(Map<String, String> settings) {
        String text = settings.getOrDefault(TIMEOUT, TIMEOUT_DEFAULT);
        Duration timeout = DurationText.parse(text, TIMEOUT_MAX)
                .filter(time -> time.compareTo(TIMEOUT_MIN) >= 0 && time.compareTo(TIMEOUT_MAX) <= 0)
                .orElseThrow(() -> new IllegalArgumentException(TIMEOUT + ": '" + text + "' (expected: 1s to 365d"
                        + DurationText.cause(text, TIMEOUT_MAX) + ")"));
        return new TemporaryGroups(settings.getOrDefault(NAMES, NAMES_DEFAULT), timeout.toMillis());
    }

    public static boolean areValid(String patterns) {
        return patterns.length() <= NAMES_CHARS_MAX
                && words(patterns)
                        .allMatch(word -> PART.matcher(word).replaceAll("").isEmpty()
                                && word.chars().filter(each -> each == '*').count() <= STARS_MAX);
    }

    private static Stream<String> words(String patterns) {
        return Stream.of(patterns.split("\\s+", -1)).filter(word -> !word.isEmpty());
    }

    private static String regex(String pattern) {
        return PART.matcher(pattern)
                .results()
                .map(part -> WILDCARDS.getOrDefault(part.group(), Pattern.quote(part.group())))
                .collect(Collectors.joining());
    }

    /** @param group a name in its stored or its shown form */
    public boolean isGenerated(String group) {
        return names.matcher(NameEscaping.unescapeGroup(group)).matches();
    }

    public long timeoutMs() {
        return timeoutMs;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TemporaryGroups that
                && timeoutMs == that.timeoutMs
                && names.pattern().equals(that.names.pattern());
    }

    @Override
    public int hashCode() {
        return Objects.hash(names.pattern(), timeoutMs);
    }
}

package io.ternmq.admin.common;

import io.ternmq.admin.DeadLetterAdmin.Cause;
import io.ternmq.admin.DeadLetterAdmin.Selection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Counts dead letters by error and original topic. Errors that differ only in numbers or ids are counted together once
 * there are more than a few of them, under a text that {@link #matcher} accepts. Not thread-safe.
 */
public final class DeadLetterErrors {
    /** This many status codes stay apart, and more order numbers do not. */
    static final int VARIANTS_MAX = 5;

    /** Further errors are counted by topic alone, and beyond twice as many rows in a single one. */
    static final int ERRORS_MAX = 500;

    /** The client id with which a consumer begins its report. */
    private static final Pattern MEMBER = Pattern.compile("([^\\s@#]++[@#]\\S+?|\\S+?-\\d++): ");

    /** A producer can store any text under the name of the property. Consumers report less than this. */
    private static final int CHARS_MAX = 600;

    private record Key(@Nullable String pattern, @Nullable String topic) {}

    private final Map<Key, Map<@Nullable String, Long>> counts = new HashMap<>();

    /** Returns the error in a consumer's report, without the consumer's name; empty if there is none. */
    public static String error(@Nullable String failure) {
        if (failure == null) {
            return "";
        }
        String text = failure.substring(0, Math.min(failure.length(), CHARS_MAX));
        Matcher member = MEMBER.matcher(text);
        return member.lookingAt() ? text.substring(member.end()) : text;
    }

    /** Returns the selection's condition on errors; null if it has none. */
    static @Nullable Predicate<String> matcher(Selection selection) {
        String exact = selection.exactError();
        if (exact != null) {
            return error -> error.equals(exact) || pattern(error).equals(exact);
        }
        String part = selection.error();
        return part == null ? null : containing(part);
    }

    /** @param wanted a part of the error, in which {@code *} stands for any text; empty for no error */
    static Predicate<String> containing(String wanted) {
        String[] parts = wanted.split("\\*", -1);
        return error -> {
            int at = 0;
            for (int i = 0; i < parts.length && at >= 0; i++) {
                int found = error.indexOf(parts[i], at);
                at = found < 0 ? -1 : found + parts[i].length();
            }
            return wanted.isEmpty() ? error.isEmpty() : at >= 0;
        };
    }

    public void add(Cause cause) {
        String error = cause.error();
        var key = new Key(error == null ? null : pattern(error), cause.topic());
        if (counts.size() >= ERRORS_MAX && !counts.containsKey(key)) {
            error = null;
            key = new Key(null, cause.topic());
            key = counts.size() < 2 * ERRORS_MAX || counts.containsKey(key) ? key : new Key(null, null);
        }
        Map<@Nullable String, Long> variants = counts.computeIfAbsent(key, absent -> new HashMap<>());
        variants.merge(error, cause.count(), Long::sum);
        if (variants.size() > VARIANTS_MAX || (variants.size() > 1 && variants.containsKey(key.pattern))) {
            long sum = variants.values().stream().mapToLong(Long::longValue).sum();
            variants.clear();
            variants.put(key.pattern, sum);
        }
    }

    /** Replaces each word that has a digit with a star. */
    private static String pattern(String error) {
        var pattern = new StringBuilder(error.length());
        for (int at = 0; at < error.length(); ) {
            int end = at;
            boolean hasDigit = false;
            for (;
                    end < error.length() && error.charAt(end) < 128 && Character.isLetterOrDigit(error.charAt(end));
                    end++) {
                hasDigit |= error.charAt(end) <= '9';
            }
            end = Math.max(end, at + 1);
            if (hasDigit) {
                pattern.append('*');
            } else {
                pattern.append(error, at, end);
            }
            at = end;
        }
        return pattern.toString();
    }

    /** Returns the most frequent cause first. */
    public List<Cause> causes() {
        List<Cause> causes = new ArrayList<>();
        counts.forEach(
                (key, variants) -> variants.forEach((error, count) -> causes.add(new Cause(error, key.topic, count))));
        causes.sort(Comparator.comparingLong(Cause::count)
                .reversed()
                .thenComparing(cause -> Objects.toString(cause.error(), ""))
                .thenComparing(cause -> Objects.toString(cause.topic(), "")));
        return causes;
    }
}

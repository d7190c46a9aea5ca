package io.ternmq.remoting.body;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Extracts parts of a client's non-standard JSON, which has objects as keys and so cannot be parsed as a whole. */
public final class NonStandardJson {
    private NonStandardJson() {}

    /** Returns the raw offset table from a member's status response, or an empty object if it has none. */
    public static String tableOf(String memberResponse) {
        return Objects.requireNonNullElse(extract(memberResponse, "messageQueueTable"), "{}");
    }

    /** Returns the field's object or array as raw text including its brackets, or null if the field is missing. */
    static @Nullable String extract(String body, String field) {
        int at = body.indexOf('"' + field + '"');
        int from = at < 0 ? -1 : opening(body, at);
        return from < 0 ? null : body.substring(from, closing(body, from, field) + 1);
    }

    /** Returns the field's string value including its quotes, or null if the field is missing. */
    static @Nullable String extractString(String body, String field) {
        Matcher text = Pattern.compile('"' + field + "\"\\s*:\\s*\"").matcher(body);
        if (!text.find()) {
            return null;
        }
        for (int i = text.end(); i < body.length(); i++) {
            if (body.charAt(i) == '\\') {
                i++;
            } else if (body.charAt(i) == '"') {
                return body.substring(text.end() - 1, i + 1);
            }
        }
        return null;
    }

    /** Splits a map whose keys are objects into alternating keys and values. */
    static List<String> keysAndValues(String table) {
        List<String> parts = new ArrayList<>();
        int from = opening(table, 1);
        while (from > 0) {
            int end = closing(table, from, "table");
            parts.add(table.substring(from, end + 1));
            from = opening(table, end + 1);
        }
        return parts;
    }

    private static int opening(String body, int at) {
        for (int i = at; i < body.length(); i++) {
            if (isOpening(body.charAt(i))) {
                return i;
            }
        }
        return -1;
    }

    private static int closing(String body, int from, String field) {
        int depth = 0;
        boolean quoted = false;
        for (int i = from; i < body.length(); i++) {
            char c = body.charAt(i);
            if (quoted) {
                i += c == '\\' ? 1 : 0;
                quoted = c != '"';
            } else if (c == '"') {
                quoted = true;
            } else if (isOpening(c)) {
                depth++;
            } else if (isClosing(c) && --depth == 0) {
                return i;
            }
        }
        throw new BodyFormatException("body: '" + field + "' is not terminated (expected: JSON)");
    }

    private static boolean isOpening(char c) {
        return c == '{' || c == '[';
    }

    private static boolean isClosing(char c) {
        return c == '}' || c == ']';
    }

    /**
     * Merges JSON bodies. The result is the first body, except that {@code field} contains the elements from all
     * bodies. The field is an object or an array.
     */
    public static String join(List<String> bodies, String field) {
        String elements = bodies.stream()
                .map(body -> Objects.requireNonNullElse(extract(body, field), "{}"))
                .map(collection -> collection.substring(1, collection.length() - 1))
                .filter(content -> !content.isBlank())
                .collect(Collectors.joining(","));
        String first = bodies.get(0);
        int from = opening(first, first.indexOf('"' + field + '"'));
        return first.substring(0, from + 1) + elements + first.substring(closing(first, from, field));
    }
}

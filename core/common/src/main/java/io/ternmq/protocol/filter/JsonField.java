package io.ternmq.protocol.filter;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.ternmq.admin.AdminException;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A condition on a JSON body, such as {@code customer.id=42}. The path passes through arrays, so that any element can
 * match. A number is compared as it is written, apart from trailing zeros in its fraction.
 */
public record JsonField(List<String> path, String value) {
    private static final JsonFactory JSON = new JsonFactory();
    private static final Pattern ARRAY_INDEX = Pattern.compile("\\[[0-9*]*+]");
    private static final Pattern DECIMAL = Pattern.compile("-?[0-9]++\\.[0-9]++");

    public static JsonField parse(String condition) {
        return parse("field", condition);
    }

    /** @param parameter names the condition in an error */
    public static JsonField parse(String parameter, String condition) {
        int equals = condition.indexOf('=');
        String names = condition.substring(0, Math.max(0, equals)).strip();
        if (ARRAY_INDEX.matcher(names).find()) {
            throw AdminException.invalid(parameter + ": " + condition
                    + " (expected: a path without brackets; any element of an array can match)");
        }
        List<String> path = List.of(names.replaceFirst("^\\$\\.", "").split("\\.", -1));
        if (path.contains("")) {
            throw AdminException.invalid(
                    parameter + ": " + condition + " (expected: PATH=VALUE, such as customer.id=42)");
        }
        String value = condition.substring(equals + 1).strip();
        boolean isQuoted = value.length() >= 2 && value.startsWith("\"") && value.endsWith("\"");
        return new JsonField(path, isQuoted ? value.substring(1, value.length() - 1) : value);
    }

    /** A key may be a single string or number, so a condition without a path is on the whole key. */
    public static JsonField parseForKey(String condition) {
        return condition.contains("=") ? parse("key-field", condition) : new JsonField(List.of(), condition.strip());
    }

    /** Returns a text that the engine can search for first, or null. JSON writers escape none of its characters. */
    public @Nullable String plainText() {
        return value.matches("[A-Za-z0-9_.@-]+") ? withoutTrailingZeros(value) : null;
    }

    /** A body that is not JSON does not match. */
    public boolean matches(byte[] body) {
        try (JsonParser parser = JSON.createParser(body)) {
            return parser.nextToken() != null && matches(parser, 0);
        } catch (IOException notJson) {
            return false;
        }
    }

    /** Unless it finds a match, this reads to the end of the current value. The parser limits the nesting. */
    private boolean matches(JsonParser parser, int depth) throws IOException {
        if (parser.currentToken() == JsonToken.START_ARRAY) {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                if (matches(parser, depth)) {
                    return true;
                }
            }
        } else if (parser.currentToken() == JsonToken.START_OBJECT) {
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                parser.nextToken();
                if (depth == path.size() || !name.equals(path.get(depth))) {
                    parser.skipChildren();
                } else if (matches(parser, depth + 1)) {
                    return true;
                }
            }
        } else if (depth == path.size()) {
            return parser.currentToken().isNumeric()
                    ? withoutTrailingZeros(value).equals(withoutTrailingZeros(parser.getText()))
                    : value.equals(parser.getText());
        }
        return false;
    }

    private static String withoutTrailingZeros(String text) {
        if (!DECIMAL.matcher(text).matches()) {
            return text;
        }
        int end = text.length();
        while (text.charAt(end - 1) == '0') {
            end--;
        }
        return text.substring(0, text.charAt(end - 1) == '.' ? end - 1 : end);
    }
}

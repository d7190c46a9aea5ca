package io.ternmq.admin;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rule for names of topics and groups. RocketMQ's protocols allow only ASCII letters, digits and {@code %|-_}, and
 * names are stored in that form. People may also use {@code .:@#+} and characters beyond ASCII, which are stored as
 * percent-encoded UTF-8: {@code order.created} is {@code order%2Ecreated}.
 *
 * <p>A percent sign is never escaped. A stored name is therefore also accepted as input, and escaping or unescaping
 * twice has the same result as doing so once.
 */
public final class NameEscaping {
    private static final String PUNCTUATION = ".:@#+";
    private static final HexFormat ESCAPES = HexFormat.of().withPrefix("%").withUpperCase();

    /**
     * Matches one percent-encoded character. Also matches {@code %RETRY%} and {@code %DLQ%}, so that their closing
     * percent sign is not mistaken for the start of an escape.
     */
    private static final Pattern ESCAPED =
            Pattern.compile("%RETRY%|%DLQ%|(%[0-7][0-9A-F]|%[C-F][0-9A-F](?:%[89AB][0-9A-F]){1,3})");

    private NameEscaping() {}

    /**
     * Returns the stored form of a name, a part of a name or a pattern. Invalid characters are left unchanged, so that
     * {@link #problem} can report them.
     */
    public static String escape(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (!isStorable(name.charAt(i))) {
                StringBuilder stored = new StringBuilder();
                for (int at = 0; at < name.length(); at = name.offsetByCodePoints(at, 1)) {
                    int c = name.codePointAt(at);
                    stored.append(isEscaped(c) ? sequences(c) : Character.toString(c));
                }
                return stored.toString();
            }
        }
        return name;
    }

    /** Unescapes a stored name, or a text that contains stored names. */
    public static String unescape(String stored) {
        if (stored.indexOf('%') < 0) {
            return stored;
        }
        String name = ESCAPED.matcher(stored).replaceAll(match -> Matcher.quoteReplacement(unescaped(match)));
        return name.equals(".") || name.equals("..") ? stored : name; // not usable as URL path segments
    }

    private static String unescaped(MatchResult match) {
        if (match.group(1) == null) {
            return match.group();
        }
        int c = new String(ESCAPES.parseHex(match.group()), StandardCharsets.UTF_8).codePointAt(0);
        return isEscaped(c) && sequences(c).equals(match.group()) ? Character.toString(c) : match.group();
    }

    /**
     * @param kind what is being named, such as "topic"; the error message starts with it
     * @return an error message, or null if the name is valid
     */
    public static @Nullable String problem(String kind, String stored, int charsMax) {
        if (stored.isEmpty() || stored.length() > charsMax) {
            return kind + ": a name of " + stored.length() + " characters (expected: 1.." + charsMax
                    + (unescape(stored).equals(stored)
                            ? ")"
                            : "; each of " + PUNCTUATION + " and each UTF-8 byte beyond ASCII counts as 3)");
        }
        if (stored.chars().allMatch(NameEscaping::isStorable)) {
            return null;
        }
        return escape(stored).chars().allMatch(NameEscaping::isStorable)
                ? kind + ": '" + stored + "' (expected: the escaped form '" + escape(stored) + "' in this protocol)"
                : kind + ": '" + unescape(stored) + "' (expected: letters, digits and %|-_" + PUNCTUATION + " only)";
    }

    /** Returns whether a name begins with a literal percent sign, as retry and dead-letter topics do. */
    public static boolean isReserved(String stored) {
        return stored.startsWith("%") && unescape(stored).startsWith("%");
    }

    public static boolean isStorable(int c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '-'
                || c == '_'
                || c == '|'
                || c == '%';
    }

    public static String percentEncoded(byte value) {
        return "%" + ESCAPES.toHexDigits(value);
    }

    private static String sequences(int c) {
        return ESCAPES.formatHex(Character.toString(c).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns whether a character is allowed in a name and stored percent-encoded. Invisible characters are not
     * allowed, because they would make different names look the same.
     */
    private static boolean isEscaped(int c) {
        if (c < 0x80) {
            return PUNCTUATION.indexOf(c) >= 0;
        }
        int type = Character.getType(c);
        return type != Character.CONTROL
                && type != Character.FORMAT
                && type != Character.SURROGATE
                && !Character.isSpaceChar(c);
    }
}

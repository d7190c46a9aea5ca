package io.ternmq.admin;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rule for names of topics and groups. RocketMQ's protocols allow only ASCII letters, digits and {@code %|-_}, and
 * names are stored in that form. People may also use {@code .:@#+} and characters beyond ASCII, which are stored as
 * percent-encoded UTF-8: {@code order.created} is {@code order%2Ecreated}.
 *
 * <p>A group's name may be any text, as in Kafka, and all its other characters are stored in the same way. That also
 * holds for the group's name within its retry and dead-letter topics.
 *
 * <p>A percent sign is never escaped. A stored name is therefore also accepted as input, and escaping or unescaping
 * twice has the same result as doing so once.
 */
public final class NameEscaping {
    /** The longest stored name of any topic, which is that of a retry topic. */
    public static final int STORED_CHARS_MAX = 1_024;

    /** The longest stored name of a group. */
    public static final int GROUP_CHARS_MAX = STORED_CHARS_MAX - "%RETRY%".length();

    private static final String PUNCTUATION = ".:@#+";
    private static final HexFormat ESCAPES = HexFormat.of().withPrefix("%").withUpperCase();

    private static final Pattern CHARACTER = Pattern.compile("%[0-7][0-9A-F]|%[C-F][0-9A-F](?:%[89AB][0-9A-F]){1,3}");

    /**
     * Matches a group's name after what introduces it in a topic's name or a message, or else one percent-encoded
     * character. Also matches any other {@code %RETRY%} and {@code %DLQ%}, so that their closing percent sign is not
     * mistaken for the start of an escape.
     */
    private static final Pattern ESCAPED =
            Pattern.compile("(?<![^\\s'])(%RETRY%|%DLQ%|group:? '?)([\\w|%-]+)|%RETRY%|%DLQ%|(" + CHARACTER + ")");

    private NameEscaping() {}

    /**
     * Returns the stored form of a topic's name, or of a part of it. Invalid characters are left unchanged, so that
     * {@link #problem} can report them.
     */
    public static String escape(String name) {
        return escape(name, isOfGroup(name));
    }

    private static boolean isOfGroup(String topic) {
        return topic.startsWith("%RETRY%") || topic.startsWith("%DLQ%");
    }

    /** Returns the stored form of a group's name, or of a part of it. */
    public static String escapeGroup(String name) {
        return escape(name, true);
    }

    private static String escape(String name, boolean isGroup) {
        for (int i = 0; i < name.length(); i++) {
            if (!isStorable(name.charAt(i))) {
                StringBuilder stored = new StringBuilder();
                for (int at = 0; at < name.length(); at = name.offsetByCodePoints(at, 1)) {
                    int c = name.codePointAt(at);
                    stored.append(
                            (isGroup ? isEscapedInGroup(c) : isEscaped(c)) ? sequences(c) : Character.toString(c));
                }
                return stored.toString();
            }
        }
        return name;
    }

    /** Unescapes a topic's stored name, or a text that contains stored names. */
    public static String unescape(String stored) {
        if (stored.indexOf('%') < 0) {
            return stored;
        }
        return usable(replace(ESCAPED, stored, NameEscaping::unescaped), stored);
    }

    private static String unescaped(MatchResult match) {
        if (match.group(1) != null) {
            return match.group(1) + unescapeGroup(match.group(2));
        }
        return match.group(3) == null ? match.group() : decoded(match.group(), NameEscaping::isEscaped);
    }

    /**
     * Returns a group's name as people see it. Control characters, invisible ones and outer spaces stay escaped, so that a
     * name can neither pass for another nor disturb a terminal.
     */
    public static String unescapeGroup(String stored) {
        return usable(
                replace(CHARACTER, stored, match -> {
                    boolean isInner = match.start() > 0 && match.end() < stored.length();
                    return decoded(match.group(), c -> isEscapedInGroup(c) && (isVisible(c) || (c == ' ' && isInner)));
                }),
                stored);
    }

    /** Unescapes what may be a topic's name or a group's. */
    public static String unescapeAny(String stored) {
        return isOfGroup(stored) ? unescape(stored) : unescapeGroup(stored);
    }

    /** Returns a group's name exactly as a program has given it. */
    public static String groupId(String stored) {
        return replace(CHARACTER, stored, match -> decoded(match.group(), NameEscaping::isEscapedInGroup));
    }

    private static String replace(Pattern pattern, String text, Function<MatchResult, String> rule) {
        return text.indexOf('%') < 0
                ? text
                : pattern.matcher(text).replaceAll(match -> Matcher.quoteReplacement(rule.apply(match)));
    }

    private static String usable(String name, String stored) {
        return name.equals(".") || name.equals("..") ? stored : name; // not usable as URL path segments
    }

    private static String decoded(String sequences, IntPredicate isDecoded) {
        int c = new String(ESCAPES.parseHex(sequences), StandardCharsets.UTF_8).codePointAt(0);
        return isDecoded.test(c) && sequences(c).equals(sequences) ? Character.toString(c) : sequences;
    }

    /**
     * @param kind what is being named, such as "topic"; the error message starts with it
     * @return an error message, or null if the name is valid
     */
    public static @Nullable String problem(String kind, String stored, int charsMax) {
        if (stored.isEmpty() || stored.length() > charsMax) {
            return kind + ": a name of " + stored.length() + " characters (expected: 1.." + charsMax
                    + (groupId(stored).equals(stored)
                            ? ")"
                            : "; each UTF-8 byte other than A-Z, a-z, 0-9 and %|-_ counts as 3)");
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
        return c < 0x80 ? PUNCTUATION.indexOf(c) >= 0 : isVisible(c);
    }

    private static boolean isEscapedInGroup(int c) {
        return !isStorable(c) && Character.getType(c) != Character.SURROGATE;
    }

    private static boolean isVisible(int c) {
        int type = Character.getType(c);
        return type != Character.CONTROL
                && type != Character.FORMAT
                && type != Character.SURROGATE
                && !Character.isSpaceChar(c);
    }
}

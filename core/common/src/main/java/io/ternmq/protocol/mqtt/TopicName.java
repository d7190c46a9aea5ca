package io.ternmq.protocol.mqtt;

import io.ternmq.admin.NameEscaping;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Maps an MQTT topic name to a broker topic (the first level) and a tag (the rest). For example,
 * {@code sensors/7/temp} is the topic {@code sensors} with the tag {@code 7/temp}.
 *
 * <p>Characters that broker topics do not allow are percent-encoded as by {@link NameEscaping}:
 * {@code home.kitchen/light} is in the topic {@code home%2Ekitchen}. MQTT allows more, so spaces and the like are
 * encoded too, and so is a percent sign that would be misread. An empty first level becomes {@code %}.
 *
 * @param tag the tag; null if the name has only one level
 */
public record TopicName(String topic, @Nullable String tag) {
    /** Maximum levels of a topic name or filter; the upper bound of the setting {@code mqtt.topic-levels-max}. */
    public static final int LEVELS_MAX = 256;

    /** The longest stored name of a topic that MQTT creates. A longer first level uses its topic only if it exists. */
    public static final int CREATED_CHARS_MAX = 127;

    public static final char SEPARATOR = '/';

    private static final String EMPTY = "%";
    private static final int HEX_DIGITS = 2;
    private static final int HEX = 16;

    public static TopicName of(String name) {
        int end = name.indexOf(SEPARATOR);
        String rest = end < 0 ? "" : name.substring(end + 1);
        return new TopicName(encode(end < 0 ? name : name.substring(0, end)), rest.isEmpty() ? null : rest);
    }

    /** Returns the MQTT topic name for a broker topic and tag. A tag that is invalid in MQTT is ignored. */
    public static String of(String topic, @Nullable String tag) {
        String first = decode(topic);
        return tag == null || validate(tag) != null ? first : first + SEPARATOR + tag;
    }

    /** Returns the MQTT topic name, without a trailing empty level. */
    @Override
    public String toString() {
        return of(topic, tag);
    }

    /** Returns an error message if the name is invalid for publishing, or else null. */
    public static @Nullable String validate(String name) {
        if (name.isEmpty()) {
            return "topic: '' (expected: at least one character)";
        }
        int levels = 1;
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c == '+' || c == '#' || Character.isISOControl(c)) {
                return "topic: '" + printable(name) + "' (expected: a name without +, # and control characters)";
            }
            levels += c == SEPARATOR ? 1 : 0;
        }
        return levels > LEVELS_MAX ? "topic: " + levels + " levels (expected: at most " + LEVELS_MAX + ")" : null;
    }

    /** Replaces control characters, to prevent log injection. */
    public static String printable(String text) {
        return text.replaceAll("\\p{Cntrl}", "?");
    }

    public static String encode(String level) {
        if (level.isEmpty()) {
            return EMPTY;
        }
        if (isPlain(level)) {
            return level;
        }
        StringBuilder name = new StringBuilder(level.length());
        byte[] bytes = level.getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < bytes.length; i++) {
            char c = (char) (bytes[i] & 0xFF);
            if (isPlain(c) || (c == '%' && !looksEncoded(level, bytes, i))) {
                name.append(c);
            } else {
                name.append(NameEscaping.percentEncoded(bytes[i]));
            }
        }
        return name.toString();
    }

    /** Returns whether a literal percent sign must be percent-encoded, because decoding would otherwise misread it. */
    private static boolean looksEncoded(String level, byte[] bytes, int i) {
        return level.length() == 1 || encodedAt(bytes, i) >= 0;
    }

    static String decode(String topic) {
        if (topic.indexOf('%') < 0) {
            return topic;
        }
        if (topic.equals(EMPTY)) {
            return "";
        }
        byte[] bytes = topic.getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream level = new ByteArrayOutputStream(bytes.length);
        int i = 0;
        while (i < bytes.length) {
            int encoded = bytes[i] == '%' ? encodedAt(bytes, i) : -1;
            level.write(encoded < 0 ? bytes[i] : encoded);
            i += encoded < 0 ? 1 : 1 + HEX_DIGITS;
        }
        try {
            String decoded = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(level.toByteArray()))
                    .toString();
            return decoded.indexOf(SEPARATOR) >= 0 || validate(decoded) != null ? topic : decoded;
        } catch (CharacterCodingException anotherName) {
            return topic;
        }
    }

    /**
     * Returns the byte that a %XX sequence at the index stands for. Returns -1 if there is no such sequence, or if the
     * byte is a character that needs no encoding.
     */
    private static int encodedAt(byte[] bytes, int i) {
        if (i + HEX_DIGITS >= bytes.length) {
            return -1;
        }
        int high = digit(bytes[i + 1]);
        int low = digit(bytes[i + 2]);
        int value = high * HEX + low;
        return high < 0 || low < 0 || isPlain((char) value) ? -1 : value;
    }

    private static int digit(byte c) {
        boolean isUpper = (c >= '0' && c <= '9') || (c >= 'A' && c <= 'F');
        return isUpper ? Character.digit(c, HEX) : -1;
    }

    private static boolean isPlain(char c) {
        return c != '%' && NameEscaping.isStorable(c);
    }

    private static boolean isPlain(String level) {
        for (int i = 0; i < level.length(); i++) {
            if (!isPlain(level.charAt(i))) {
                return false;
            }
        }
        return true;
    }
}

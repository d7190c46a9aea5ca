package io.ternmq.protocol.message;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The UTF-8 encoding of properties in records and send requests:
 * <pre>
 *   name 0x01 value 0x02 name 0x01 value 0x02 …     (the last 0x02 may be missing)
 * </pre>
 * A name ends at the first 0x01, so a value may contain that byte; there is no escaping. If a name occurs twice, the
 * later value wins.
 */
public final class MessageProperties {
    public static final byte NAME_SEPARATOR = 1;
    public static final byte ENTRY_SEPARATOR = 2;

    private MessageProperties() {}

    /** Returns a property's value, or null, without building a map. The name must be ASCII. */
    public static @Nullable String find(DirectBuffer buffer, int index, int length, String name) {
        PropertyScanner scanner = new PropertyScanner().wrap(buffer, index, length);
        int valueIndex = -1;
        int valueLength = 0;
        while (scanner.next()) {
            if (scanner.nameIs(name)) {
                valueIndex = scanner.valueIndex();
                valueLength = scanner.valueLength();
            }
        }
        return valueIndex < 0 ? null : Utf8.decode(buffer, valueIndex, valueLength);
    }

    /** Returns all properties in their stored order. */
    public static Map<String, String> parse(DirectBuffer buffer, int index, int length) {
        Map<String, String> properties = new LinkedHashMap<>();
        PropertyScanner scanner = new PropertyScanner().wrap(buffer, index, length);
        while (scanner.next()) {
            properties.put(scanner.name(), scanner.value());
        }
        return properties;
    }

    /** Removes the properties with these ASCII names. The others keep their bytes, even if those are not UTF-8. */
    public static byte[] without(byte[] encoded, String... names) {
        return replace(new UnsafeBuffer(encoded), List.of(names), new byte[0]);
    }

    /** Sets the properties with these ASCII names. The others keep their bytes, and are not decoded. */
    public static byte[] with(DirectBuffer encoded, Map<String, String> added) {
        return replace(encoded, List.copyOf(added.keySet()), format(added));
    }

    private static byte[] replace(DirectBuffer encoded, List<String> names, byte[] appended) {
        byte[] result = new byte[encoded.capacity() + 1 + appended.length];
        int end = 0;
        PropertyScanner scanner = new PropertyScanner().wrap(encoded, 0, encoded.capacity());
        while (scanner.next()) {
            if (!hasName(scanner, names)) {
                int length = scanner.nameLength() + 1 + scanner.valueLength();
                encoded.getBytes(scanner.valueIndex() - 1 - scanner.nameLength(), result, end, length);
                end += length;
                result[end++] = ENTRY_SEPARATOR;
            }
        }
        System.arraycopy(appended, 0, result, end, appended.length);
        return Arrays.copyOf(result, end + appended.length);
    }

    private static boolean hasName(PropertyScanner scanner, List<String> names) {
        for (int i = 0; i < names.size(); i++) {
            if (scanner.nameIs(names.get(i))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Encodes properties in iteration order. Any result of {@link #parse} can be encoded.
     *
     * @throws MalformedMessageException if a name or value is empty or contains 0x02, or a name contains 0x01
     */
    public static byte[] format(Map<String, String> properties) {
        return text(properties).toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Like {@link #format(Map)}, with a generated {@link PropertyNames#UNIQUE_KEY} as the last property. */
    public static byte[] format(Map<String, String> properties, String uniqueKey) {
        return append(text(properties), PropertyNames.UNIQUE_KEY, uniqueKey)
                .toString()
                .getBytes(StandardCharsets.UTF_8);
    }

    private static StringBuilder text(Map<String, String> properties) {
        StringBuilder text = new StringBuilder((properties.size() + 1) * 32);
        properties.forEach((name, value) -> {
            check(name, value);
            append(text, name, value);
        });
        return text;
    }

    private static StringBuilder append(StringBuilder text, String name, String value) {
        return text.append(name).append((char) NAME_SEPARATOR).append(value).append((char) ENTRY_SEPARATOR);
    }

    static void check(String name, String value) {
        check("property name", name, name.indexOf(NAME_SEPARATOR) < 0);
        check(name, value, true);
    }

    private static void check(String what, String text, boolean valid) {
        if (!valid || text.isEmpty() || text.indexOf(ENTRY_SEPARATOR) >= 0) {
            throw new MalformedMessageException(what, "'" + text + "'", "not empty, without separators");
        }
    }

    /** Parses a numeric property. Clients can set any property, so a missing or malformed value gives the default. */
    public static long number(@Nullable String value, long otherwise) {
        try {
            return value == null ? otherwise : Long.parseLong(value);
        } catch (NumberFormatException e) {
            return otherwise;
        }
    }
}

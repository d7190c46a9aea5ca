package io.ternmq.cli.argument;

import io.ternmq.Message;
import io.ternmq.admin.MessageKeys;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.protocol.message.BinaryFields;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;

/** Validates keys, tags and properties, rejecting those that could not be queried or read back. */
public final class MessageTexts {

    private static final int CONTROL_MAX = 2;

    private MessageTexts() {}

    public static void checkKey(String option, String key) {
        if (!MessageKeys.isValid(key) || !isStorable(key)) {
            throw new UsageException(option + ": '" + key + "' (expected: " + MessageKeys.EXPECTED + ")");
        }
    }

    /** Parses hexadecimal digits, which may follow {@code 0x}. */
    public static byte[] hex(String option, String text) {
        try {
            return HexFormat.of().parseHex(text.startsWith("0x") ? text.substring(2) : text);
        } catch (IllegalArgumentException invalid) {
            throw new UsageException(
                    option + ": '" + text + "' (expected: two hexadecimal digits for each byte, such as 0x00ff)");
        }
    }

    /** Parses NAME=TEXT, NAME=0xHEX, or NAME for a null value. */
    public static BinaryFields.Header header(String text) {
        int equals = text.indexOf('=');
        if (equals < 0) {
            return new BinaryFields.Header(text, null);
        }
        String value = text.substring(equals + 1);
        return new BinaryFields.Header(
                text.substring(0, equals),
                value.startsWith("0x") ? hex("--header", value) : value.getBytes(StandardCharsets.UTF_8));
    }

    /** @throws UsageException if the Java API would reject the id */
    public static void checkId(String option, String id) {
        try {
            var _ = Message.to("any").id(id);
        } catch (IllegalArgumentException invalid) {
            throw new UsageException(
                    option + String.valueOf(invalid.getMessage()).replaceFirst("^id", ""));
        }
    }

    /** @throws UsageException if no consumer could subscribe to this tag */
    public static void checkTag(String option, String tag) {
        boolean valid = tag.equals(tag.strip()) && !tag.contains("||") && !tag.equals("*") && isStorable(tag);
        if (!valid) {
            throw new UsageException(option + ": '" + tag
                    + "' (expected: a tag that consumers can subscribe to, without '||' and without spaces "
                    + "around it)");
        }
    }

    /** @throws UsageException if a property cannot be stored in a message */
    public static void checkProperties(Map<String, String> properties) {
        properties.forEach((name, value) -> {
            if (name.isEmpty() || value.isEmpty() || !isStorable(name) || !isStorable(value)) {
                throw new UsageException("--property: '" + name + "=" + value
                        + "' (expected: a name and a value, neither of them empty or with control characters)");
            }
        });
    }

    /**
     * The control characters U+0001 and U+0002 separate names and values in stored properties, so the text must not
     * contain them.
     */
    public static boolean isStorable(String text) {
        return text.chars().noneMatch(c -> c <= CONTROL_MAX);
    }
}

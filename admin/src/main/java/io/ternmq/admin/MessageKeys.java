package io.ternmq.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts between a list of message keys and the property {@code KEYS}, which holds the keys separated by spaces. A
 * space within a key is stored as an en space (U+2002). This is unambiguous, because a valid key never contains an en
 * space. Percent-encoding is not used, because it would change the meaning of existing keys such as URLs.
 */
public final class MessageKeys {
    public static final String PROPERTY = "KEYS";
    public static final String ORDERING_KEY_PROPERTY = "__SHARDINGKEY";

    public static final String EXPECTED = "a key that is not blank, with no white space but spaces";

    private static final char SPACE = ' ';
    private static final char STORED_SPACE = '\u2002';

    private MessageKeys() {}

    public static boolean isValid(String key) {
        return !key.isBlank() && key.chars().noneMatch(c -> c != SPACE && Character.isWhitespace(c));
    }

    public static String escape(String key) {
        return key.replace(SPACE, STORED_SPACE);
    }

    /** Returns the stored text for display. The result does not distinguish one key with a space from two keys. */
    public static String unescape(String text) {
        return text.replace(STORED_SPACE, SPACE);
    }

    public static String join(List<String> keys) {
        return keys.size() == 1
                ? escape(keys.get(0))
                : keys.stream().map(MessageKeys::escape).collect(Collectors.joining(" "));
    }

    /**
     * Returns the stored text for the two fields of a request; null if it has neither.
     *
     * @param key keys that are separated by spaces
     * @throws AdminException if a key is invalid, or the fields differ
     */
    public static @Nullable String stored(@Nullable String key, @Nullable List<String> keys) {
        if (keys == null || keys.isEmpty()) { // generated clients send an empty array for none
            return key;
        }
        for (String one : keys) {
            if (one == null || !isValid(one)) {
                throw AdminException.invalidValue("keys", "'" + one + "'", EXPECTED);
            }
        }
        if (key != null && !split(unescape(key)).equals(split(String.join(" ", keys)))) {
            throw AdminException.invalidValue("key", key, "none, or the same as keys");
        }
        return join(keys);
    }

    /** @param text null for no keys */
    public static List<String> split(@Nullable String text) {
        if (text == null) {
            return List.of();
        }
        List<String> keys = new ArrayList<>(1);
        for (String key : text.split(" ", -1)) {
            if (!key.isBlank()) {
                keys.add(unescape(key));
            }
        }
        return List.copyOf(keys);
    }
}

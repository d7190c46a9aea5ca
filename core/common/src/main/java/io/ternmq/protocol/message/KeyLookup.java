package io.ternmq.protocol.message;

import io.ternmq.admin.MessageKeys;
import java.util.List;
import java.util.Map;

/** Finds messages by a key of any bytes, through searches that take text. */
public final class KeyLookup {

    private KeyLookup() {}

    /** Returns the text to search for: the key itself if it is text, and otherwise its stored form. */
    public static String textOf(byte[] key) {
        Map<String, String> stored = new BinaryFields(key, false, List.of()).toProperties();
        String binary = stored.get(PropertyNames.BINARY_KEY);
        return binary != null
                ? binary
                : MessageKeys.split(stored.get(PropertyNames.KEYS)).get(0);
    }

    public static boolean matches(Map<String, String> properties, String text) {
        return text.equals(properties.get(PropertyNames.BINARY_KEY))
                || MessageKeys.split(properties.get(PropertyNames.KEYS)).contains(text);
    }
}

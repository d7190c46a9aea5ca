package io.ternmq.admin.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Validates the group attributes of a {@link FairPolicy}, for every engine. */
public final class FairAttributes {
    /** The most keys of a group that have settings of their own. */
    public static final int KEY_RULES_MAX = 1_000;

    /** Bounds the names and values together, because a group is stored, replicated and listed as a whole. */
    public static final int BYTES_MAX = 256 * 1024;

    /** The attributes, as an error message lists them. */
    public static final String NAMES = "fair.header, fair.concurrency, fair.rate, fair.weight.KEY, "
            + "fair.concurrency.KEY, fair.rate.KEY, fair.paused.KEY";

    private FairAttributes() {}

    public static boolean includes(String name) {
        return name.startsWith(FairSetting.PREFIX);
    }

    /** Returns what is wrong with one attribute that this class {@link #includes}, or null if it is valid. */
    public static @Nullable String problem(String name, String value) {
        if (name.equals(FairPolicy.HEADER)) {
            return isHeader(value)
                    ? null
                    : name + ": '" + value + "' (expected: a header name of 1 to " + FairPolicy.HEADER_LENGTH_MAX
                            + " characters, without spaces)";
        }
        if (name.equals(FairSetting.CONCURRENCY.attribute())) {
            return valueProblem(FairSetting.CONCURRENCY, name, value);
        }
        if (name.equals(FairSetting.RATE.attribute())) {
            return valueProblem(FairSetting.RATE, name, value);
        }
        FairSetting setting = FairSetting.ofKeyAttribute(name);
        if (setting == null) {
            return "attribute: " + name + " (expected: " + NAMES + ")";
        }
        String key = setting.keyIn(name);
        if (key.length() > FairPolicy.KEY_LENGTH_MAX) {
            return "fair key: " + key.length() + " characters (expected: at most " + FairPolicy.KEY_LENGTH_MAX
                    + "; messages with this value have the key '" + FairPolicy.keyOf(key) + "')";
        }
        // A second spelling of a key could keep it paused after the first one was removed.
        return name.equals(setting.attribute(key))
                ? valueProblem(setting, name, value)
                : "attribute: " + name + " (expected: " + setting.attribute(key) + ")";
    }

    private static boolean isHeader(String name) {
        return !name.isEmpty()
                && name.length() <= FairPolicy.HEADER_LENGTH_MAX
                && name.chars().noneMatch(each -> each == ' ' || Character.isISOControl(each));
    }

    private static @Nullable String valueProblem(FairSetting setting, String name, String value) {
        return setting.isValid(value) ? null : name + ": '" + value + "' (expected: " + setting.expected() + ")";
    }

    /** Returns what is wrong with a group's attributes as a whole, or null if they fit together. */
    public static @Nullable String problem(Map<String, String> attributes) {
        Set<String> keys = new HashSet<>();
        long sizeBytes = 0;
        for (Map.Entry<String, String> attribute : attributes.entrySet()) {
            String name = attribute.getKey();
            if (!includes(name)) {
                continue;
            }
            if (!attributes.containsKey(FairPolicy.HEADER)) {
                return name + ": set for a group without fair keys (expected: also " + FairPolicy.HEADER
                        + ", the header that the group is fair by)";
            }
            FairSetting setting = FairSetting.ofKeyAttribute(name);
            if (setting != null) {
                keys.add(setting.keyIn(name));
            }
            sizeBytes += name.getBytes(UTF_8).length + attribute.getValue().length();
        }
        return keys.size() > KEY_RULES_MAX || sizeBytes > BYTES_MAX
                ? "fair keys with their own settings: " + keys.size() + " in " + sizeBytes
                        + " bytes (expected: at most " + KEY_RULES_MAX + " in " + BYTES_MAX + " bytes)"
                : null;
    }

    /** Returns whether an attribute is the pause of one key. */
    public static boolean isPause(String name) {
        return name.startsWith(FairSetting.PAUSED.attribute(""));
    }
}

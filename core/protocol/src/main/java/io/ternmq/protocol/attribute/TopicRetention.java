package io.ternmq.protocol.attribute;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A topic's own retention, declared by its attributes. A message is deleted as soon as it exceeds either limit.
 *
 * @param timeMs how long messages are kept; {@link #DEFAULT} or {@link #UNLIMITED}, or 1,000 or more
 * @param untilConsumed whether a message is deleted once every group of the topic has consumed it
 * @param bytes the maximum size of each partition, or {@link #UNLIMITED}
 */
public record TopicRetention(long timeMs, boolean untilConsumed, long bytes) {
    /** The attribute for a time such as {@code 7d}, {@value #FOREVER} or {@value #CONSUMED}. */
    public static final String TIME = "retention.time";

    /** The attribute for a size such as {@code 10g}. */
    public static final String SIZE = "retention.size";

    public static final String FOREVER = "forever";
    public static final String CONSUMED = "consumed";

    /** Selects the default retention time of the server or database. */
    public static final long DEFAULT = -1;

    public static final long UNLIMITED = Long.MAX_VALUE;

    /** The retention of a topic that declares none. */
    public static final TopicRetention NONE = new TopicRetention(DEFAULT, false, UNLIMITED);

    private static final long TIME_MS_MIN = 1_000;
    private static final long TIME_MS_MAX = TimeUnit.DAYS.toMillis(36_500);
    private static final long BYTES_MIN = 1_024;
    private static final long BYTES_MAX = 1L << 50;
    private static final long INVALID = -1;
    private static final int PERCENT = 100;
    private static final Pattern QUANTITY = Pattern.compile("([0-9]{1,16}) ?([a-z]*)");

    /** Returns the declared retention. An invalid stored value deletes nothing. */
    public static TopicRetention of(Map<String, String> attributes) {
        String time = attributes.get(TIME);
        String size = attributes.get(SIZE);
        if (time == null && size == null) {
            return NONE;
        }
        return new TopicRetention(
                time == null ? DEFAULT : orUnlimited(parseTime(time)),
                CONSUMED.equalsIgnoreCase(time),
                size == null ? UNLIMITED : orUnlimited(parseSize(size)));
    }

    private static long orUnlimited(long parsed) {
        return parsed == INVALID ? UNLIMITED : parsed;
    }

    public static boolean isAttribute(String name) {
        return name.equals(TIME) || name.equals(SIZE);
    }

    /**
     * Returns the attributes that an import gives an existing topic. Exports of older versions have no retention
     * setting. The topic then keeps its current retention, because the server's default might delete its messages.
     */
    public static Map<String, String> keptOnImport(Map<String, String> existing, Map<String, String> imported) {
        if (imported.containsKey(TIME) || imported.containsKey(SIZE)) {
            return imported;
        }
        Map<String, String> attributes = new HashMap<>(existing);
        attributes.keySet().removeIf(name -> !isAttribute(name));
        attributes.putAll(imported);
        return attributes;
    }

    /** Returns an error message for the value of {@link #TIME} or {@link #SIZE}, or null if it is valid. */
    public static @Nullable String problem(String name, String value) {
        if (name.equals(SIZE)) {
            return parseSize(value) == INVALID
                    ? SIZE + ": " + value + " (expected: a size such as 500m or 10g, from 1k to 1024t)"
                    : null;
        }
        return parseTime(value) == INVALID
                ? TIME + ": " + value + " (expected: a time such as 30m, 12h or 90d, from 1s to 36500d; " + FOREVER
                        + "; or " + CONSUMED + ")"
                : null;
    }

    public boolean isDeclared() {
        return !equals(NONE);
    }

    public long timeMsOr(long defaultMs) {
        return timeMs == DEFAULT ? defaultMs : timeMs;
    }

    /**
     * Returns how close a message is to its deletion, from 0 to 100 percent.
     *
     * @param bytesAfter the size of this and all later messages of its partition
     */
    public int usedPercent(long ageMs, double bytesAfter, long defaultMs) {
        double used = Math.max((double) ageMs / timeMsOr(defaultMs), bytesAfter / bytes);
        return (int) Math.min(PERCENT, used * PERCENT);
    }

    private static long parseTime(String text) {
        if (FOREVER.equalsIgnoreCase(text) || CONSUMED.equalsIgnoreCase(text)) {
            return UNLIMITED;
        }
        Matcher quantity = QUANTITY.matcher(text.toLowerCase(Locale.ROOT));
        long unitMs = switch (quantity.matches() ? quantity.group(2) : "") {
            case "ms" -> 1;
            case "s" -> TimeUnit.SECONDS.toMillis(1);
            case "m", "min" -> TimeUnit.MINUTES.toMillis(1);
            case "h" -> TimeUnit.HOURS.toMillis(1);
            case "d" -> TimeUnit.DAYS.toMillis(1);
            default -> INVALID;
        };
        return unitMs == INVALID ? INVALID : scaled(quantity, unitMs, TIME_MS_MIN, TIME_MS_MAX);
    }

    private static long parseSize(String text) {
        Matcher quantity = QUANTITY.matcher(text.toLowerCase(Locale.ROOT));
        if (!quantity.matches()) {
            return INVALID;
        }
        long unitBytes = switch (quantity.group(2)) {
            case "", "b" -> 1;
            case "k", "kb", "kib" -> 1L << 10;
            case "m", "mb", "mib" -> 1L << 20;
            case "g", "gb", "gib" -> 1L << 30;
            case "t", "tb", "tib" -> 1L << 40;
            default -> INVALID;
        };
        return unitBytes == INVALID ? INVALID : scaled(quantity, unitBytes, BYTES_MIN, BYTES_MAX);
    }

    private static long scaled(Matcher quantity, long unit, long min, long max) {
        long number = Long.parseLong(quantity.group(1));
        return number > max / unit || number * unit < min ? INVALID : number * unit;
    }
}

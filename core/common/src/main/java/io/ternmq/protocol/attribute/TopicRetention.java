package io.ternmq.protocol.attribute;

import io.ternmq.admin.text.DurationText;
import io.ternmq.admin.text.SizeText;
import java.time.Duration;
import java.util.Map;

/**
 * A topic's own retention, declared by its attributes. A message is deleted as soon as it exceeds either limit, consumed
 * or not.
 *
 * @param timeMs how long messages are kept; {@link #DEFAULT} or {@link #UNLIMITED}, or 1,000 or more
 * @param untilConsumed whether a message is deleted once every group of the topic has consumed it
 * @param bytes the maximum size of each partition, or {@link #UNLIMITED}
 */
public record TopicRetention(long timeMs, boolean untilConsumed, long bytes) {

    public static final String FOREVER = "forever";
    public static final String CONSUMED = "consumed";

    /** Selects the retention time of the server or database, which deletes only what nobody is owed. */
    public static final long DEFAULT = -1;

    public static final long UNLIMITED = Long.MAX_VALUE;

    /** The retention of a topic that declares none. */
    public static final TopicRetention NONE = new TopicRetention(DEFAULT, false, UNLIMITED);

    private static final long TIME_MS_MIN = 1_000;
    static final Duration TIME_MAX = Duration.ofDays(36_500);
    private static final long BYTES_MIN = 1_024;
    static final long BYTES_MAX = 1L << 50;
    private static final long INVALID = -1;
    private static final int PERCENT = 100;

    /** Returns the declared retention. An invalid stored value deletes nothing. */
    public static TopicRetention of(Map<String, String> attributes) {
        if (attributes.isEmpty()) {
            return NONE;
        }
        String time = attributes.get(TopicSetting.RETENTION_TIME.key());
        String size = attributes.get(TopicSetting.RETENTION_SIZE.key());
        if (time == null && size == null) {
            return NONE;
        }
        return new TopicRetention(
                time == null ? DEFAULT : orUnlimited(parseTime(time, Duration.ZERO)),
                CONSUMED.equalsIgnoreCase(time),
                size == null ? UNLIMITED : orUnlimited(parseSize(size)));
    }

    private static long orUnlimited(long parsed) {
        return parsed == INVALID ? UNLIMITED : parsed;
    }

    public static boolean isAttribute(String name) {
        return name.equals(TopicSetting.RETENTION_TIME.key()) || name.equals(TopicSetting.RETENTION_SIZE.key());
    }

    static boolean isTime(String value) {
        return parseTime(value, TIME_MAX) != INVALID;
    }

    static String expectedTime(String value) {
        return "a time such as 30m, 12h, 90d or 6mo, from 1s to 36500d; " + FOREVER + "; or " + CONSUMED
                + DurationText.cause(value, TIME_MAX);
    }

    static boolean isSize(String value) {
        return parseSize(value) != INVALID;
    }

    static String expectedSize(String value) {
        return "a size such as 500m or 10g, from 1k to 1024t" + SizeText.cause(value);
    }

    public boolean isDeclared() {
        return !equals(NONE);
    }

    public long timeMsOr(long defaultMs) {
        return timeMs == DEFAULT ? defaultMs : timeMs;
    }

    /**
     * Returns how close an unconsumed message is to its deletion, from 0 to 100 percent.
     *
     * @param bytesAfter the size of this and all later messages of its partition
     */
    public int usedPercent(long ageMs, double bytesAfter) {
        double used = Math.max((double) ageMs / timeMsOr(UNLIMITED), bytesAfter / bytes);
        return (int) Math.min(PERCENT, used * PERCENT);
    }

    /** @param longest zero for a stored value, in which M means minutes */
    private static long parseTime(String text, Duration longest) {
        if (FOREVER.equalsIgnoreCase(text) || CONSUMED.equalsIgnoreCase(text)) {
            return UNLIMITED;
        }
        return DurationText.parse(text, longest)
                .map(Duration::toMillis)
                .filter(ms -> ms >= TIME_MS_MIN && ms <= TIME_MAX.toMillis())
                .orElse(INVALID);
    }

    private static long parseSize(String text) {
        return SizeText.parse(text)
                .filter(bytes -> bytes >= BYTES_MIN && bytes <= BYTES_MAX)
                .orElse(INVALID);
    }
}

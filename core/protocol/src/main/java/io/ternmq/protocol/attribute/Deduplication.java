package io.ternmq.protocol.attribute;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A topic's deduplication window: how long message ids are remembered so that a resent message is stored only once.
 */
public final class Deduplication {
    /** The topic attribute: an integer followed by ms, s, m, h or d. */
    public static final String WINDOW = "deduplication.window";

    public static final long WINDOW_MS_MAX = TimeUnit.DAYS.toMillis(7);

    private static final int DIGITS_MAX = 9;

    private Deduplication() {}

    /** Returns the declared window in milliseconds, or 0 if there is none. */
    public static long windowMs(Map<String, String> attributes) {
        String declared = attributes.get(WINDOW);
        return declared == null ? 0 : Math.max(0, parse(declared));
    }

    /** Returns an error message, or null if the value is valid. */
    public static @Nullable String problem(String window) {
        return parse(window) < 0
                ? WINDOW + ": " + window + " (expected: a time such as 30s, 10m or 2h, at most 7d)"
                : null;
    }

    /** Returns the window in milliseconds, or a negative number if the text is invalid. */
    private static long parse(String text) {
        int digits = 0;
        while (digits < text.length() && text.charAt(digits) >= '0' && text.charAt(digits) <= '9') {
            digits++;
        }
        if (digits == 0 || digits > DIGITS_MAX) {
            return -1;
        }
        long unitMs = switch (text.substring(digits).trim().toLowerCase(Locale.ROOT)) {
            case "ms" -> 1;
            case "s" -> TimeUnit.SECONDS.toMillis(1);
            case "m", "min" -> TimeUnit.MINUTES.toMillis(1);
            case "h" -> TimeUnit.HOURS.toMillis(1);
            case "d" -> TimeUnit.DAYS.toMillis(1);
            default -> -1;
        };
        long windowMs = Long.parseLong(text.substring(0, digits)) * unitMs;
        return windowMs > 0 && windowMs <= WINDOW_MS_MAX ? windowMs : -1;
    }
}

package io.ternmq.protocol.attribute;

import io.ternmq.admin.text.DurationText;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A topic's deduplication window: how long message ids are remembered so that a resent message is stored only once.
 */
public final class Deduplication {

    public static final long WINDOW_MS_MAX = TimeUnit.DAYS.toMillis(7);

    private Deduplication() {}

    /** Returns the declared window in milliseconds, or 0 if there is none. */
    public static long windowMs(Map<String, String> attributes) {
        String declared = attributes.isEmpty() ? null : attributes.get(TopicSetting.DEDUPLICATION_WINDOW.key());
        return declared == null ? 0 : Math.max(0, parse(declared));
    }

    static boolean isValid(String window) {
        return parse(window) >= 0;
    }

    static String expected(String window) {
        return "a time such as 30s, 10m or 2h, at most 7d" + DurationText.cause(window, Duration.ZERO);
    }

    /** Returns the window in milliseconds, or a negative number if the text is invalid. */
    private static long parse(String text) {
        return DurationText.parse(text, Duration.ofMillis(WINDOW_MS_MAX))
                .map(Duration::toMillis)
                .filter(ms -> ms > 0 && ms <= WINDOW_MS_MAX)
                .orElse(-1L);
    }
}

package io.ternmq.http.call;

import io.ternmq.admin.text.InstantText;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses times, and formats the limits of durations. */
public final class TimeText {
    private static final Pattern DIGITS = Pattern.compile("\\d{1,15}");

    /** Far beyond any practical use, and far below the point where a count of milliseconds overflows. */
    private static final int YEARS_MAX = 100_000;

    private TimeText() {}

    /** Parses a date with a time zone, or epoch milliseconds; returns null for anything else. */
    public static @Nullable Instant instant(String text) {
        if (DIGITS.matcher(text).matches()) {
            return Instant.ofEpochMilli(Long.parseLong(text));
        }
        try {
            // an unescaped plus in a time zone offset arrives as a space
            OffsetDateTime time = OffsetDateTime.parse(text.replace(' ', '+'));
            return Math.abs(time.getYear()) <= YEARS_MAX ? time.toInstant() : null;
        } catch (DateTimeException notIso) {
            return typedInstant(text);
        }
    }

    private static @Nullable Instant typedInstant(String text) {
        try {
            // The caller's zone is unknown, and the server's would be a guess.
            return InstantText.parse(text, null)
                    .or(() -> InstantText.parse(text.replaceFirst(" (?=\\d\\d(:?\\d\\d)?$)", "+"), null))
                    .orElse(null);
        } catch (IllegalArgumentException ambiguous) {
            return null;
        }
    }

    /** Formats a duration in whole hours, seconds or milliseconds. */
    static String formatLimit(Duration duration) {
        if (duration.toHours() > 0 && duration.equals(Duration.ofHours(duration.toHours()))) {
            return duration.toHours() + "h";
        }
        return duration.toSeconds() > 0 ? duration.toSeconds() + "s" : duration.toMillis() + "ms";
    }
}

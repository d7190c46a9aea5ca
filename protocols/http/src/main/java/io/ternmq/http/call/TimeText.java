package io.ternmq.http.call;

import io.ternmq.admin.text.DurationText;
import io.ternmq.admin.text.InstantText;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses and formats times and durations. */
public final class TimeText {
    private static final Pattern DIGITS = Pattern.compile("\\d{1,15}");

    /**
     * The limit for years and durations. It is far beyond any practical use, and far below the point where a count of
     * milliseconds overflows.
     */
    private static final int YEARS_MAX = 100_000;

    private static final Duration DURATION_MAX = ChronoUnit.YEARS.getDuration().multipliedBy(YEARS_MAX);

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

    /** Parses a duration such as 1500, 90s or PT1M30S; returns null for invalid or negative input, or above the max. */
    static @Nullable Duration duration(String text, Duration max) {
        return DurationText.parse(text, max)
                .filter(duration -> duration.compareTo(max) <= 0)
                .orElse(null);
    }

    public static Duration require(String field, String text, String expected) {
        Duration duration = duration(text, DURATION_MAX);
        if (duration == null) {
            throw ProblemException.invalid(field, text, expected + DurationText.cause(text, DURATION_MAX));
        }
        return duration;
    }

    /** Formats a duration in the largest unit that divides it evenly; the inverse of {@link #duration}. */
    public static String format(Duration duration) {
        return duration.toMillis() == 0 ? "0s" : DurationText.format(duration.toMillis());
    }

    /** Formats a duration in whole hours, seconds or milliseconds. */
    static String formatLimit(Duration duration) {
        if (duration.toHours() > 0 && duration.equals(Duration.ofHours(duration.toHours()))) {
            return duration.toHours() + "h";
        }
        return duration.toSeconds() > 0 ? duration.toSeconds() + "s" : duration.toMillis() + "ms";
    }
}

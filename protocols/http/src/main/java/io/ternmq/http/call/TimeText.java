package io.ternmq.http.call;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses and formats times and durations. */
public final class TimeText {
    private static final Pattern SHORT = Pattern.compile("(\\d{1,12})(ms|s|m|h|d)?");
    private static final Pattern DIGITS = Pattern.compile("\\d{1,15}");

    /**
     * The limit for years and durations. It is far beyond any practical use, and far below the point where a count of
     * milliseconds overflows.
     */
    private static final int YEARS_MAX = 100_000;

    private static final Duration DURATION_MAX = ChronoUnit.YEARS.getDuration().multipliedBy(YEARS_MAX);

    private TimeText() {}

    /** Parses ISO 8601 or epoch milliseconds; returns null for anything else. */
    public static @Nullable Instant instant(String text) {
        if (DIGITS.matcher(text).matches()) {
            return Instant.ofEpochMilli(Long.parseLong(text));
        }
        try {
            // an unescaped plus in a time zone offset arrives as a space
            OffsetDateTime time = OffsetDateTime.parse(text.replace(' ', '+'));
            return Math.abs(time.getYear()) <= YEARS_MAX ? time.toInstant() : null;
        } catch (DateTimeException e) {
            return null;
        }
    }

    /** Parses a duration such as 1500, 90s or PT1M30S; returns null for invalid or negative input. */
    static @Nullable Duration duration(String text) {
        Duration duration = parseDuration(text);
        return duration == null || duration.compareTo(DURATION_MAX) > 0 ? null : duration;
    }

    public static Duration require(String field, String text, String expected) {
        Duration duration = duration(text);
        if (duration == null) {
            throw ProblemException.invalid(field, text, expected);
        }
        return duration;
    }

    private static @Nullable Duration parseDuration(String text) {
        Matcher matcher = SHORT.matcher(text);
        if (matcher.matches()) {
            long number = Long.parseLong(matcher.group(1));
            String unit = matcher.group(2);
            return switch (unit == null ? "ms" : unit) {
                case "s" -> Duration.ofSeconds(number);
                case "m" -> Duration.ofMinutes(number);
                case "h" -> Duration.ofHours(number);
                case "d" -> Duration.ofDays(number);
                default -> Duration.ofMillis(number);
            };
        }
        try {
            Duration duration = Duration.parse(text);
            return duration.isNegative() ? null : duration;
        } catch (DateTimeException e) {
            return null;
        }
    }

    /** Formats a duration in the largest unit that divides it evenly; the inverse of {@link #duration}. */
    public static String format(Duration duration) {
        long ms = duration.toMillis();
        for (ChronoUnit unit : List.of(ChronoUnit.DAYS, ChronoUnit.HOURS, ChronoUnit.MINUTES, ChronoUnit.SECONDS)) {
            long unitMs = unit.getDuration().toMillis();
            if (ms > 0 && ms % unitMs == 0) {
                return ms / unitMs + unit.name().substring(0, 1).toLowerCase(Locale.ROOT);
            }
        }
        return ms == 0 ? "0s" : ms + "ms";
    }

    /** Formats a duration in whole hours, seconds or milliseconds. */
    static String formatLimit(Duration duration) {
        if (duration.toHours() > 0 && duration.equals(Duration.ofHours(duration.toHours()))) {
            return duration.toHours() + "h";
        }
        return duration.toSeconds() > 0 ? duration.toSeconds() + "s" : duration.toMillis() + "ms";
    }
}

package io.ternmq.cli.argument;

import io.ternmq.admin.text.DurationText;
import io.ternmq.admin.text.InstantText;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.cli.text.Quantity;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/** Parses a point in time on the command line: relative, only digits, or a date as {@link InstantText} reads it. */
public final class TimeArgument {

    private static final long TEN_YEARS_MS = Duration.ofDays(3_653).toMillis();
    /** No message can be older than this time, so a time before it indicates a wrong unit or a typo. */
    private static final long EARLIEST_MS =
            Instant.parse("2000-01-01T00:00:00Z").toEpochMilli();

    private static final Quantity DISTANCE = Quantity.time(0, TEN_YEARS_MS);

    /** RocketMQ's {@code consumeTimestamp}. */
    private static final DateTimeFormatter DIGITS =
            DateTimeFormatter.ofPattern("uuuuMMddHHmmss", Locale.ROOT).withResolverStyle(ResolverStyle.STRICT);

    private static final int DATE_DIGITS = 8;
    private static final int SECOND_DIGITS = 10;
    private static final int MILLISECOND_DIGITS = 13;
    private static final int DATE_AND_TIME_DIGITS = 14;

    private TimeArgument() {}

    /** Parses a time that is not in the future, and returns epoch milliseconds. */
    public static long past(String option, String text, long nowMs) {
        long timeMs = parse(option, text, nowMs);
        if (timeMs > nowMs || (timeMs < EARLIEST_MS && timeMs != 0)) {
            throw new UsageException(option + ": '" + text + "' would be " + describe(timeMs, nowMs)
                    + " (expected: a time since 2000 that is not in the future)");
        }
        return timeMs;
    }

    /** Parses a time however far it is from now, and returns epoch milliseconds. */
    public static long unbounded(String option, String text, long nowMs) {
        return parse(option, text, nowMs);
    }

    /** Parses a past or future time, and returns epoch milliseconds. */
    public static long any(String option, String text, long nowMs) {
        long timeMs = parse(option, text, nowMs);
        return timeMs > nowMs && timeMs - nowMs <= TEN_YEARS_MS ? timeMs : past(option, text, nowMs);
    }

    /** Parses a future time, and returns epoch milliseconds. */
    public static long future(String option, String text, long nowMs) {
        long timeMs = parse(option, text, nowMs);
        if (timeMs <= nowMs || timeMs - nowMs > TEN_YEARS_MS) {
            throw new UsageException(option + ": '" + text + "' would be " + describe(timeMs, nowMs)
                    + " (expected: a future time, at most ten years ahead)");
        }
        return timeMs;
    }

    private static long parse(String option, String text, long nowMs) {
        String trimmed = text.strip();
        String cause = "";
        try {
            Optional<Long> timeMs = relative(trimmed, nowMs)
                    .or(() -> number(trimmed.replaceFirst("^@(?=\\d{10}$)", "")))
                    .or(() -> InstantText.parse(trimmed, ZoneId.systemDefault()).map(Instant::toEpochMilli));
            if (timeMs.isPresent()) {
                return timeMs.get();
            }
        } catch (IllegalArgumentException ambiguous) {
            cause = "; " + ambiguous.getMessage();
        }
        throw new UsageException(option + ": '" + text + "' (expected: a time such as '1h ago', 'in 3 days',"
                + " 2026-01-31, '2026-01-31 12:00', '2026-01-31 12:00 UTC', 2026-01-31T12:00:00Z, the output of date,"
                + " 20260131120000, or seconds or milliseconds since 1970" + cause + ")");
    }

    /** Parses a relative time such as {@code now}, {@code 1h ago} or {@code in 3 days}. */
    private static Optional<Long> relative(String text, long nowMs) {
        String words = text.toLowerCase(Locale.ROOT);
        if (words.equals("now")) {
            return Optional.of(nowMs);
        }
        if (words.endsWith(" ago")) {
            return distance(text.substring(0, text.length() - " ago".length())).map(ms -> nowMs - ms);
        }
        return words.startsWith("in ")
                ? distance(text.substring("in ".length())).map(ms -> nowMs + ms)
                : Optional.empty();
    }

    private static Optional<Long> distance(String text) {
        String cause = DurationText.cause(text, Duration.ofMillis(TEN_YEARS_MS));
        if (!cause.isEmpty()) {
            throw new IllegalArgumentException(cause.substring("; ".length()));
        }
        return DISTANCE.parse(text.strip());
    }

    /** Parses a time that consists only of digits. The number of digits determines the format. */
    private static Optional<Long> number(String text) {
        if (text.isEmpty()
                || text.length() > DATE_AND_TIME_DIGITS
                || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
            return Optional.empty();
        }
        long number = Long.parseLong(text);
        return switch (text.length()) {
            case 1 -> number == 0 ? Optional.of(0L) : Optional.empty();
            case DATE_DIGITS ->
                attempt(() -> LocalDate.parse(text, DateTimeFormatter.BASIC_ISO_DATE)
                        .atStartOfDay(ZoneId.systemDefault())
                        .toInstant());
            case SECOND_DIGITS -> Optional.of(number * 1_000);
            case MILLISECOND_DIGITS -> Optional.of(number);
            case DATE_AND_TIME_DIGITS ->
                attempt(() -> InstantText.inZone(LocalDateTime.parse(text, DIGITS), ZoneId.systemDefault()));
            default -> Optional.empty();
        };
    }

    private static Optional<Long> attempt(Supplier<Instant> form) {
        try {
            return Optional.of(form.get().toEpochMilli());
        } catch (DateTimeException | ArithmeticException anotherForm) {
            return Optional.empty();
        }
    }

    /** Returns a text such as {@code 2026-01-31T12:00:00+01:00 (3 days ago)}. */
    public static String describe(long timeMs, long nowMs) {
        var time = OffsetDateTime.ofInstant(Instant.ofEpochMilli(timeMs), ZoneId.systemDefault());
        return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time) + " (" + distance(timeMs - nowMs) + ")";
    }

    private static String distance(long aheadMs) {
        if (Math.abs(aheadMs) < 1_000) {
            return "now";
        }
        String length = length(Duration.ofMillis(Math.abs(aheadMs)));
        return aheadMs < 0 ? length + " ago" : "in " + length;
    }

    /**
     * Formats a duration in its largest unit. Hours are followed by the remaining minutes, and minutes by the
     * remaining seconds.
     */
    public static String length(Duration duration) {
        if (duration.toDays() >= 2) {
            return duration.toDays() + " days";
        }
        if (duration.toHours() >= 1) {
            int minutes = duration.toMinutesPart();
            return duration.toHours() + " h" + (minutes == 0 ? "" : " " + minutes + " min");
        }
        int seconds = duration.toSecondsPart();
        return duration.toMinutes() == 0
                ? seconds + " s"
                : duration.toMinutes() + " min" + (seconds == 0 ? "" : " " + seconds + " s");
    }
}

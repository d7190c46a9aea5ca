package io.ternmq.admin.text;

import io.ternmq.admin.AdminException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Period;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats durations: {@code 90s}, {@code 3 days}, {@code 1h30m}, {@code 6mo}, {@code PT72H}. Only 0
 * needs no unit. A month has 30 days, and a year 365.
 *
 * <p>The case of letters does not matter, except in {@code 6M}, which is written for both minutes and months. It means
 * minutes where six months would be too long for the caller, and is rejected elsewhere.
 */
public final class DurationText {
    public static final String UNITS = "ms, s, m, h, d, w, mo, y";

    private static final long DAY_MS = 86_400_000;
    private static final int MONTH_DAYS = 30;
    private static final int YEAR_DAYS = 365;
    private static final int CHARS_MAX = 64;

    /** Far beyond any practical use, and far below the point where a time in milliseconds overflows. */
    private static final Duration FIELD_MAX = Duration.ofDays(100_000L * YEAR_DAYS);

    /** Largest first. */
    private static final List<Unit> ALL = List.of(
            new Unit(YEAR_DAYS * DAY_MS, "y", "y|yrs?|years?"),
            new Unit(MONTH_DAYS * DAY_MS, "mo", "mos?|months?"),
            new Unit(7 * DAY_MS, "w", "w|wks?|weeks?"),
            new Unit(DAY_MS, "d", "d|days?"),
            new Unit(3_600_000, "h", "h|hrs?|hours?"),
            new Unit(60_000, "m", "m|mins?|minutes?"),
            new Unit(1_000, "s", "s|secs?|seconds?"),
            new Unit(1, "ms", "ms|millis|milliseconds?"));

    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");
    private static final Pattern PART = Pattern.compile("(\\d{1,18})\\h*([a-zA-Z]+)\\h*");
    private static final Pattern UPPER_CASE_M = Pattern.compile("(?<!\\d)(\\d{1,18})\\h*M(?![a-zA-Z])");
    private static final Pattern FRACTION = Pattern.compile("\\d*[.,]\\d+\\h*[a-zA-Z]*");
    private static final Pattern PORTABLE = Pattern.compile("(?i)0|\\d{1,9} ?(ms|s|m|min|h|d)");

    private record Unit(long ms, String name, Pattern spellings) {
        Unit(long ms, String name, String spellings) {
            this(ms, name, Pattern.compile(spellings, Pattern.CASE_INSENSITIVE));
        }
    }

    private DurationText() {}

    /**
     * Returns empty if the text is invalid, negative or ambiguous. The caller checks the range.
     *
     * @param longest the longest value that makes sense to the caller; only decides whether M could mean months
     */
    public static Optional<Duration> parse(String text, Duration longest) {
        String value = text.strip();
        if (value.length() > CHARS_MAX || ambiguousNumber(value, longest).isPresent()) {
            return Optional.empty();
        }
        try {
            if (NUMBER.matcher(value).matches()) {
                return lacksUnit(value) ? Optional.empty() : Optional.of(Duration.ZERO);
            }
            // toMillis throws for a value that callers could not convert.
            return (isIso(value) ? iso(value) : parts(value))
                    .filter(duration -> !duration.isNegative() && duration.toMillis() >= 0);
        } catch (DateTimeException | ArithmeticException invalid) {
            return Optional.empty();
        }
    }

    /** Returns whether the text is only a number, and its unit would matter. */
    public static boolean lacksUnit(String text) {
        return NUMBER.matcher(text.strip()).matches() && !text.strip().matches("0+");
    }

    /**
     * Parses a field of a request or a definition.
     *
     * @param expected such as {@code a duration such as 10m}
     * @throws AdminException unless it is a duration with a unit
     */
    public static Duration require(String field, String text, String expected) {
        return parse(text, FIELD_MAX)
                .filter(duration -> duration.compareTo(FIELD_MAX) <= 0)
                .orElseThrow(() -> AdminException.invalidValue(field, text, expected + cause(text, FIELD_MAX)));
    }

    /** Like {@link #format}, but 0 is {@code 0s}, as REST and definitions show it. */
    public static String formatField(long ms) {
        return ms == 0 ? "0s" : format(ms);
    }

    /** Parses a stored value. Older versions accepted M as minutes everywhere, and a number as milliseconds. */
    public static Optional<Duration> parseStored(String text) {
        return parse(lacksUnit(text) ? text.strip() + "ms" : text, Duration.ZERO);
    }

    /** Returns what to append to the expectation of a rejected text: "; " and the cause, or nothing if it is plain. */
    public static String cause(String text, Duration longest) {
        String value = text.strip();
        if (value.length() > CHARS_MAX) {
            return "";
        }
        if (lacksUnit(value)) {
            return "; the unit is missing: write " + value + "s or " + value + "ms";
        }
        return ambiguousNumber(value, longest)
                .map(n -> "; M is ambiguous: write " + n + "m for minutes or " + n + "mo for months")
                .orElse(FRACTION.matcher(value).matches() ? "; write whole numbers, as in 1h30m" : "");
    }

    /**
     * Returns a valid text in a notation that older versions read too, for storing it. They would ignore {@code 6mo}
     * and apply their default. Returns any other text unchanged.
     */
    public static String portable(String text) {
        return PORTABLE.matcher(text).matches()
                ? text
                : parseStored(text).map(value -> format(value.toMillis())).orElse(text);
    }

    /** Formats milliseconds in the largest unit that divides them evenly, up to days. */
    public static String format(long ms) {
        for (Unit unit : ALL) {
            if (ms != 0 && unit.ms() <= DAY_MS && ms % unit.ms() == 0) {
                return ms / unit.ms() + unit.name();
            }
        }
        return "0ms";
    }

    private static Optional<Long> ambiguousNumber(String value, Duration longest) {
        Matcher months = UPPER_CASE_M.matcher(value);
        // Months never follow hours or days, so 1H30M is plain.
        boolean isFound = !isIso(value)
                && months.find()
                && !value.substring(0, months.start()).matches("(?i).*[\\d\\h][wdh].*");
        return Optional.of(isFound ? Long.parseLong(months.group(1)) : 0)
                .filter(number -> number > 0 && number <= longest.toDays() / MONTH_DAYS);
    }

    private static boolean isIso(String value) {
        return value.regionMatches(true, 0, "P", 0, 1) || value.regionMatches(true, 0, "+P", 0, 2);
    }

    private static Optional<Duration> iso(String value) {
        if (value.toUpperCase(Locale.ROOT).contains("T")) {
            return Optional.of(Duration.parse(value));
        }
        Period period = Period.parse(value);
        long days = (long) period.getYears() * YEAR_DAYS + (long) period.getMonths() * MONTH_DAYS + period.getDays();
        return Optional.of(Duration.ofDays(days));
    }

    /** Parses numbers with units, each unit smaller than the one before. */
    private static Optional<Duration> parts(String value) {
        Matcher part = PART.matcher(value);
        long totalMs = 0;
        long previousMs = Long.MAX_VALUE;
        int at = 0;
        do {
            if (!part.region(at, value.length()).lookingAt()) {
                return Optional.empty();
            }
            long unitMs = ALL.stream()
                    .filter(unit -> unit.spellings().matcher(part.group(2)).matches())
                    .mapToLong(Unit::ms)
                    .findFirst()
                    .orElse(Long.MAX_VALUE);
            if (unitMs >= previousMs) {
                return Optional.empty();
            }
            totalMs = Math.addExact(totalMs, Math.multiplyExact(Long.parseLong(part.group(1)), unitMs));
            previousMs = unitMs;
            at = part.end();
        } while (at < value.length());
        return Optional.of(Duration.ofMillis(totalMs));
    }
}

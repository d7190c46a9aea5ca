package io.ternmq.engine;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses sizes and durations in settings: {@code 64MiB}, {@code 64 mb}, {@code 90s}, {@code 3 days}, {@code PT72H}.
 */
public final class Quantities {

    private static final Pattern NUMBER_AND_UNIT = Pattern.compile("\\s*(\\d{1,18})\\s*([a-zA-Z]*)\\s*");
    private static final Map<String, Long> BYTES = Map.ofEntries(
            Map.entry("", 1L),
            Map.entry("b", 1L),
            Map.entry("k", 1L << 10),
            Map.entry("m", 1L << 20),
            Map.entry("g", 1L << 30),
            Map.entry("t", 1L << 40));
    private static final Map<String, Long> MILLISECONDS = Map.ofEntries(
            Map.entry("", 1L),
            Map.entry("ms", 1L),
            Map.entry("s", 1_000L),
            Map.entry("sec", 1_000L),
            Map.entry("second", 1_000L),
            Map.entry("m", 60_000L),
            Map.entry("min", 60_000L),
            Map.entry("minute", 60_000L),
            Map.entry("h", 3_600_000L),
            Map.entry("hour", 3_600_000L),
            Map.entry("d", 86_400_000L),
            Map.entry("day", 86_400_000L));

    private Quantities() {}

    /**
     * Parses a size in bytes. The unit is optional; KiB, KB and K all mean 1,024 bytes. Returns empty if the text is
     * invalid or overflows a long.
     */
    public static Optional<Long> bytes(String text) {
        return toBaseUnit(text, BYTES, "(?<=[kmgt])i?b$");
    }

    /**
     * Parses a non-negative duration: a number with a unit (default: milliseconds), or ISO 8601. Returns empty if the
     * text is invalid.
     */
    public static Optional<Duration> time(String text) {
        if (text.startsWith("P")) {
            try {
                return Optional.of(Duration.parse(text)).filter(time -> !time.isNegative());
            } catch (DateTimeParseException e) {
                return Optional.empty();
            }
        }
        return toBaseUnit(text, MILLISECONDS, "(?<=\\w{3})s$").map(Duration::ofMillis);
    }

    private static Optional<Long> toBaseUnit(String text, Map<String, Long> factors, String suffix) {
        Matcher matcher = NUMBER_AND_UNIT.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        long number = Long.parseLong(matcher.group(1));
        String unit = matcher.group(2).toLowerCase(Locale.ROOT).replaceFirst(suffix, "");
        return Optional.ofNullable(factors.get(unit))
                .filter(factor -> number <= Long.MAX_VALUE / factor)
                .map(factor -> number * factor);
    }
}

package io.ternmq.cli.text;

import io.ternmq.admin.text.DurationText;
import io.ternmq.admin.text.SizeText;
import java.time.Duration;
import java.util.Optional;

/**
 * The type of a value that is written as a number with a unit. Parsed values are in the smallest unit: bytes for
 * sizes, milliseconds for durations.
 *
 * @param min the minimum, in the smallest unit
 * @param max the maximum, in the smallest unit
 * @param zeroMeans the special meaning of 0, such as {@code no limit}; empty for none. A special 0 is accepted even if
 *     it is outside the range
 */
public record Quantity(Kind kind, long min, long max, String zeroMeans) implements ValueType<Long> {

    /** What a quantity measures. */
    public enum Kind {
        SIZE,
        DURATION,
        /** A duration in which M always means minutes. */
        SHORT_DURATION
    }

    public static Quantity bytes(long min, long max) {
        return new Quantity(Kind.SIZE, min, max, "");
    }

    public static Quantity time(long minMs, long maxMs) {
        return new Quantity(Kind.DURATION, minMs, maxMs, "");
    }

    /** Like {@link #time}, for a duration that nobody writes in months although its range allows them. */
    public static Quantity shortTime(long minMs, long maxMs) {
        return new Quantity(Kind.SHORT_DURATION, minMs, maxMs, "");
    }

    public Quantity orZeroFor(String meaning) {
        return new Quantity(kind, min, max, meaning);
    }

    @Override
    public Optional<Long> parse(String text) {
        Optional<Long> parsed = kind == Kind.SIZE
                ? SizeText.parse(text)
                : DurationText.parse(text, longest()).map(Duration::toMillis);
        return parsed.filter(value -> (value >= min && value <= max) || (value == 0 && !zeroMeans.isEmpty()));
    }

    private Duration longest() {
        return kind == Kind.DURATION ? Duration.ofMillis(max) : Duration.ZERO;
    }

    @Override
    public String expectation() {
        String zero = zeroMeans.isEmpty() ? "" : ", or 0 for " + zeroMeans;
        return (kind == Kind.SIZE ? "a size, " : "a duration, ") + format(min) + ".." + format(max) + zero;
    }

    @Override
    public String hint(String rejected) {
        return kind == Kind.SIZE
                ? "units: " + SizeText.UNITS + SizeText.cause(rejected)
                : "units: " + DurationText.UNITS + DurationText.cause(rejected, longest());
    }

    /** Also turns the M that older versions have stored into m, which is what it meant to them. */
    @Override
    public String portable(String text) {
        return kind == Kind.SIZE
                ? SizeText.portable(text)
                : DurationText.portable(text).replaceFirst("M$", "m");
    }

    /** Formats a value, given in the smallest unit, in the largest unit in which it is a whole number. */
    public String format(long value) {
        return kind == Kind.SIZE ? SizeText.format(value) : DurationText.format(value);
    }
}

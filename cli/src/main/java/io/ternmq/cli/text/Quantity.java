package io.ternmq.cli.text;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The type of a value that is written as a number with a unit. Parsed values are in the smallest unit: bytes for
 * sizes, milliseconds for durations.
 *
 * @param what the kind of value for error messages: {@code a size} or {@code a duration}
 * @param min the minimum, in the smallest unit
 * @param max the maximum, in the smallest unit
 * @param zeroMeans the special meaning of 0, such as {@code no limit}; empty for none. A special 0 is accepted even if
 *     it is outside the range
 * @param units the accepted units, smallest first
 */
public record Quantity(String what, long min, long max, String zeroMeans, List<Unit> units) implements ValueType<Long> {

    private static final List<Unit> BYTES = List.of(
            new Unit(1, "B", "byte", "bytes"),
            new Unit(1L << 10, "KiB", "KB", "K"),
            new Unit(1L << 20, "MiB", "MB", "M"),
            new Unit(1L << 30, "GiB", "GB", "G"),
            new Unit(1L << 40, "TiB", "TB", "T"));
    private static final List<Unit> TIME = List.of(
            new Unit(1, "ms", "milliseconds", "millisecond", "millis"),
            new Unit(1_000, "s", "seconds", "second", "secs", "sec"),
            new Unit(60_000, "m", "minutes", "minute", "mins", "min"),
            new Unit(3_600_000, "h", "hours", "hour", "hrs", "hr"),
            new Unit(86_400_000, "d", "days", "day"));
    /** Values are never formatted in TiB, which is rarely used. */
    private static final long SHOWN_FACTOR_MAX = 1L << 30;

    /** @param factor how many of the smallest unit make up this unit */
    public record Unit(long factor, String name, List<String> aliases) {

        Unit(long factor, String name, String... others) {
            this(factor, name, List.of(others));
        }

        boolean matches(String text) {
            return name.equalsIgnoreCase(text) || aliases.stream().anyMatch(text::equalsIgnoreCase);
        }
    }

    public static Quantity bytes(long min, long max) {
        return new Quantity("a size", min, max, "", BYTES);
    }

    public static Quantity time(long minMs, long maxMs) {
        return new Quantity("a duration", minMs, maxMs, "", TIME);
    }

    public Quantity orZeroFor(String meaning) {
        return new Quantity(what, min, max, meaning, units);
    }

    @Override
    public Optional<Long> parse(String text) {
        int digitCount = 0;
        while (digitCount < text.length() && isDigit(text.charAt(digitCount))) {
            digitCount++;
        }
        String unitName = text.substring(digitCount).trim();
        if (digitCount == 0 || digitCount > 18) {
            return Optional.empty();
        }
        long number = Long.parseLong(text.substring(0, digitCount));
        return factorOf(unitName)
                .filter(factor -> number <= Long.MAX_VALUE / factor)
                .map(factor -> number * factor)
                .filter(value -> (value >= min && value <= max) || (value == 0 && !zeroMeans.isEmpty()));
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    /** A number without a unit is in the smallest unit. */
    private Optional<Long> factorOf(String unitName) {
        return unitName.isEmpty()
                ? Optional.of(1L)
                : units.stream()
                        .filter(unit -> unit.matches(unitName))
                        .findFirst()
                        .map(Unit::factor);
    }

    @Override
    public String expectation() {
        String zero = zeroMeans.isEmpty() ? "" : ", or 0 for " + zeroMeans;
        return what + ", " + format(min) + ".." + format(max) + zero;
    }

    @Override
    public String hint() {
        return "units: " + units.stream().map(Unit::name).collect(Collectors.joining(", "));
    }

    /**
     * Formats a value using the largest unit in which the value is a whole number. The argument is in the smallest
     * unit.
     */
    public String format(long value) {
        Unit best = units.get(0);
        for (Unit unit : units) {
            if (value != 0 && unit.factor() <= SHOWN_FACTOR_MAX && value % unit.factor() == 0) {
                best = unit;
            }
        }
        return value / best.factor() + best.name();
    }
}

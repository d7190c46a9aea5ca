package io.ternmq.cli.argument;

import io.ternmq.cli.terminal.UsageException;
import io.ternmq.cli.text.Quantity;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Parses sizes, durations, switches and constants on the command line. */
public final class Amounts {

    private Amounts() {}

    /** Parses a size; a number without a unit is in bytes. */
    public static long bytes(String option, String text, long min, long max) {
        return parse(option, text, Quantity.bytes(min, max));
    }

    /** Parses a duration, which needs a unit unless it is 0. */
    public static Duration duration(String option, String text, Duration min, Duration max) {
        return duration(option, text, Quantity.time(min.toMillis(), max.toMillis()));
    }

    public static Duration duration(String option, String text, Quantity type) {
        return Duration.ofMillis(parse(option, text, type));
    }

    /** Formats milliseconds as a duration argument, such as {@code 90s}. */
    public static String text(long ms) {
        return Quantity.time(0, Long.MAX_VALUE).format(ms);
    }

    public static boolean isOn(String option, String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "on", "true", "yes" -> true;
            case "off", "false", "no" -> false;
            default -> throw new UsageException(option + ": '" + text + "' (expected: on or off)");
        };
    }

    /** Returns a constant as users write it, such as {@code lag-seconds}. */
    public static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static <E extends Enum<E>> E constant(String option, Class<E> type, String text) {
        List<String> names =
                Stream.of(type.getEnumConstants()).map(Amounts::name).toList();
        int index = names.indexOf(text.toLowerCase(Locale.ROOT).replace('_', '-'));
        if (index < 0) {
            throw new UsageException(option + ": '" + text + "' (expected: one of " + String.join(", ", names) + ")");
        }
        return type.getEnumConstants()[index];
    }

    public static long parse(String option, String text, Quantity type) {
        return type.parse(text.strip())
                .orElseThrow(() -> new UsageException(
                        option + ": '" + text + "' (expected: " + type.expectation() + "; " + type.hint(text) + ")"));
    }
}

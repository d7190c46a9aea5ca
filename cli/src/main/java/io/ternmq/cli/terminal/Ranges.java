package io.ternmq.cli.terminal;

/** Validates numeric command-line arguments. */
public final class Ranges {

    private Ranges() {}

    public static int check(String option, int value, int min, int max) {
        return (int) check(option, (long) value, min, max);
    }

    public static long check(String option, long value, long min, long max) {
        if (value < min || value > max) {
            throw new UsageException(option + ": '" + value + "' (expected: a number, " + min + ".." + max + ")");
        }
        return value;
    }
}

package io.ternmq.schedule;

import io.ternmq.admin.CronForm;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One field of a cron expression: its range of values, and the parser for lists, ranges and steps. Errors are {@link
 * IllegalArgumentException}s that name the field and the value.
 *
 * @param first the value at which {@code *} starts
 * @param period the length of the cycle that a descending range wraps around; 0 if ranges cannot wrap
 * @param names aliases of the values from 1 on
 */
record CronField(String name, int min, int max, int first, int period, List<String> names) {
    static final CronField SECOND = new CronField("second", 0, 59, 0, 60, List.of());
    static final CronField MINUTE = new CronField("minute", 0, 59, 0, 60, List.of());
    static final CronField HOUR = new CronField("hour", 0, 23, 0, 24, List.of());
    static final CronField DAY = new CronField("day", 1, 31, 1, 31, List.of());
    static final CronField MONTH = new CronField(
            "month",
            1,
            12,
            1,
            12,
            List.of("JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"));
    static final CronField YEAR = new CronField("year", 1970, 2199, 1970, 0, List.of());

    private static final List<String> FROM_MONDAY = List.of("MON", "TUE", "WED", "THU", "FRI", "SAT", "SUN");
    private static final List<String> FROM_SUNDAY = List.of("SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT");
    private static final Pattern NUMBER = Pattern.compile("\\+?0*[0-9]{1,9}");
    private static final int WEEK = 7;

    /**
     * Returns the weekday field of a cron dialect. The dialects number the weekdays differently, and differ in the day
     * at which {@code *} starts.
     */
    static CronField weekday(CronForm form) {
        return switch (form) {
            case UNIX -> new CronField("weekday", 0, WEEK, 0, WEEK, FROM_MONDAY);
            case SPRING -> new CronField("weekday", 0, WEEK, 1, WEEK, FROM_MONDAY);
            case QUARTZ -> new CronField("weekday", 1, WEEK, 1, WEEK, FROM_SUNDAY);
        };
    }

    /** Parses a comma-separated list of {@link #addRange ranges}. */
    BitSet parse(String text) {
        BitSet values = new BitSet();
        items(text).forEach(item -> addRange(item, values));
        return values;
    }

    /** Splits a list. Like Quartz, it ignores empty items. */
    List<String> items(String text) {
        List<String> items =
                Stream.of(text.split(",", -1)).filter(item -> !item.isEmpty()).toList();
        if (items.isEmpty()) {
            throw invalid(text, "a value");
        }
        return items;
    }

    /** Adds the values of {@code *}, {@code a} or {@code a-b}, each with an optional {@code /step}. */
    void addRange(String item, BitSet values) {
        int slash = item.indexOf('/');
        String range = slash < 0 ? item : item.substring(0, slash);
        int step = slash < 0 ? 1 : number(item.substring(slash + 1), 1, max + 1, "a step of");
        int dash = range.indexOf('-');
        int from;
        int to;
        if (range.equals("*") || (range.isEmpty() && slash == 0)) {
            from = first;
            to = max;
        } else if (dash < 0) {
            from = value(range);
            to = slash < 0 ? from : max;
        } else {
            from = value(range.substring(0, dash));
            to = value(range.substring(dash + 1));
            if (min == 0 && from == period) {
                // Sunday is both 0 and 7; use 0 at the start of a range
                from = 0;
            }
        }
        if (to < from && period == 0) {
            throw invalid(item, "an ascending range");
        }
        for (int value = from; value <= (to < from ? to + period : to); value += step) {
            values.set(value > max ? value - period : value);
        }
    }

    /** Parses a number or a name. */
    int value(String text) {
        int index = names.indexOf(text.toUpperCase(Locale.ROOT));
        return index >= 0
                ? index + 1
                : number(text, min, max, names.isEmpty() ? "a number of" : "a name such as " + names.get(0) + " or");
    }

    /**
     * Parses a number within the given bounds.
     *
     * @param what describes the expected value in the error message
     */
    int number(String text, int lowest, int highest, String what) {
        int number = NUMBER.matcher(text).matches() ? Integer.parseInt(text) : -1;
        if (number < lowest || number > highest) {
            throw invalid(text, what + " " + lowest + ".." + highest);
        }
        return number;
    }

    IllegalArgumentException invalid(String text, String expected) {
        return new IllegalArgumentException(name + " '" + text + "' is not " + expected);
    }
}

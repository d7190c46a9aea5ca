package io.ternmq.schedule;

import io.ternmq.admin.CronForm;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.BitSet;
import java.util.List;

/** The two day fields of a cron expression, including {@code L}, {@code W} and {@code #}. Immutable. */
final class CronDays {
    private static final int WEEK = 7;
    private static final int WEEKS_MAX = 5;
    private static final int OFFSET_MAX = 30;

    private final CronForm form;
    private final CronField weekdayField;
    private final boolean eitherFieldMatches;

    private final BitSet days = new BitSet();
    /** The offsets n of all {@code L-n} items: n days before the last day of the month. */
    private final BitSet daysBeforeLast = new BitSet();
    /** The days n of all {@code nW} items: the day from Monday to Friday that is nearest to day n. */
    private final BitSet nearDays = new BitSet();
    /**
     * The offsets n of all {@code L-nW} items: take the day n days before the last day of the month, then the nearest
     * day from Monday to Friday.
     */
    private final BitSet nearDaysBeforeLast = new BitSet();

    // Weekdays are indexed by their number in the expression's cron dialect, modulo 7.
    private final BitSet weekdays = new BitSet();
    /** The weekdays d of all {@code dL} items: the last weekday d of the month. */
    private final BitSet lastWeekdays = new BitSet();
    /** The {@code d#n} items, meaning the n-th weekday d of the month. The bit index is 7 * (n - 1) + d. */
    private final BitSet nthWeekdays = new BitSet();

    /** Parses both fields, given in upper case. Throws {@link IllegalArgumentException} if one is invalid. */
    CronDays(CronForm form, String day, String weekday) {
        this.form = form;
        this.weekdayField = CronField.weekday(form);
        if (form == CronForm.QUARTZ && day.equals("?") == weekday.equals("?")) {
            throw new IllegalArgumentException("exactly one of day and weekday must be '?'");
        }
        // crontab(5): if neither field starts with *, a day matches when either of them does.
        this.eitherFieldMatches = form == CronForm.UNIX && !day.startsWith("*") && !weekday.startsWith("*");
        for (String item : items(day, CronField.DAY)) {
            addDay(item);
        }
        for (String item : items(weekday, weekdayField)) {
            addWeekday(item);
        }
    }

    private List<String> items(String text, CronField field) {
        return field.items(text.equals("?") && form != CronForm.UNIX ? "*" : text);
    }

    private void addDay(String item) {
        boolean isNear = item.endsWith("W");
        String day = isNear ? item.substring(0, item.length() - 1) : item;
        if (form == CronForm.UNIX || !(isNear || day.startsWith("L"))) {
            CronField.DAY.addRange(item, days);
        } else if (day.equals("L") || day.startsWith("L-")) {
            int offset = day.equals("L") ? 0 : CronField.DAY.number(day.substring(2), 0, OFFSET_MAX, "an offset of");
            (isNear ? nearDaysBeforeLast : daysBeforeLast).set(offset);
        } else {
            nearDays.set(CronField.DAY.value(day));
        }
    }

    private void addWeekday(String item) {
        int hash = item.indexOf('#');
        if (form == CronForm.UNIX || (hash < 0 && !item.endsWith("L"))) {
            BitSet values = new BitSet();
            weekdayField.addRange(item, values);
            values.stream().forEach(value -> weekdays.set(value % WEEK));
        } else if (hash >= 0) {
            int week = weekdayField.number(item.substring(hash + 1), 1, WEEKS_MAX, "a week of");
            nthWeekdays.set(WEEK * (week - 1) + weekdayField.value(item.substring(0, hash)) % WEEK);
        } else if (item.equals("L")) {
            weekdays.set(0); // a bare L means the last day of the week, number 7, whose index modulo 7 is 0
        } else {
            lastWeekdays.set(weekdayField.value(item.substring(0, item.length() - 1)) % WEEK);
        }
    }

    boolean matches(LocalDate date) {
        return eitherFieldMatches ? matchesDay(date) || matchesWeekday(date) : matchesDay(date) && matchesWeekday(date);
    }

    private boolean matchesDay(LocalDate date) {
        int day = date.getDayOfMonth();
        int last = date.lengthOfMonth();
        if (days.get(day) || daysBeforeLast.get(last - day)) {
            return true;
        }
        if (date.getDayOfWeek().compareTo(DayOfWeek.FRIDAY) > 0) {
            return false;
        }
        for (int target = Math.max(1, day - 2); target <= Math.min(last, day + 2); target++) {
            if ((nearDays.get(target) || nearDaysBeforeLast.get(last - target))
                    && nearestWorkday(date, target) == day) {
                return true;
            }
        }
        return false;
    }

    /** Returns the day from Monday to Friday that is closest to the target day, without leaving the date's month. */
    private static int nearestWorkday(LocalDate date, int target) {
        return switch (date.getDayOfWeek().plus((long) target - date.getDayOfMonth())) {
            case SATURDAY -> target == 1 ? 3 : target - 1;
            case SUNDAY -> target == date.lengthOfMonth() ? target - 2 : target + 1;
            default -> target;
        };
    }

    private boolean matchesWeekday(LocalDate date) {
        int weekday = (date.getDayOfWeek().getValue() + (form == CronForm.QUARTZ ? 1 : 0)) % WEEK;
        int day = date.getDayOfMonth();
        return weekdays.get(weekday)
                || (lastWeekdays.get(weekday) && day + WEEK > date.lengthOfMonth())
                || nthWeekdays.get(WEEK * ((day - 1) / WEEK) + weekday);
    }
}

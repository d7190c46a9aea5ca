package io.ternmq.schedule;

import io.ternmq.admin.CronForm;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A parsed cron expression, evaluated in local time. {@link CronTicks} adds the time zone. Immutable. */
final class CronExpression {
    /**
     * How many years ahead to search for a match. The rarest date, February 29 on a given weekday, recurs within 40
     * years.
     */
    private static final int SEARCH_YEARS_MAX = 41;

    private static final Map<String, String> MACROS = Map.of(
            "@YEARLY", "0 0 1 1 *",
            "@ANNUALLY", "0 0 1 1 *",
            "@MONTHLY", "0 0 1 * *",
            "@WEEKLY", "0 0 * * 0",
            "@DAILY", "0 0 * * *",
            "@MIDNIGHT", "0 0 * * *",
            "@HOURLY", "0 * * * *");

    private final BitSet seconds;
    private final BitSet minutes;
    private final BitSet hours;
    private final CronDays days;
    private final BitSet months;
    private final @Nullable BitSet years;
    private final boolean hasWildcardHour;

    private CronExpression(CronForm form, List<String> fields) {
        this.seconds = CronField.SECOND.parse(fields.get(0));
        this.minutes = CronField.MINUTE.parse(fields.get(1));
        this.hours = CronField.HOUR.parse(fields.get(2));
        this.days = new CronDays(form, fields.get(3), fields.get(5));
        this.months = CronField.MONTH.parse(fields.get(4));
        this.years = fields.size() == 6 || fields.get(6).equals("*") ? null : CronField.YEAR.parse(fields.get(6));
        this.hasWildcardHour = List.of("*", "*/1", "/1").contains(fields.get(2));
    }

    /** Throws {@link IllegalArgumentException}, naming the field and the value, if the text is invalid in that form. */
    static CronExpression parse(String text, CronForm form) {
        String upper = text.trim().toUpperCase(Locale.ROOT);
        String macro = form == CronForm.QUARTZ ? null : MACROS.get(upper);
        if (macro != null) {
            return parse(macro, CronForm.UNIX);
        }
        int added = form == CronForm.UNIX ? 1 : 0;
        List<String> fields = List.of(("0 ".repeat(added) + upper).split("\\s+"));
        if (fields.size() != 6 && !(form == CronForm.QUARTZ && fields.size() == 7)) {
            throw new IllegalArgumentException("it has " + (upper.isEmpty() ? 0 : fields.size() - added) + " fields");
        }
        return new CronExpression(form, fields);
    }

    /** Returns whether the hour field is {@code *}. */
    boolean hasWildcardHour() {
        return hasWildcardHour;
    }

    /** Returns the first matching time after the given one, or null if there is none. */
    @Nullable
    LocalDateTime next(LocalDateTime after) {
        LocalDateTime from = after.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
        int lastYear = years == null ? from.getYear() + SEARCH_YEARS_MAX : years.length() - 1;
        LocalDate date = from.toLocalDate();
        LocalTime earliest = from.toLocalTime();
        while (date.getYear() <= lastYear) {
            if (months.get(date.getMonthValue()) && (years == null || years.get(date.getYear()))) {
                LocalTime time = days.matches(date) ? firstTime(earliest) : null;
                if (time != null) {
                    return date.atTime(time);
                }
                date = date.plusDays(1);
            } else {
                date = date.withDayOfMonth(1).plusMonths(1);
            }
            earliest = LocalTime.MIDNIGHT;
        }
        return null;
    }

    private @Nullable LocalTime firstTime(LocalTime earliest) {
        for (int hour = hours.nextSetBit(earliest.getHour()); hour >= 0; hour = hours.nextSetBit(hour + 1)) {
            boolean isFirstHour = hour == earliest.getHour();
            int minute = minutes.nextSetBit(isFirstHour ? earliest.getMinute() : 0);
            for (; minute >= 0; minute = minutes.nextSetBit(minute + 1)) {
                int second =
                        seconds.nextSetBit(isFirstHour && minute == earliest.getMinute() ? earliest.getSecond() : 0);
                if (second >= 0) {
                    return LocalTime.of(hour, minute, second);
                }
            }
        }
        return null;
    }
}

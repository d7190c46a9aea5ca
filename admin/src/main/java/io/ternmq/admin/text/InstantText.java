package io.ternmq.admin.text;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TimeZone;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a date with an optional time and zone: ISO 8601 and its relatives, RocketMQ's forms, and what {@code date}
 * prints in English and Chinese. Forms that countries read differently, such as 01/02/2026, are not among them.
 */
public final class InstantText {

    private static final Pattern EPOCH_MILLIS = Pattern.compile("\\d{1,15}");

    /** Far beyond any practical use, and far below the point where a count of milliseconds overflows. */
    private static final int FIELD_YEARS_MAX = 100_000;

    private static final int CHARS_MAX = 100;
    private static final int NANO_DIGITS = 9;
    private static final int HALF_DAY_HOURS = 12;

    private static final List<String> MONTHS =
            List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");

    private static final String WEEKDAY = "(?:(?<weekday>mon|tue|wed|thu|fri|sat|sun)[a-z]*,? )?";
    private static final String MONTH = "(?<month>" + String.join("|", MONTHS) + ")[a-z]*";
    private static final String DAY = "(?<day>\\d{1,2})";
    private static final String YEAR = "(?<year>\\d{4})";
    private static final String TIME = "(?<hour>\\d{1,2}):(?<minute>\\d\\d)"
            + "(?::(?<second>\\d\\d)(?:[.,:](?<fraction>\\d{1,9}))?)?(?: ?(?<half>[ap]m)\\b)?"
            + "(?: ?(?<zone>[a-z][\\w/+:-]*|[+-][\\d:]+))?";

    private static final List<Pattern> FORMS = List.of(
            form(WEEKDAY + YEAR + "[-/](?<month>\\d{1,2})[-/]" + DAY + "(?:[t #]" + TIME + ")?"),
            form(WEEKDAY + MONTH + " " + DAY + " " + TIME + " " + YEAR),
            form(WEEKDAY + DAY + " " + MONTH + " " + TIME + " " + YEAR),
            form(WEEKDAY + DAY + " " + MONTH + " " + YEAR + "(?:,? " + TIME + ")?"),
            form(WEEKDAY + MONTH + " " + DAY + ",? " + YEAR + "(?:,? " + TIME + ")?"),
            form(WEEKDAY + YEAR + "年 ?(?<month>\\d{1,2})月 ?" + DAY + "日(?: 星期.)?(?: " + TIME + ")?"));

    /** The abbreviations that stand for one offset everywhere. CST, IST, BST and others do not. */
    private static final Map<String, Integer> OFFSET_HOURS = Map.ofEntries(
            Map.entry("CET", 1),
            Map.entry("CEST", 2),
            Map.entry("EET", 2),
            Map.entry("EEST", 3),
            Map.entry("HKT", 8),
            Map.entry("SGT", 8),
            Map.entry("JST", 9),
            Map.entry("KST", 9),
            Map.entry("EST", -5),
            Map.entry("EDT", -4),
            Map.entry("MDT", -6),
            Map.entry("PDT", -7));

    private InstantText() {}

    private static Pattern form(String regex) {
        return Pattern.compile(regex, Pattern.CASE_INSENSITIVE);
    }

    /** Parses a field of a request or a definition: a date with a time zone, or epoch milliseconds; returns null for anything else. */
    public static @Nullable Instant ofField(String text) {
        if (EPOCH_MILLIS.matcher(text).matches()) {
            return Instant.ofEpochMilli(Long.parseLong(text));
        }
        try {
            // an unescaped plus in a time zone offset arrives as a space
            OffsetDateTime time = OffsetDateTime.parse(text.replace(' ', '+'));
            return Math.abs(time.getYear()) <= FIELD_YEARS_MAX ? time.toInstant() : null;
        } catch (DateTimeException notIso) {
            return typedInstant(text);
        }
    }

    private static @Nullable Instant typedInstant(String text) {
        try {
            // The caller's zone is unknown, and the server's would be a guess.
            return parse(text, null)
                    .or(() -> parse(text.replaceFirst(" (?=\\d\\d(:?\\d\\d)?$)", "+"), null))
                    .orElse(null);
        } catch (IllegalArgumentException ambiguous) {
            return null;
        }
    }

    /**
     * Returns empty if the text is not a date.
     *
     * @param local the writer's zone; null if it is unknown, and the text must then name one
     * @throws IllegalArgumentException if the text is a date but not one instant; the message is only the cause
     */
    public static Optional<Instant> parse(String text, @Nullable ZoneId local) {
        if (text.length() > CHARS_MAX) {
            return Optional.empty();
        }
        String words = text.replaceAll("[\\h\\s]+", " ").strip();
        try {
            return FORMS.stream()
                    .map(form -> form.matcher(words))
                    .filter(Matcher::matches)
                    .findFirst()
                    .map(fields -> instant(fields, local));
        } catch (DateTimeException noSuchDate) {
            return Optional.empty();
        }
    }

    private static Instant instant(Matcher fields, @Nullable ZoneId local) {
        LocalDate date = date(fields);
        String zone = fields.group("zone");
        if (zone != null) {
            LocalDateTime time = date.atTime(time(fields));
            return inZone(time, zone(zone, time, local));
        }
        if (local == null) {
            throw new IllegalArgumentException("add a time zone, such as Z or +08:00");
        }
        return fields.group("hour") == null
                ? date.atStartOfDay(local).toInstant()
                : inZone(date.atTime(time(fields)), local);
    }

    private static LocalDate date(Matcher fields) {
        String month = fields.group("month").toLowerCase(Locale.ROOT);
        LocalDate date = LocalDate.of(
                number(fields, "year"),
                MONTHS.contains(month) ? MONTHS.indexOf(month) + 1 : Integer.parseInt(month),
                number(fields, "day"));
        String weekday = fields.group("weekday");
        DayOfWeek actual = date.getDayOfWeek();
        if (weekday != null && !actual.name().startsWith(weekday.toUpperCase(Locale.ROOT))) {
            throw new IllegalArgumentException(date + " is a " + actual.name().charAt(0)
                    + actual.name().substring(1).toLowerCase(Locale.ROOT));
        }
        return date;
    }

    private static LocalTime time(Matcher fields) {
        int hour = number(fields, "hour");
        String half = fields.group("half");
        if (half != null) {
            if (hour < 1 || hour > HALF_DAY_HOURS) {
                throw new DateTimeException("hour " + hour + " " + half);
            }
            hour = hour % HALF_DAY_HOURS + (half.equalsIgnoreCase("pm") ? HALF_DAY_HOURS : 0);
        }
        String fraction = fields.group("fraction");
        int nanos = fraction == null ? 0 : Integer.parseInt(fraction + "0".repeat(NANO_DIGITS - fraction.length()));
        return LocalTime.of(hour, number(fields, "minute"), number(fields, "second"), nanos);
    }

    private static int number(Matcher fields, String name) {
        String digits = fields.group(name);
        return digits == null ? 0 : Integer.parseInt(digits);
    }

    private static ZoneId zone(String name, LocalDateTime time, @Nullable ZoneId local) {
        String upper = name.toUpperCase(Locale.ROOT);
        if (upper.matches("Z|UTC?|GMT|(UTC|GMT)?[+-].*")) {
            return ZoneId.of(upper);
        }
        if (name.contains("/") && ZoneId.getAvailableZoneIds().contains(name)) {
            return ZoneId.of(name);
        }
        if (local != null) {
            // What date prints on this computer means this computer's zone.
            for (ZoneOffset offset : local.getRules().getValidOffsets(time)) {
                boolean isSummer = local.getRules().isDaylightSavings(time.toInstant(offset));
                if (upper.equals(TimeZone.getTimeZone(local).getDisplayName(isSummer, TimeZone.SHORT, Locale.US))) {
                    return offset;
                }
            }
        }
        Integer hours = OFFSET_HOURS.get(upper);
        if (hours == null) {
            throw new IllegalArgumentException(
                    "the zone " + name + " is unknown or ambiguous: write an offset, such as +08:00");
        }
        return ZoneOffset.ofHours(hours);
    }

    /** @throws IllegalArgumentException if a change of the zone's clocks skips or repeats the time */
    public static Instant inZone(LocalDateTime time, ZoneId zone) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
        if (offsets.size() != 1) {
            throw new IllegalArgumentException(
                    offsets.isEmpty()
                            ? "the clocks in " + zone + " skip this time"
                            : "this time occurs twice in " + zone + ": add " + offsets.get(0) + " or "
                                    + offsets.get(1));
        }
        return time.toInstant(offsets.get(0));
    }
}

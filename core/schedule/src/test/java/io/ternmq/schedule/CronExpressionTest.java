package io.ternmq.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.CronForm;
import java.text.ParseException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TimeZone;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.StringLength;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares cron expressions with Spring's and Quartz's own classes, and with examples where those cannot serve. */
class CronExpressionTest {
    private static final LocalDateTime START = LocalDateTime.parse("2027-01-01T00:00:00");
    private static final int TIMES = 12;

    @Property(tries = 3_000, seed = "31")
    void springExpressionsFireWhenSpringDoes(@ForAll Random random) {
        Generator fields = new Generator(random, CronForm.SPRING);
        String text = fields.expression();
        var spring = org.springframework.scheduling.support.CronExpression.parse(text);
        LocalDateTime from = fields.start();

        assertThat(times(CronExpression.parse(text, CronForm.SPRING)::next, from, TIMES))
                .as("'%s' after %s", text, from)
                .isEqualTo(times(spring::next, from, TIMES));
    }

    @Property(tries = 3_000, seed = "31")
    @SuppressWarnings("JavaUtilDate") // Quartz's API
    void quartzExpressionsFireWhenQuartzDoes(@ForAll Random random) throws ParseException {
        Generator fields = new Generator(random, CronForm.QUARTZ);
        String text = fields.expression();
        var quartz = new org.quartz.CronExpression(text);
        quartz.setTimeZone(TimeZone.getTimeZone(ZoneOffset.UTC));
        LocalDateTime from = fields.start();
        UnaryOperator<LocalDateTime> expected = after -> {
            Date next = quartz.getTimeAfter(Date.from(after.toInstant(ZoneOffset.UTC)));
            return next == null ? null : LocalDateTime.ofInstant(next.toInstant(), ZoneOffset.UTC);
        };

        assertThat(times(CronExpression.parse(text, CronForm.QUARTZ)::next, from, TIMES))
                .as("'%s' after %s", text, from)
                .isEqualTo(times(expected, from, TIMES));
    }

    @Property(tries = 2_000, seed = "31")
    void anyFieldIsEitherRejectedOrEvaluated(
            @ForAll CronForm form,
            @ForAll @Chars({'*', '?', '0', '1', '3', '7', 'L', 'W', '#', '-', '/', ','}) @StringLength(max = 5)
                    String field,
            @ForAll Random random) {
        List<String> fields = new ArrayList<>(List.of("0", "0", "0", "*", "*", form == CronForm.QUARTZ ? "?" : "*"));
        fields.set(1 + random.nextInt(5), field);
        String text = String.join(" ", fields.subList(form == CronForm.UNIX ? 1 : 0, 6));
        CronExpression expression;
        try {
            expression = CronExpression.parse(text, form);
        } catch (IllegalArgumentException rejected) {
            assertThat(rejected).hasMessageMatching(".* is not .*|it has \\d fields|exactly one .*");
            return;
        }
        assertThat(times(expression::next, START, 3)).isSorted().allMatch(time -> time.isAfter(START));
    }

    /** January 1, 2027 is a Friday. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            QUARTZ | 0 0 22-2 * * ?      | HH    | 01 02 22 23 00
            SPRING | 0 0 22-2 * * *      | HH    | 01 02 22 23 00
            UNIX   | 0 22-2 * * *        | HH    | 01 02 22 23 00
            QUARTZ | 0 0 8 1 NOV-FEB ?   | MM    | 01 02 11 12 01
            QUARTZ | 0 58-2 * * * ?      | mm    | 01 02 58 59 00
            SPRING | 0 0 8 15,L 1,4 ?    | MM-dd | 01-15 01-31 04-15 04-30
            QUARTZ | 0 0 8 15,L 1,4 ?    | MM-dd | 01-15 01-31 04-15 04-30
            SPRING | 0 0 8 ? * */2       | EEE   | Fri Sun Mon Wed
            UNIX   | 0 8 * * */2         | EEE   | Sat Sun Tue Thu
            UNIX   | 0 8 * * fri-mon     | EEE   | Fri Sat Sun Mon Fri
            UNIX   | 0 8 * * sun-tue     | EEE   | Sun Mon Tue Sun
            UNIX   | 0 8 13 * 5          | dd    | 01 08 13 15
            UNIX   | 0 8 */2 * 5         | MM-dd | 01-01 01-15 01-29 02-05
            SPRING | 0 0 8 13 * 5        | MM-dd | 08-13 10-13
            QUARTZ | 0 0 8 30W * ?       | MM-dd | 01-29 03-30 04-30 05-31 06-30
            QUARTZ | 0 0 8 31W * ?       | MM-dd | 01-29 03-31 05-31 07-30
            QUARTZ | 0 0 8 1W 5,8 ?      | MM-dd | 05-03 08-02
            QUARTZ | 0 0 8 L-1W * ?      | MM-dd | 01-29 02-26 03-30 04-29 05-31
            QUARTZ | 0 0 8 ? * MON-FRI/2 | EEE   | Fri Mon Wed Fri
            QUARTZ | 0 0 8 1 JAN/3 ?     | MM    | 01 04 07 10
            SPRING | 0 0 8 ? * 5#5       | MM-dd | 01-29 04-30 07-30
            SPRING | 0 0 0 29 2 MON      | yyyy  | 2044 2072 2112
            SPRING | @weekly             | MM-dd | 01-03 01-10
            UNIX   | @monthly            | MM-dd | 02-01 03-01
            """)
    void firesAt(CronForm form, String text, String format, String expected) {
        DateTimeFormatter formatter = DateTimeFormatter.ofPattern(format, Locale.ENGLISH);
        int count = expected.split(" ", -1).length;

        assertThat(Stream.iterate(START, CronExpression.parse(text, form)::next)
                        .skip(1)
                        .limit(count)
                        .map(formatter::format)
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            UNIX   | 0 24 * * *            | hour '24' is not a number of 0..23
            UNIX   | */0 * * * *           | minute '0' is not a step of 1..60
            UNIX   | 0 8 L * *             | day 'L' is not a number of 1..31
            SPRING | 0 8 * * *             | it has 5 fields
            SPRING | 0 0 8 3L * *          | day '3L' is not a number of 1..31
            SPRING | 0 0 8 * * 1#6         | weekday '6' is not a week of 1..5
            QUARTZ | 0 0 8 ? * 0           | weekday '0' is not a name such as SUN or 1..7
            QUARTZ | 0 0 8 * * MON         | exactly one of day and weekday must be '?'
            QUARTZ | 0 0 8 * * ? 2030-2028 | year '2030-2028' is not an ascending range
            """)
    void rejectsWithTheFieldAndItsValue(CronForm form, String text, String message) {
        assertThatThrownBy(() -> CronExpression.parse(text, form))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(message);
    }

    /** Stops after eight years: Spring gives up the search for a rare date after a number of steps. */
    private static List<LocalDateTime> times(UnaryOperator<LocalDateTime> next, LocalDateTime from, int count) {
        return Stream.iterate(next.apply(from), time -> time != null && time.isBefore(from.plusYears(8)), next)
                .limit(count)
                .toList();
    }

    /** Generates the expressions that a library both accepts and evaluates as its own documentation says. */
    private record Generator(Random random, CronForm form) {
        LocalDateTime start() {
            return START.plusSeconds(random.nextInt(4 * 366 * 86_400));
        }

        String expression() {
            boolean isDaily = random.nextBoolean();
            String time = isDaily
                    ? between(0, 59) + " " + between(0, 59) + " " + between(0, 23)
                    : list(CronField.SECOND) + " " + list(CronField.MINUTE) + " " + list(CronField.HOUR);
            String month = list(CronField.MONTH);
            String year = form == CronForm.QUARTZ
                    ? oneOf(() -> "", () -> " *", () -> " 2028-2033/2", () -> " 2029,2031")
                    : "";
            return switch (random.nextInt(form == CronForm.SPRING ? 3 : 2)) {
                case 0 -> time + " " + day() + " " + month + " ?" + year;
                case 1 -> time + " ? " + month + " " + weekday() + year;
                default -> time + " " + list(CronField.DAY) + " " + month + " " + list(CronField.weekday(form));
            };
        }

        private String day() {
            return oneOf(
                    () -> list(CronField.DAY),
                    () -> "L",
                    () -> "LW",
                    () -> "L-" + between(1, 27),
                    () -> between(1, 31) + ",L",
                    // Quartz 2.5 skips the months in which that day is a Sunday; Spring does if it is also the last
                    // day.
                    () -> form == CronForm.SPRING ? between(1, 27) + "W" : "L");
        }

        private String weekday() {
            CronField field = CronField.weekday(form);
            return oneOf(
                    () -> list(field),
                    () -> list(field),
                    () -> value(field) + "L",
                    () -> value(field) + "#" + between(1, 5));
        }

        private String list(CronField field) {
            return oneOf(() -> "*", () -> range(field), () -> range(field) + "," + range(field));
        }

        private String range(CronField field) {
            int from = between(field.min(), field.max());
            int to = between(form == CronForm.SPRING ? from : field.min(), field.max()); // only Quartz wraps around
            int step = between(1, field.max());
            return oneOf(
                    () -> value(field),
                    () -> from + "-" + to,
                    () -> from == 0 || field.names().isEmpty()
                            ? from + "-" + to
                            : name(field, from) + "-" + name(field, to),
                    () -> "*/" + step,
                    () -> from + "/" + step,
                    () -> from + "-" + to + "/" + step);
        }

        private String value(CronField field) {
            int value = between(field.min(), field.max());
            return value == 0 || field.names().isEmpty() || random.nextBoolean() ? "" + value : name(field, value);
        }

        private String name(CronField field, int value) {
            return field.names().get(value - 1);
        }

        private int between(int min, int max) {
            return min + random.nextInt(max - min + 1);
        }

        @SafeVarargs
        private String oneOf(Supplier<String>... choices) {
            return choices[random.nextInt(choices.length)].get();
        }
    }
}

package io.ternmq.protocol.codec;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/**
 * Gives the results of {@link Instant#toString} and {@link Instant#parse}, which take longer than all other fields of a
 * listed message. It handles whole milliseconds in years of four digits itself, and leaves the rest to them.
 */
public final class IsoInstants {
    private static final String PATTERN = "0000-00-00T00:00:00.000Z";
    private static final byte[] TEMPLATE = PATTERN.getBytes(StandardCharsets.ISO_8859_1);
    private static final int FRACTION_AT = PATTERN.indexOf('.');
    private static final int NANOS_PER_MS = 1_000_000;
    private static final long SECONDS_END = LocalDate.of(10_000, 1, 1).toEpochDay() * 86_400;

    private IsoInstants() {}

    public static String format(Instant instant) {
        long seconds = instant.getEpochSecond();
        if (seconds < 0 || seconds >= SECONDS_END || instant.getNano() % NANOS_PER_MS != 0) {
            return instant.toString();
        }
        LocalDateTime time = LocalDateTime.ofEpochSecond(seconds, 0, ZoneOffset.UTC);
        byte[] text = TEMPLATE.clone();
        putBefore(text, 4, time.getYear());
        putBefore(text, 7, time.getMonthValue());
        putBefore(text, 10, time.getDayOfMonth());
        putBefore(text, 13, time.getHour());
        putBefore(text, 16, time.getMinute());
        putBefore(text, 19, time.getSecond());
        putBefore(text, 23, instant.getNano() / NANOS_PER_MS);
        if (instant.getNano() == 0) {
            text[FRACTION_AT] = 'Z';
            return new String(text, 0, FRACTION_AT + 1, StandardCharsets.ISO_8859_1);
        }
        return new String(text, StandardCharsets.ISO_8859_1);
    }

    private static void putBefore(byte[] text, int end, int number) {
        int at = end;
        for (int rest = number; rest > 0; rest /= 10) {
            text[--at] = (byte) ('0' + rest % 10);
        }
    }

    /** @throws DateTimeException if the text is no instant */
    static Instant parse(String text) {
        // The JDK also accepts the hour 24 and the second 60.
        if (!matchesPattern(text) || number(text, 11, 13) > 23 || number(text, 17, 19) > 59) {
            return Instant.parse(text);
        }
        return LocalDateTime.of(
                        number(text, 0, 4),
                        number(text, 5, 7),
                        number(text, 8, 10),
                        number(text, 11, 13),
                        number(text, 14, 16),
                        number(text, 17, 19),
                        number(text, 20, 23) * NANOS_PER_MS)
                .toInstant(ZoneOffset.UTC);
    }

    private static boolean matchesPattern(String text) {
        boolean matches = text.length() == TEMPLATE.length;
        for (int i = 0; matches && i < TEMPLATE.length; i++) {
            char c = text.charAt(i);
            matches = TEMPLATE[i] == '0' ? c >= '0' && c <= '9' : c == TEMPLATE[i];
        }
        return matches;
    }

    private static int number(String text, int from, int to) {
        int number = 0;
        for (int i = from; i < to; i++) {
            number = number * 10 + text.charAt(i) - '0';
        }
        return number;
    }
}

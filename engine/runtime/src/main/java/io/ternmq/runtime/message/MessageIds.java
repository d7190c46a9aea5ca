package io.ternmq.runtime.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates message ids in the format of RocketMQ's clients, because RocketMQ's tools derive the search start time
 * from the id. In hexadecimal:
 * <pre>
 *   random, new each month 10 bytes | milliseconds of the month (local time) u32 | counter u16
 * </pre>
 * Time and counter form one strictly increasing number, so ids stay unique if the clock stalls or goes back.
 * Thread-safe.
 */
public final class MessageIds {

    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final byte[] HEX_DIGITS = "0123456789ABCDEF".getBytes(ISO_8859_1);
    private static final int COUNTER_BITS = 16;
    private static final int DIGITS = 12;

    private final InstantSource clock;
    private volatile Month month;

    public MessageIds(InstantSource clock) {
        this.clock = clock;
        this.month = new Month(clock.instant());
    }

    public String next() {
        long nowMs = clock.millis();
        Month current = month;
        if (nowMs < current.startMs || nowMs >= current.endMs) {
            // A race is harmless: each Month object has its own random prefix.
            current = new Month(Instant.ofEpochMilli(nowMs));
            month = current;
        }
        return current.next(nowMs);
    }

    private static final class Month {

        private final long startMs;
        private final long endMs;
        private final byte[] template = (HEX.toHexDigits(
                                ThreadLocalRandom.current().nextLong())
                        + HEX.toHexDigits((short) ThreadLocalRandom.current().nextInt())
                        + "0".repeat(DIGITS))
                .getBytes(ISO_8859_1);
        private final AtomicLong last = new AtomicLong();

        Month(Instant now) {
            ZonedDateTime start =
                    now.atZone(ZoneId.systemDefault()).withDayOfMonth(1).truncatedTo(ChronoUnit.DAYS);
            this.startMs = start.toInstant().toEpochMilli();
            this.endMs = start.plusMonths(1).toInstant().toEpochMilli();
        }

        @SuppressWarnings("deprecation") // this String constructor is correct for ASCII, and needs no decoder
        String next(long nowMs) {
            long earliest = (nowMs - startMs) << COUNTER_BITS;
            long timeAndCounter = last.accumulateAndGet(earliest, (before, min) -> Math.max(before + 1, min));
            byte[] id = template.clone();
            for (int i = 0; i < DIGITS; i++) {
                id[id.length - 1 - i] = HEX_DIGITS[(int) (timeAndCounter >>> (4 * i)) & 0xF];
            }
            return new String(id, 0, 0, id.length);
        }
    }
}

package io.ternmq.protocol.message;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Generates ids for messages that have none. They have the format of RocketMQ client ids, because RocketMQ's tools
 * read the time from them. In hexadecimal:
 * <pre>
 *   random 10 bytes | milliseconds of the month, local time 4 | counter 2
 * </pre>
 * One instance per thread.
 */
public final class UniqueKeys {
    /** The length of a key, in ASCII characters. */
    public static final int LENGTH = 32;

    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final int COUNTER_CHARS = 4;
    private static final int DIGIT_BITS = 4;

    /** The begin and the end of the month of the latest key, which take far longer to compute than a key. */
    private static final AtomicReference<long[]> MONTH_MS = new AtomicReference<>(new long[2]);

    private final byte[] random = (HEX.toHexDigits(ThreadLocalRandom.current().nextLong())
                    + HEX.toHexDigits((short) ThreadLocalRandom.current().nextInt()))
            .getBytes(StandardCharsets.US_ASCII);
    private short counter;

    /** Returns a fresh prefix from which {@link #of} derives the keys of one request. Thread-safe. */
    public static String newPrefix(long nowMs) {
        String key = new UniqueKeys().next(nowMs);
        return key.substring(0, key.length() - COUNTER_CHARS);
    }

    /** Returns the deterministic key of a request's i-th message, for up to 65,536 messages. Thread-safe. */
    public static String of(String prefix, int i) {
        return prefix + HEX.toHexDigits((short) i);
    }

    public String next(long nowMs) {
        byte[] key = new byte[LENGTH];
        next(nowMs, key, 0);
        return new String(key, StandardCharsets.US_ASCII);
    }

    /** Writes the next key at the index. */
    public void next(long nowMs, byte[] to, int index) {
        System.arraycopy(random, 0, to, index, random.length);
        long digits = (nowMs - monthBeginMs(nowMs)) << Short.SIZE | Short.toUnsignedInt(counter++);
        for (int i = LENGTH - 1; i >= random.length; i--, digits >>>= DIGIT_BITS) {
            to[index + i] = (byte) HEX.toLowHexDigit((int) digits);
        }
    }

    private static long monthBeginMs(long nowMs) {
        long[] bounds = Objects.requireNonNull(MONTH_MS.get());
        if (nowMs < bounds[0] || nowMs >= bounds[1]) {
            ZonedDateTime month = Instant.ofEpochMilli(nowMs)
                    .atZone(ZoneId.systemDefault())
                    .withDayOfMonth(1)
                    .truncatedTo(ChronoUnit.DAYS);
            bounds = new long[] {
                month.toInstant().toEpochMilli(),
                month.plusMonths(1).toInstant().toEpochMilli()
            };
            MONTH_MS.set(bounds);
        }
        return bounds[0];
    }
}

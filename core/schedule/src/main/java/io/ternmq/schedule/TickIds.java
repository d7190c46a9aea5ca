package io.ternmq.schedule;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;

/**
 * Derives a deterministic message id from a schedule and a tick. It has the format of RocketMQ client ids, because
 * RocketMQ's tools read the time from it. In hexadecimal:
 * <pre>
 *   digest of name and tick 10 bytes | milliseconds of the month, local time 4 | digest 2
 * </pre>
 */
final class TickIds {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final int HEAD_BYTES = 10;
    private static final int TAIL_BYTES = 2;

    private TickIds() {}

    static String of(String schedule, long tickMs) {
        byte[] digest = digest(schedule + '@' + tickMs);
        ZonedDateTime tick = Instant.ofEpochMilli(tickMs).atZone(ZoneId.systemDefault());
        ZonedDateTime month = tick.withDayOfMonth(1).truncatedTo(ChronoUnit.DAYS);
        return HEX.formatHex(digest, 0, HEAD_BYTES)
                + HEX.toHexDigits((int) (tickMs - month.toInstant().toEpochMilli()))
                + HEX.formatHex(digest, HEAD_BYTES, HEAD_BYTES + TAIL_BYTES);
    }

    private static byte[] digest(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}

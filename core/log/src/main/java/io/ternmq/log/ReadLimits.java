package io.ternmq.log;

import io.ternmq.protocol.message.RecordSink;

/**
 * Limits for one read.
 *
 * @param countMax maximum number of messages passed to the sink
 * @param bytesMax maximum total size; the first message is delivered regardless
 * @param scanCountMax maximum number of messages examined, including those filtered out
 * @param savedBytesMax if the sink shortens records, the {@linkplain RecordSink#savedBytes saved bytes} are added to
 *     {@code bytesMax}, up to this amount
 */
public record ReadLimits(int countMax, int bytesMax, int scanCountMax, int savedBytesMax) {
    /** Reads at most one message, whatever its size. */
    public static final ReadLimits ONE = new ReadLimits(1, 1, 1);

    public ReadLimits {
        requirePositive("countMax", countMax);
        requirePositive("bytesMax", bytesMax);
        requirePositive("scanCountMax", scanCountMax);
    }

    /** Creates limits in which records count with their full stored size. */
    public ReadLimits(int countMax, int bytesMax, int scanCountMax) {
        this(countMax, bytesMax, scanCountMax, 0);
    }

    private static void requirePositive(String name, int value) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: 1..)");
        }
    }
}

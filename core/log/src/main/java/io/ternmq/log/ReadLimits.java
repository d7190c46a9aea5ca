package io.ternmq.log;

import io.ternmq.protocol.message.RecordSink;

/**
 * Limits for one read.
 *
 * @param countMax maximum number of messages passed to the sink
 * @param bytesMax maximum total size; the first message is delivered regardless
 * @param scanCountMax maximum number of messages examined, including those filtered out
 * @param savedBytesMax so many of the sink's {@linkplain RecordSink#savedBytes saved bytes} do not count towards
 *     {@code bytesMax}
 */
public record ReadLimits(int countMax, int bytesMax, int scanCountMax, int savedBytesMax) {
    /** Reads at most one message, whatever its size. */
    public static final ReadLimits ONE = new ReadLimits(1, 1, 1);

    public ReadLimits {
        requirePositive("countMax", countMax);
        requirePositive("bytesMax", bytesMax);
        requirePositive("scanCountMax", scanCountMax);
    }

    /** Limits the size of the records as they are stored. */
    public ReadLimits(int countMax, int bytesMax, int scanCountMax) {
        this(countMax, bytesMax, scanCountMax, 0);
    }

    private static void requirePositive(String name, int value) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: 1..)");
        }
    }
}

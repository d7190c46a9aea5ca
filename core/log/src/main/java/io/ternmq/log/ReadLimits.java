package io.ternmq.log;

/**
 * Limits for one read.
 *
 * @param countMax maximum number of messages passed to the sink
 * @param bytesMax maximum total size; the first message is delivered regardless
 * @param scanCountMax maximum number of messages examined, including those filtered out
 */
public record ReadLimits(int countMax, int bytesMax, int scanCountMax) {
    public ReadLimits {
        requirePositive("countMax", countMax);
        requirePositive("bytesMax", bytesMax);
        requirePositive("scanCountMax", scanCountMax);
    }

    private static void requirePositive(String name, int value) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: 1..)");
        }
    }
}

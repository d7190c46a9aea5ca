package io.ternmq.protocol.limit;

/**
 * A rate limit.
 *
 * @param messagesPerSecond 0 for unlimited
 * @param bytesPerSecond record bytes; 0 for unlimited
 */
public record Rate(long messagesPerSecond, long bytesPerSecond) {
    public static final Rate UNLIMITED = new Rate(0, 0);

    public Rate {
        check("messagesPerSecond", messagesPerSecond);
        check("bytesPerSecond", bytesPerSecond);
    }

    public boolean isUnlimited() {
        return messagesPerSecond == 0 && bytesPerSecond == 0;
    }

    private static void check(String name, long value) {
        if (value < 0) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: 0 for no limit, or more)");
        }
    }
}

package io.ternmq.cluster.recovery;

/**
 * Limits a log transfer to 64 MiB/s plus twice the rate at which the source's log grows. The source can then still serve
 * its clients, and each round of a catch-up may halve the lag, however fast they write. Single-threaded.
 */
final class TransferThrottle {
    /** For each request of one MiB. */
    private static final long DELAY_MS = 16;

    private static final int CREDIT_PER_NEW_BYTE = 2;

    private long sourceEnd = -1;
    /** The bytes that may be read without a delay. The last such response may overdraw them. */
    private long creditBytes;

    void observeEnd(long position) {
        if (sourceEnd >= 0 && position > sourceEnd) {
            creditBytes += CREDIT_PER_NEW_BYTE * (position - sourceEnd);
        }
        sourceEnd = Math.max(sourceEnd, position);
    }

    /** Returns how long to wait before the next request. */
    long delayMs() {
        return creditBytes > 0 ? 0 : DELAY_MS;
    }

    void charge(int responseBytes) {
        if (creditBytes > 0) {
            creditBytes -= responseBytes;
        }
    }
}

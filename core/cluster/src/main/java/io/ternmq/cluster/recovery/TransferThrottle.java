package io.ternmq.cluster.recovery;

/**
 * Limits a log transfer to 64 MiB/s plus twice the rate at which the source's log grows. The source can then still serve
 * its clients, and each round of a catch-up may halve the lag, however fast they write. Single-threaded.
 */
final class TransferThrottle {
    private static final long BYTES_PER_MS = (64 << 20) / 1_000;
    private static final int CREDIT_PER_NEW_BYTE = 2;

    private long sourceEnd = -1;
    /** The bytes that may be read without a delay; negative once the responses have exceeded them. */
    private long creditBytes;

    void observeEnd(long position) {
        if (sourceEnd >= 0 && position > sourceEnd) {
            creditBytes += CREDIT_PER_NEW_BYTE * (position - sourceEnd);
        }
        sourceEnd = Math.max(sourceEnd, position);
    }

    /** Returns how long the caller must wait before the next request, and credits that time. */
    long takeDelayMs() {
        long delayMs = Math.max(0, -creditBytes) / BYTES_PER_MS;
        creditBytes += delayMs * BYTES_PER_MS;
        return delayMs;
    }

    void charge(int responseBytes) {
        creditBytes -= responseBytes;
    }
}

package io.ternmq.broker.core;

/**
 * Usage of the disk that stores the messages.
 *
 * @param totalBytes its capacity; 0 if unknown
 * @param usableBytes its free space
 */
public record DiskUse(long totalBytes, long usableBytes) {
    /** Returns the used fraction, from 0 to 1. */
    public double usedRatio() {
        return totalBytes <= 0 ? 0 : Math.max(0, 1 - (double) usableBytes / totalBytes);
    }
}

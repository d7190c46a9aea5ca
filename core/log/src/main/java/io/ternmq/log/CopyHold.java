package io.ternmq.log;

/**
 * The part of the log that another replica needs while it copies the log and rebuilds its indexes. If any of it is freed
 * meanwhile, that replica must begin again, and may never catch up. Thread-safe.
 */
final class CopyHold {
    private static final long NONE = Long.MAX_VALUE;
    private static final long SILENCE_MS_MIN = 60_000;

    /** A cautious estimate of the speed of an index rebuild, during which the replica requests nothing. */
    private static final long REBUILT_BYTES_PER_MS = 32 * 1024;

    private long position = NONE;
    private boolean isRenewed;
    private long renewedMs;

    synchronized void renew(long neededPosition) {
        position = Math.min(position, neededPosition);
        isRenewed = true;
    }

    synchronized long position(long logBytes, long nowMs) {
        if (isRenewed) {
            isRenewed = false;
            renewedMs = nowMs;
        } else if (Math.abs(nowMs - renewedMs) > SILENCE_MS_MIN + logBytes / REBUILT_BYTES_PER_MS) {
            position = NONE;
        }
        return position;
    }
}

package io.ternmq.log;

import org.agrona.concurrent.EpochClock;

/**
 * The part of the log that another replica needs while it copies the log and rebuilds its indexes. If any of it is
 * freed meanwhile, that replica must begin again, and may never catch up. Thread-safe.
 */
final class CopyHold {
    private static final long NONE = Long.MAX_VALUE;
    private static final long SILENCE_MS_MIN = 60_000;

    /** A cautious estimate of the speed of an index rebuild, during which the replica requests nothing. */
    private static final long REBUILT_BYTES_PER_MS = 32 * 1024;

    private final EpochClock clock;
    private long position = NONE;
    private long rebuildMs;
    private long renewedMs;

    CopyHold(EpochClock clock) {
        this.clock = clock;
    }

    /** @param rebuiltBytes how much of the log the replica will have to index again */
    synchronized void renew(long neededPosition, long rebuiltBytes) {
        position = Math.min(position(), neededPosition);
        rebuildMs = Math.max(rebuildMs, rebuiltBytes / REBUILT_BYTES_PER_MS);
        renewedMs = clock.time();
    }

    synchronized long position() {
        if (Math.abs(clock.time() - renewedMs) > SILENCE_MS_MIN + rebuildMs) {
            position = NONE;
            rebuildMs = 0;
        }
        return position;
    }
}

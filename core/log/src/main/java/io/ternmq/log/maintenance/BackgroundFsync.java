package io.ternmq.log.maintenance;

import io.ternmq.log.segment.LogFlusher;

/**
 * Fsyncs the log on the maintenance thread when an asynchronous flush is requested. Once a second, it also fsyncs the
 * file that records the flushed position.
 */
public final class BackgroundFsync implements Maintenance.Task {
    private static final long POSITION_FSYNC_INTERVAL_MS = 1_000;

    private final LogFlusher flusher;
    private volatile boolean requested;
    private long positionFsyncMs;

    public BackgroundFsync(LogFlusher flusher) {
        this.flusher = flusher;
    }

    /** Requests an fsync. Thread-safe. */
    public void request() {
        requested = true;
    }

    @Override
    public boolean work(long nowMs) {
        boolean worked = requested;
        if (worked) {
            requested = false;
            flusher.fsync();
        }
        if (nowMs - positionFsyncMs >= POSITION_FSYNC_INTERVAL_MS || nowMs < positionFsyncMs) {
            positionFsyncMs = nowMs;
            worked |= flusher.fsyncPositionFile();
        }
        return worked;
    }
}

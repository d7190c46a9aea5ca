package io.ternmq.log;

/**
 * Fsyncs the log on request (asynchronous flush), and the flushed-position file once a second. Runs on the maintenance
 * thread.
 */
final class LateForce implements Maintenance.Task {
    private static final long MARK_EVERY_MS = 1_000;

    private final LogForce force;
    private volatile boolean requested;
    private long markMs;

    LateForce(LogForce force) {
        this.force = force;
    }

    /** Requests an fsync. Thread-safe. */
    void request() {
        requested = true;
    }

    @Override
    public boolean work(long nowMs) {
        boolean worked = requested;
        if (worked) {
            requested = false;
            force.force();
        }
        if (nowMs - markMs >= MARK_EVERY_MS || nowMs < markMs) {
            markMs = nowMs;
            worked |= force.forceMark();
        }
        return worked;
    }
}

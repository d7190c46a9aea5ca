package io.ternmq.log;

import java.io.IOException;

/**
 * Fsyncs the log and records the flushed position. Called inline by the writer thread or by the maintenance thread,
 * one at a time.
 */
final class LogForce {
    private final SegmentFiles files;
    private final DurableMark durable;
    private final Failure failure;
    private volatile long forcedPosition;
    private volatile long logId;
    private long notedPosition;

    LogForce(SegmentFiles files, DurableMark durable, Failure failure) {
        this.files = files;
        this.durable = durable;
        this.failure = failure;
    }

    synchronized void resume(long newLogId, long newForcedPosition) {
        logId = newLogId;
        forcedPosition = newForcedPosition;
        notedPosition = newForcedPosition;
    }

    long forcedPosition() {
        return forcedPosition;
    }

    long logId() {
        return logId;
    }

    /** Fsyncs the flushed-position file and returns whether it had changed. */
    boolean forceMark() {
        try {
            return !failure.failed() && durable.force();
        } catch (IOException e) {
            throw failure.fail("fsync of the flushed-position file", e);
        }
    }

    /** Fsyncs everything written before the call and records the flushed position. */
    synchronized void force() {
        forceRecords();
        note();
    }

    /**
     * Fsyncs everything written before the call. {@link #note} can follow later, off the latency path, because the
     * recorded position is only a lower bound.
     */
    synchronized void forceRecords() {
        failure.check();
        long target = files.writtenPosition();
        if (target <= forcedPosition) {
            return;
        }
        try {
            files.force(forcedPosition);
        } catch (IOException e) {
            throw failure.fail("fsync of the log", e);
        }
        forcedPosition = target;
    }

    /** Records the flushed position if it has advanced. */
    synchronized void note() {
        failure.check();
        if (notedPosition >= forcedPosition) {
            return;
        }
        try {
            durable.note(logId, forcedPosition);
        } catch (IOException e) {
            throw failure.fail("write of the flushed-position file", e);
        }
        notedPosition = forcedPosition;
    }
}

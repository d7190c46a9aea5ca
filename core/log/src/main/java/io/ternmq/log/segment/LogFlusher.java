package io.ternmq.log.segment;

import io.ternmq.log.fault.LogFailureLatch;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Fsyncs the log and records the flushed position. Called directly by the writer thread or by the maintenance thread;
 * only one call runs at a time.
 */
public final class LogFlusher {
    private final SegmentFiles files;
    private final FlushedPositionFile positionFile;
    private final LogFailureLatch logFailureLatch;
    private volatile long flushedPosition;
    private volatile long logId;
    private long recordedPosition;
    private final AtomicLong fsyncCount = new AtomicLong();

    public LogFlusher(SegmentFiles files, FlushedPositionFile positionFile, LogFailureLatch logFailureLatch) {
        this.files = files;
        this.positionFile = positionFile;
        this.logFailureLatch = logFailureLatch;
    }

    public synchronized void resume(long newLogId, long newFlushedPosition) {
        logId = newLogId;
        flushedPosition = newFlushedPosition;
        recordedPosition = newFlushedPosition;
    }

    public long flushedPosition() {
        return flushedPosition;
    }

    public long fsyncCount() {
        return fsyncCount.get();
    }

    public long logId() {
        return logId;
    }

    /** Fsyncs the flushed-position file and returns whether it had changed. */
    public boolean fsyncPositionFile() {
        try {
            return !logFailureLatch.failed() && positionFile.fsync();
        } catch (IOException e) {
            throw logFailureLatch.fail("fsync of the flushed-position file", e);
        }
    }

    /** Fsyncs everything written before the call and records the flushed position. */
    public synchronized void fsync() {
        fsyncRecords();
        recordPosition();
    }

    /**
     * Fsyncs everything written before the call. {@link #recordPosition} can follow later, off the latency path, because the
     * recorded position is only a lower bound.
     */
    public synchronized void fsyncRecords() {
        logFailureLatch.check();
        long target = files.writtenPosition();
        if (target <= flushedPosition) {
            return;
        }
        try {
            files.fsync(flushedPosition);
        } catch (IOException e) {
            throw logFailureLatch.fail("fsync of the log", e);
        }
        flushedPosition = target;
        fsyncCount.incrementAndGet();
    }

    /** Records the flushed position if it has advanced. */
    public synchronized void recordPosition() {
        logFailureLatch.check();
        if (recordedPosition >= flushedPosition) {
            return;
        }
        try {
            positionFile.record(logId, flushedPosition);
        } catch (IOException e) {
            throw logFailureLatch.fail("write of the flushed-position file", e);
        }
        recordedPosition = flushedPosition;
    }
}

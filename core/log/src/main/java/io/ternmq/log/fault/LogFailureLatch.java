package io.ternmq.log.fault;

import org.jspecify.annotations.Nullable;

/** Latches the first write or fsync failure, so that all later writes are rejected. Thread-safe. */
public final class LogFailureLatch {
    private final LogListener listener;
    private volatile @Nullable LogFailedException first;

    public LogFailureLatch(LogListener listener) {
        this.listener = listener;
    }

    /** Records the failure unless one is already recorded. */
    public synchronized void record(String operation, Throwable cause) {
        if (first == null) {
            LogFailedException failed = new LogFailedException(
                    operation + " failed; the log is stopped and must be reopened: " + cause, cause);
            first = failed;
            listener.onFailure(failed);
        }
    }

    /** Records the failure and returns the exception for the caller to throw. */
    public LogFailedException fail(String operation, Throwable cause) {
        record(operation, cause);
        return new LogFailedException(operation + " failed; the log is stopped and must be reopened: " + cause, cause);
    }

    public boolean failed() {
        return first != null;
    }

    public void check() {
        LogFailedException failure = first;
        if (failure != null) {
            throw new LogFailedException("the log has stopped after a failure", failure);
        }
    }
}

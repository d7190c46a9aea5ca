package io.ternmq.log;

import org.jspecify.annotations.Nullable;

/** Latches the first write or fsync failure, so that all later writes are rejected. Thread-safe. */
final class Failure {
    private final LogListener listener;
    private volatile @Nullable LogFailedException first;

    Failure(LogListener listener) {
        this.listener = listener;
    }

    /** Records the failure unless one is already recorded. */
    synchronized void note(String what, Throwable cause) {
        if (first == null) {
            LogFailedException failed =
                    new LogFailedException(what + " failed; the log is stopped and must be reopened: " + cause, cause);
            first = failed;
            listener.failed(failed);
        }
    }

    /** Records the failure and returns the exception for the caller to throw. */
    LogFailedException fail(String what, Throwable cause) {
        note(what, cause);
        return new LogFailedException(what + " failed; the log is stopped and must be reopened: " + cause, cause);
    }

    boolean failed() {
        return first != null;
    }

    void check() {
        LogFailedException known = first;
        if (known != null) {
            throw new LogFailedException("the log has stopped after a failure", known);
        }
    }
}

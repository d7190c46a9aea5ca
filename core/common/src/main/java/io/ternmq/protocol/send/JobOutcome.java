package io.ternmq.protocol.send;

/** What a {@link JobRequest} has done. The log and the databases store the ordinal, so add constants only at the end. */
public enum JobOutcome {
    ADDED,
    REPLACED,
    SKIPPED,
    CANCELLED,
    NOT_PENDING;

    /** Returns whether the request's message becomes the pending job. */
    public boolean storesMessage() {
        return this == ADDED || this == REPLACED;
    }

    /** Returns whether the job that was pending must not be delivered. */
    public boolean removesPending() {
        return this == REPLACED || this == CANCELLED;
    }

    @SuppressWarnings("EnumOrdinal") // the order is fixed
    public int code() {
        return ordinal();
    }

    @SuppressWarnings("EnumOrdinal") // the order is fixed
    public static JobOutcome ofCode(int code) {
        return values()[code];
    }
}

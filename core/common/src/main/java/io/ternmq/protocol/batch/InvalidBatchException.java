package io.ternmq.protocol.batch;

import java.util.List;

/** A record batch that can never be stored. This is a client's mistake, so it has no stack trace. */
public final class InvalidBatchException extends RuntimeException {
    /** The most records that a rejection names. */
    public static final int FAULTS_MAX = 2_048;

    private static final long serialVersionUID = 1L;

    public enum Reason {
        MALFORMED,
        CHECKSUM,
        TIMESTAMP,
        TOO_LARGE,
        UNSUPPORTED_FORMAT,
        UNSUPPORTED_COMPRESSION
    }

    /** @param index the record's number in the batch, from 0 */
    public record RecordFault(int index, String problem) {}

    private final Reason reason;
    private final transient List<RecordFault> faults;

    InvalidBatchException(Reason reason, String name, Object value, String expectation) {
        super(name + ": " + value + " (expected: " + expectation + ")", null, false, false);
        this.reason = reason;
        this.faults = List.of();
    }

    InvalidBatchException(Reason reason, List<RecordFault> faults) {
        super("record " + faults.get(0).index() + ": " + faults.get(0).problem(), null, false, false);
        this.reason = reason;
        this.faults = List.copyOf(faults);
    }

    static InvalidBatchException malformed(String name, Object value, String expectation) {
        return new InvalidBatchException(Reason.MALFORMED, name, value, expectation);
    }

    public Reason reason() {
        return reason;
    }

    /** Returns the first records at fault; none if the problem is in the batch as a whole. */
    public List<RecordFault> faults() {
        return faults;
    }
}

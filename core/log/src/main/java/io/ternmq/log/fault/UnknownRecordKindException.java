package io.ternmq.log.fault;

/** Thrown for a control record of an unknown kind, which means that a newer version wrote the log. */
public final class UnknownRecordKindException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UnknownRecordKindException(int kind) {
        super("kind of control record: " + kind + " (expected: a known kind; the log was written by a newer TernMQ)");
    }
}

package io.ternmq.coordinator.transaction;

/** Rejects a request before it has changed anything. An expected result, so it has no stack trace. */
final class TransactionRejection extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final TransactionError error;

    TransactionRejection(TransactionError error, String detail) {
        super(detail, null, false, false);
        this.error = error;
    }

    static TransactionRejection unknownId(TransactionError error, String id) {
        return new TransactionRejection(
                error,
                "transactional id: '" + id
                        + "' (expected: one that a producer has initialized, and that no expiry or restore has removed)");
    }

    TransactionError error() {
        return error;
    }
}

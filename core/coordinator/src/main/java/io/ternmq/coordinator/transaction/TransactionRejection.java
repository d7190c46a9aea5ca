package io.ternmq.coordinator.transaction;

import io.ternmq.admin.problem.LimitKind;
import org.jspecify.annotations.Nullable;

/** Rejects a request before it has changed anything. An expected result, so it has no stack trace. */
final class TransactionRejection extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final TransactionError error;
    private final @Nullable LimitKind limit;

    TransactionRejection(TransactionError error, String detail) {
        this(error, detail, null);
    }

    /** @param limit the limit that the request exceeds, if that is the reason */
    TransactionRejection(TransactionError error, String detail, @Nullable LimitKind limit) {
        super(detail, null, false, false);
        this.error = error;
        this.limit = limit;
    }

    static TransactionRejection unknownId(TransactionError error, String id) {
        return new TransactionRejection(
                error,
                "transactional id: '" + id
                        + "' (expected: one that a producer has initialized, and that no expiry or restore has removed)");
    }

    @Nullable
    LimitKind limit() {
        return limit;
    }

    TransactionError error() {
        return error;
    }
}

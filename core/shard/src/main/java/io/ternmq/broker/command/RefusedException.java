package io.ternmq.broker.command;

import io.ternmq.broker.memory.MemoryAccount;
import io.ternmq.broker.memory.MemoryUse;

/** Signals a rejected request. This is an expected result rather than a bug, so it has no stack trace. */
public final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final Refusal refusal;

    /** @param detail sent to the client, in the form {@code name: value (expected: ...)} */
    public RefusedException(Refusal refusal, String detail) {
        super(detail, null, false, false);
        this.refusal = refusal;
    }

    /** Returns the back-pressure rejection for a full internal queue. */
    public static RefusedException busy() {
        return new RefusedException(Refusal.BUSY, "the server is busy, try again later");
    }

    /** Logs and returns the rejection of a request that exceeds the memory budget. */
    public static RefusedException overBudget(MemoryAccount memory, MemoryUse use) {
        return new RefusedException(Refusal.BUSY, memory.reportRejection(use));
    }

    public Refusal refusal() {
        return refusal;
    }

    public String detail() {
        return String.valueOf(getMessage());
    }
}

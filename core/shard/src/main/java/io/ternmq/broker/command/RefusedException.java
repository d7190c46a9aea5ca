package io.ternmq.broker.command;

import io.ternmq.broker.memory.MemoryAccount;
import io.ternmq.broker.memory.MemoryUse;

/**
 * A request was refused. It is an answer, not a fault: thrown or handed on by whoever finds the reason, and without a stack trace.
 */
public final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final Refusal refusal;

    /** @param detail names the thing, its value and what was expected; clients are told it */
    public RefusedException(Refusal refusal, String detail) {
        super(detail, null, false, false);
        this.refusal = refusal;
    }

    /** @return what is answered when a queue inside the server is full */
    public static RefusedException busy() {
        return new RefusedException(Refusal.BUSY, "the server has too much to do, try again later");
    }

    /** @return the rejection of a request that does not fit into the memory budget; it is also logged */
    public static RefusedException overBudget(MemoryAccount memory, MemoryUse use) {
        return new RefusedException(Refusal.BUSY, memory.reportRejection(use));
    }

    /** @return why */
    public Refusal refusal() {
        return refusal;
    }

    /** @return the thing, its value and what was expected, for people */
    public String detail() {
        return String.valueOf(getMessage());
    }
}

package io.ternmq.runtime.send;

import io.ternmq.SendReceipt;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.engine.HalfMessageHandle;
import io.ternmq.runtime.message.Awaiting;
import org.jspecify.annotations.Nullable;

/**
 * An open transaction on a half message. Once commit or rollback has been attempted, the opposite call is not allowed.
 * Even a failed commit means that the local transaction has succeeded.
 */
public final class EngineTransaction implements Transaction {

    private final HalfMessageHandle half;
    private final OpenTransactions.Work work;
    private @Nullable Decision attempted;
    private boolean decided;

    EngineTransaction(HalfMessageHandle half, OpenTransactions.Work work) {
        this.half = half;
        this.work = work;
    }

    @Override
    public SendReceipt receipt() {
        return half.receipt();
    }

    @Override
    public void commit() {
        decide(Decision.COMMIT);
    }

    @Override
    public void rollback() {
        decide(Decision.ROLLBACK);
    }

    @Override
    public void leaveToChecker() {
        work.end();
    }

    @Override
    public void close() {
        try {
            if (!decided && attempted != Decision.COMMIT) {
                rollback();
            }
        } finally {
            work.end();
        }
    }

    private void decide(Decision decision) {
        if (decided) {
            throw new IllegalStateException("the transaction has already been committed or rolled back");
        }
        if (attempted != null && attempted != decision) {
            throw new IllegalStateException("decision: " + decision + " (expected: " + attempted
                    + ", which was already attempted, or leave it to the checker)");
        }
        attempted = decision;
        try {
            Awaiting.get(half.end(decision));
            decided = true;
        } finally {
            // The local transaction has ended even if the broker was not told, so checks must now reach the checker.
            work.end();
        }
    }
}

package io.ternmq.runtime.send;

import io.ternmq.SendReceipt;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.engine.HalfMessage;
import io.ternmq.runtime.message.Awaiting;
import org.jspecify.annotations.Nullable;

/**
 * An open transaction on a half message. Once a decision has been attempted it cannot be reversed, because an
 * attempted commit means that the local transaction has succeeded.
 */
public final class EngineTransaction implements Transaction {

    private final HalfMessage half;
    private final OpenTransactions.Work work;
    private @Nullable Decision tried;
    private boolean decided;

    EngineTransaction(HalfMessage half, OpenTransactions.Work work) {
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
            if (!decided && tried != Decision.COMMIT) {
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
        if (tried != null && tried != decision) {
            throw new IllegalStateException("decision: " + decision + " (expected: " + tried
                    + ", which was already attempted, or leave it to the checker)");
        }
        tried = decision;
        Awaiting.get(half.decide(decision));
        decided = true;
        work.end();
    }
}

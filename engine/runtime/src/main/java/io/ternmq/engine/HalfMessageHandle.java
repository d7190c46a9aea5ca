package io.ternmq.engine;

import io.ternmq.SendReceipt;
import io.ternmq.TransactionChecker.Decision;
import java.util.concurrent.CompletableFuture;

/** A half message: stored, but invisible to consumers until its transaction commits. */
public interface HalfMessageHandle {

    SendReceipt receipt();

    /**
     * Commits or rolls back the message.
     *
     * @param decision not {@link Decision#UNKNOWN}
     */
    CompletableFuture<Void> end(Decision decision);
}

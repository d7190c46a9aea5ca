package io.ternmq.client.send;

import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.protocol.remoting.RemotingFrame;
import java.util.concurrent.CompletableFuture;

/** Sends a message that the caller has already encoded, and reports where it was stored. */
final class DraftSend extends Send {

    private final CompletableFuture<Stored> result = new CompletableFuture<>();

    DraftSend(SendTerms terms, Draft draft) {
        super(terms, draft);
    }

    CompletableFuture<Stored> result() {
        return result;
    }

    @Override
    void stored(SendReceipt receipt, RemotingFrame answer) {
        String offsetId = answer.get("msgId");
        result.complete(new Stored(receipt, offsetId == null ? "" : offsetId));
    }

    @Override
    void lost(TernMQException failure) {
        result.completeExceptionally(failure);
    }
}

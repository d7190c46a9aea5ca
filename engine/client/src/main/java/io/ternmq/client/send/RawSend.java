package io.ternmq.client.send;

import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.protocol.remoting.RemotingFrame;
import java.util.concurrent.CompletableFuture;

/** Sends a message that the caller has already encoded, and reports where it was stored. */
final class RawSend extends PendingSend {

    private final CompletableFuture<RawSendResult> result = new CompletableFuture<>();

    RawSend(SendContext context, WireMessage encoded) {
        super(context, encoded);
    }

    CompletableFuture<RawSendResult> result() {
        return result;
    }

    @Override
    void onStored(SendReceipt receipt, RemotingFrame response) {
        String offsetId = response.get("msgId");
        result.complete(new RawSendResult(receipt, offsetId == null ? "" : offsetId));
    }

    @Override
    void onFailure(TernMQException failure) {
        result.completeExceptionally(failure);
    }
}

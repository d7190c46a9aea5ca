package io.ternmq.client.send;

import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.engine.RawSendResult;
import io.ternmq.protocol.remoting.RemotingFrame;
import java.util.concurrent.CompletableFuture;

/** Sends a message in a request of its own, and reports where it was stored. */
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
        Partition stored = receipt.partition();
        int number = context().routes().numbers(stored.broker()).of(stored.topic(), stored.id());
        result.complete(new RawSendResult(receipt, offsetId == null ? "" : offsetId, number));
    }

    @Override
    void onFailure(TernMQException failure) {
        result.completeExceptionally(failure);
    }
}

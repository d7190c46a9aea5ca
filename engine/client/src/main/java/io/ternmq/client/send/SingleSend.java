package io.ternmq.client.send;

import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.protocol.remoting.RemotingFrame;
import java.util.concurrent.CompletableFuture;

/** Sends a message that cannot share a request, such as a delayed one. */
final class SingleSend extends PendingSend {

    private final CompletableFuture<SendReceipt> result;

    SingleSend(SendContext context, WireMessage encoded, CompletableFuture<SendReceipt> result) {
        super(context, encoded);
        this.result = result;
    }

    @Override
    void onStored(SendReceipt receipt, RemotingFrame response) {
        result.complete(receipt);
    }

    @Override
    void onFailure(TernMQException failure) {
        result.completeExceptionally(failure);
    }
}

package io.ternmq.client.send;

import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.client.wire.Bundle;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.StoredPlace;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends one normal or delayed message. */
final class PlainSend extends Send {

    private final boolean mayBeBatched;
    private final CompletableFuture<SendReceipt> result = new CompletableFuture<>();

    /** @param mayBeBatched whether it may be merged with other sends to the same partition */
    PlainSend(SendTerms terms, Draft draft, boolean mayBeBatched) {
        super(terms, draft);
        this.mayBeBatched = mayBeBatched;
    }

    CompletableFuture<SendReceipt> result() {
        return result;
    }

    void stored(StoredPlace place) {
        result.complete(receipt(place.queueId(), place.offset(), null));
    }

    @Override
    void stored(SendReceipt receipt, RemotingFrame answer) {
        result.complete(receipt);
    }

    @Override
    void lost(TernMQException failure) {
        result.completeExceptionally(failure);
    }

    @Override
    protected @Nullable Object bundleKey() {
        return mayBeBatched ? partition() : null;
    }

    @Override
    protected Bundle bundle() {
        return new SendBundle(this);
    }

    private Partition partition() {
        return draft().partition();
    }
}

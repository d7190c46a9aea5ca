package io.ternmq.client.send;

import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.client.wire.RequestBatcher;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.StoredOffset;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends one normal or delayed message. */
final class SingleSend extends PendingSend {

    private final boolean mayBeBatched;
    private final CompletableFuture<SendReceipt> result = new CompletableFuture<>();

    /** @param mayBeBatched whether it may be merged with other sends to the same partition */
    SingleSend(SendContext context, WireMessage encoded, boolean mayBeBatched) {
        super(context, encoded);
        this.mayBeBatched = mayBeBatched;
    }

    CompletableFuture<SendReceipt> result() {
        return result;
    }

    void stored(StoredOffset place) {
        result.complete(receipt(place.queueId(), place.offset(), null));
    }

    @Override
    void onStored(SendReceipt receipt, RemotingFrame response) {
        result.complete(receipt);
    }

    @Override
    void onFailure(TernMQException failure) {
        result.completeExceptionally(failure);
    }

    @Override
    protected @Nullable Object batchKey() {
        return mayBeBatched ? partition() : null;
    }

    @Override
    protected RequestBatcher newBatch() {
        return new SendBatcher(this);
    }

    private Partition partition() {
        return encoded().partition();
    }
}

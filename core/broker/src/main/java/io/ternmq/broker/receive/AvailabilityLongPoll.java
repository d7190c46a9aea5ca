package io.ternmq.broker.receive;

import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.protocol.receive.ReceiveOutcome;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.lease.AwaitLeasable;
import io.ternmq.shard.lease.Leases;
import org.jspecify.annotations.Nullable;

/** A long poll that completes when messages are available, without receiving them. */
final class AvailabilityLongPoll extends AwaitLeasable implements Completion {
    private final Client client;
    private final Callback<ReceiveOutcome.Kind> callback;
    private @Nullable RejectedException rejection;

    AvailabilityLongPoll(Leases leases, Request request, Client client, Callback<ReceiveOutcome.Kind> callback) {
        super(leases, request);
        this.client = client;
        this.callback = callback;
    }

    @Override
    public boolean isAbandoned() {
        return !client.isOpen();
    }

    @Override
    protected void onCommitted() {
        client.replies().add(this);
    }

    @Override
    protected void onRejected(ErrorCode reason, String detail) {
        rejection = new RejectedException(reason, detail);
        client.replies().add(this);
    }

    @Override
    public void failed() {
        callback.onUnknown("the response could not be built");
    }

    @Override
    public void finish() {
        client.endWaiting();
        if (rejection == null) {
            callback.onSuccess(result());
        } else {
            callback.onRejected(rejection);
        }
    }
}

package io.ternmq.broker.receive;

import io.ternmq.broker.request.Client;
import io.ternmq.protocol.receive.ReceiveOutcome;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.lease.AwaitLeasable;
import io.ternmq.shard.lease.Leases;

/** A long poll that completes when messages are available, without receiving them. */
final class AvailabilityLongPoll extends AwaitLeasable {
    private final LongPollReply<ReceiveOutcome.Kind> reply;

    AvailabilityLongPoll(Leases leases, Request request, Client client, Callback<ReceiveOutcome.Kind> callback) {
        super(leases, request);
        this.reply = new LongPollReply<>(client, callback);
    }

    @Override
    public boolean isAbandoned() {
        return reply.isAbandoned();
    }

    @Override
    protected void onCommitted() {
        reply.succeed(result());
    }

    @Override
    protected void onRejected(ErrorCode reason, String detail) {
        reply.reject(reason, detail);
    }
}

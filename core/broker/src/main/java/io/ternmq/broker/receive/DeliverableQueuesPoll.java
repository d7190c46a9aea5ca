package io.ternmq.broker.receive;

import io.ternmq.broker.request.Client;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.lease.FindLeasableQueues;
import io.ternmq.shard.lease.Leases;
import java.util.List;

/** Passes the queues that have deliverable messages to the client's event loop. */
final class DeliverableQueuesPoll extends FindLeasableQueues {

    private final LongPollReply<List<Integer>> reply;

    DeliverableQueuesPoll(Leases leases, Request request, Client client, Callback<List<Integer>> callback) {
        super(leases, request);
        this.reply = new LongPollReply<>(client, callback);
    }

    @Override
    public boolean isAbandoned() {
        return reply.isAbandoned();
    }

    @Override
    protected void onCommitted() {
        reply.succeed(queueIds());
    }

    @Override
    protected void onRejected(ErrorCode reason, String detail) {
        reply.reject(reason, detail);
    }
}

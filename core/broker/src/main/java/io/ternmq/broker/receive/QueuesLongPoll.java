package io.ternmq.broker.receive;

import io.ternmq.broker.request.Client;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.command.AwaitMessages;
import java.util.List;

/** A long poll on several queues, parked in the shard until any of them gets a message. */
final class QueuesLongPoll extends AwaitMessages {
    private final LongPollReply<Boolean> reply;
    private final boolean readsUncommitted;

    QueuesLongPoll(
            List<Unread> queues, boolean readsUncommitted, long deadlineMs, Client client, Callback<Boolean> callback) {
        super(queues, deadlineMs);
        this.reply = new LongPollReply<>(client, callback);
        this.readsUncommitted = readsUncommitted;
    }

    @Override
    public boolean readsUncommitted() {
        return readsUncommitted;
    }

    @Override
    public boolean isAbandoned() {
        return reply.isAbandoned();
    }

    @Override
    protected void onCommitted() {
        reply.succeed(true);
    }

    @Override
    protected void onRejected(ErrorCode reason, String detail) {
        reply.reject(reason, detail);
    }
}

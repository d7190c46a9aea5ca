package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.send.Appended;
import io.ternmq.protocol.send.BatchLink;
import org.jspecify.annotations.Nullable;

/** An append to a topic that replaces timestamps, whose result includes the new timestamp. */
record AppendStampedMessages(
        AppendMessages append, @Nullable BatchLink link) implements ShardRequest<Appended> {
    @Override
    public boolean isIdempotent() {
        return append.isIdempotent();
    }

    @Override
    public void execute(LocalShard shard, Client client, Callback<Appended> callback) {
        append.store(shard, client, link, callback);
    }
}

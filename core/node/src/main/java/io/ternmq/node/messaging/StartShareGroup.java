package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.attribute.ShareGroupAttributes;
import io.ternmq.protocol.request.Callback;
import java.util.Map;

/**
 * Sets the start position of a share group that is new to a topic in one shard. The result is the group's lease
 * duration in milliseconds.
 */
record StartShareGroup(String group, String topic) implements ShardRequest<Integer> {
    @Override
    public void execute(LocalShard shard, Client client, Callback<Integer> callback) {
        BrokerServices services = BrokerServices.of(shard);
        var _ = services.consume.check(client, group, topic, Receive.ANY_QUEUE);
        Map<String, String> attributes =
                services.rules.group(client::owner, group).attributes();
        int leaseMs = ShareGroupAttributes.leaseMs(attributes);
        if (ShareGroupAttributes.startsAtEnd(attributes)) {
            services.consume
                    .offsets()
                    .startAtEnd(client, group, topic, callback.after(done -> callback.onSuccess(leaseMs)));
        } else {
            callback.onSuccess(leaseMs);
        }
    }

    @Override
    public boolean isIdempotent() {
        return true;
    }
}

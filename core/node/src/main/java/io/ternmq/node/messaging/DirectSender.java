package io.ternmq.node.messaging;

import io.ternmq.node.Caller;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardBindings;
import io.ternmq.node.ShardHandle;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.ProduceRequest;
import java.util.List;

/**
 * Sends one caller's messages, one at a time, if they have neither an ordering key nor an id. Those without a key are
 * spread over the shards round-robin. If the chosen shard is led by this node, they are stored without being copied.
 * Confined to the caller's event loop.
 */
public final class DirectSender {
    private final Messaging messaging;
    private final Caller caller;
    private final Profile profile;
    private final ShardBindings bindings = new ShardBindings();
    private ShardHandle shard;

    DirectSender(Messaging messaging, Caller caller, Profile profile) {
        this.messaging = messaging;
        this.caller = caller;
        this.profile = profile;

        this.shard = messaging.router.metadata();
    }

    /**
     * Chooses the message's shard, and sends the message if this node leads that shard and the shard has the topic.
     * Otherwise, and for a compacted topic, returns false. The caller must then pass the message to {@link #forward}.
     *
     * @param request a message without a key; pass one with a key to {@link #forward} instead
     */
    public boolean trySend(ProduceRequest request, ProduceCallback callback) {
        shard = messaging.chooser.inTurn(request.topic());
        LocalShard local = shard.local();
        if (local == null
                || local.broker().catalog().topic(request.topic()) == null
                || messaging.chooser.isCompacted(request.topic())) {
            return false;
        }
        messaging.send(bindings.client(caller, local), local, request, callback);
        return true;
    }

    public String brokerName() {
        return shard.brokerName();
    }

    public void forward(String topic, Outgoing message, Callback<Sent> callback) {
        RoutedSend send = messaging.route(caller, Send.of(profile, topic, List.of(message)), callback);
        if (message.properties().containsKey(PropertyNames.KEYS)) {
            send.start(null);
        } else {
            send.startAt(shard);
        }
    }

    /**
     * Retries a rejected direct send, at the shard's next leader or at another shard, if such a retry may succeed.
     *
     * @param record the message as the rejected send encoded it; read only during this call
     */
    public void afterRejection(MessageRecord record, RejectedException rejection, Callback<Sent> callback) {
        boolean mayRecover =
                RoutedSend.isOfOneShard(rejection.errorCode()) && (messaging.shardCount() > 1 || shard.isReplicated());
        if (mayRecover) {
            forward(record.topic(), Outgoing.of(record), callback);
        } else {
            callback.onRejected(rejection);
        }
    }

    /**
     * Repeats a direct send whose outcome is unknown. The retry goes to the same shard, which detects a duplicate and
     * stores the message only once.
     */
    public void afterUnknown(MessageRecord record, String detail, Callback<Sent> callback) {
        if (!shard.isReplicated()) {
            callback.onUnknown(detail);
            return;
        }
        Send send = new Send(profile, record.topic(), shard.brokerName(), Send.ANY_QUEUE, List.of(Outgoing.of(record)));
        // report any failure of the retry as an unknown outcome, because the first attempt may have stored the message
        messaging.send(caller, send, Callback.of(callback::onSuccess, failure -> callback.onUnknown(detail)));
    }
}

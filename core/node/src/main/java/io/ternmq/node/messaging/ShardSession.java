package io.ternmq.node.messaging;

import io.ternmq.broker.receive.LeaseRequest;
import io.ternmq.broker.receive.ReceiveCollector;
import io.ternmq.broker.receive.ReceiveOutcome;
import io.ternmq.broker.receive.Settlement;
import io.ternmq.broker.request.Callback;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.send.ProduceCallback;
import io.ternmq.broker.send.ProduceRequest;
import io.ternmq.node.LocalShard;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.shard.lease.ChangedLease;
import io.ternmq.shard.lease.LeaseHandle;

/**
 * One caller's direct way to a shard that this node leads: no copy, no encoding and no thread hop. Use it on the
 * caller's event loop, where the callbacks run. A method either throws a {@link RejectedException} or completes its
 * callback.
 */
public final class ShardSession {
    private final ShardMessaging services;
    private final Client client;

    ShardSession(ShardMessaging services, Client client) {
        this.services = services;
        this.client = client;
    }

    boolean isOf(LocalShard shard) {
        return services.shard == shard;
    }

    /** Stores the messages in this shard. The request's buffers may be reused once this returns. */
    public void send(ProduceRequest request, ProduceCallback callback) {
        services.produce.send(client, request, callback);
    }

    /** Throws unless the caller and the group may consume the partition, or {@link Receive#ANY_PARTITION}. */
    public void check(String group, String topic, int partition) {
        Topic unused = services.consume.check(client, group, topic, partition);
    }

    public void receive(Receive receive, ReceiveCollector collector) {
        LeaseRequest request;
        try {
            request = toRequest(receive);
        } catch (RejectedException rejection) {
            collector.onRejected(rejection);
            return;
        }
        services.consume.receive(client, request, collector);
    }

    /** Waits until the receive would get a message, without leasing it. */
    public void awaitAvailable(Receive receive, Callback<ReceiveOutcome.Kind> callback) {
        services.consume.awaitAvailable(client, toRequest(receive), callback);
    }

    private LeaseRequest toRequest(Receive receive) {
        client.principal().requireReceive(receive.topic(), receive.group()); // before the group is auto-created
        boolean pullsRetries = receive.profile().mayPullRetries() && services.assignments.readsRetries(receive.group());
        return receive.toRequest(services.rules.group(receive.group()), !pullsRetries);
    }

    public void settle(LeaseHandle lease, Settlement settlement, Callback<ChangedLease> callback) {
        services.consume.settlements().settle(client, lease, settlement, callback);
    }
}

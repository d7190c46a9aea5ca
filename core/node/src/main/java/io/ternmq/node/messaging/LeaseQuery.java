package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import org.jspecify.annotations.Nullable;

/** A {@link Receive} in the form that is sent to a shard's leader. */
record LeaseQuery(
        Profile profile,
        String group,
        String topic,
        String filterType,
        String filter,
        int count,
        long leaseMs,
        boolean renewsWhileOpen,
        @Nullable PollingMember member) {

    /** Authorizes the client, then lists it as a polling member of the group, and returns the receive to execute. */
    Receive admit(LocalShard shard, Client client, long waitMs) {
        var _ = BrokerServices.of(shard).consume.check(client, group, topic, Receive.ANY_QUEUE);
        if (member != null) {
            member.seen(shard, group, topic, waitMs);
        }
        Receive receive = Receive.of(profile, group, subscription())
                .count(count)
                .leaseMs(leaseMs)
                .waitMs(waitMs);
        return renewsWhileOpen ? receive.renewWhile(client::isOpen) : receive;
    }

    private TopicSubscription subscription() {
        if (profile == Profile.MQTT) {
            return MqttRecords.subscription(topic, filter);
        }
        TopicSubscription subscription = TopicSubscription.parse(topic, filterType, filter, 0);
        String problem = subscription.problem();
        if (problem != null) {
            throw new RejectedException(ErrorCode.ILLEGAL, problem);
        }
        return subscription;
    }
}

package io.ternmq.remoting.context;

import io.ternmq.node.ShardIdentity;
import io.ternmq.node.messaging.GroupMembers;
import io.ternmq.node.messaging.ShardMessaging;
import io.ternmq.remoting.body.QueueName;
import org.agrona.concurrent.EpochClock;

/** The parts of a shard that remoting handlers use. Thread-safe. */
public record RemotingContext(ShardIdentity identity, ShardMessaging messaging) {
    public GroupMembers members() {
        return messaging.members();
    }

    public EpochClock clock() {
        return messaging.clock();
    }

    /** Returns the client-facing name of one of this broker's queues. */
    public QueueName queue(String topic, int queueId) {
        return new QueueName(topic, identity.brokerName(), queueId);
    }
}

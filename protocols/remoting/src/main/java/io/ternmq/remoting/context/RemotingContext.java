package io.ternmq.remoting.context;

import io.ternmq.node.messaging.GroupMembers;
import io.ternmq.node.messaging.ShardMessaging;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.remoting.body.QueueName;
import org.agrona.concurrent.EpochClock;

/** The parts of a shard that remoting handlers use. Thread-safe. */
public record RemotingContext(ShardMessaging messaging) {
    public String clusterName() {
        return messaging.identity().clusterName();
    }

    public String brokerName() {
        return messaging.identity().brokerName();
    }

    /** Returns the advertised HOST:PORT. */
    public String address() {
        return messaging.identity().address();
    }

    /** Returns the advertised address as written into records and message ids. */
    public HostAddress storeHost() {
        return messaging.identity().storeHost();
    }

    public GroupMembers members() {
        return messaging.members();
    }

    public EpochClock clock() {
        return messaging.clock();
    }

    /** Returns the client-facing name of one of this broker's queues. */
    public QueueName queue(String topic, int queueId) {
        return new QueueName(topic, brokerName(), queueId);
    }
}

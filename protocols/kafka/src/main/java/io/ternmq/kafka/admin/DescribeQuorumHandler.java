package io.ternmq.kafka.admin;

import io.ternmq.kafka.api.DescribeQuorumApi.Partition;
import io.ternmq.kafka.api.DescribeQuorumApi.Replica;
import io.ternmq.kafka.api.DescribeQuorumApi.Request;
import io.ternmq.kafka.api.DescribeQuorumApi.Response;
import io.ternmq.kafka.api.DescribeQuorumApi.Topic;
import io.ternmq.kafka.api.DescribeQuorumApi.WantedPartition;
import io.ternmq.kafka.api.DescribeQuorumApi.WantedTopic;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.ApiHandler;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.kafka.metadata.KafkaBrokers;
import io.ternmq.node.discovery.ListenerDirectory.Quorum;
import io.ternmq.node.discovery.ListenerDirectory.ReplicaProgress;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.EpochClock;

/** Reports the Raft group of the metadata shard as Kafka's controller quorum. */
record DescribeQuorumHandler(KafkaBrokers brokers, EpochClock clock) implements ApiHandler<Request, Response> {
    private static final String TOPIC = "__cluster_metadata";
    private static final List<WantedTopic> METADATA_PARTITION =
            List.of(new WantedTopic(TOPIC, List.of(new WantedPartition(0))));

    @Override
    public void handle(Request request, KafkaExchange<Response> exchange) {
        KafkaConnection client = exchange.connection();
        Quorum quorum = brokers.quorum();
        if (!client.principal().mayRead() && !client.principal().mayDescribeCluster()) {
            exchange.respond(new Response(KafkaError.CLUSTER_AUTHORIZATION_FAILED, List.of()));
        } else if (!request.topics().equals(METADATA_PARTITION)) {
            exchange.respond(new Response(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, List.of()));
        } else if (quorum == null) {
            exchange.respond(new Response(KafkaError.NOT_LEADER_OR_FOLLOWER, List.of()));
        } else {
            exchange.respond(new Response(
                    KafkaError.NONE, List.of(new Topic(TOPIC, List.of(describe(client, quorum))))));
        }
    }

    private Partition describe(KafkaConnection client, Quorum quorum) {
        int leader = client.isExternal() ? brokers.own(client).id() : quorum.leader();
        long nowMs = clock.time();
        List<Replica> voters = new ArrayList<>();
        List<Replica> observers = new ArrayList<>();
        for (ReplicaProgress each : quorum.replicas()) {
            var replica = new Replica(
                    each.id() == quorum.leader() ? leader : each.id(),
                    each.end(),
                    nowMs - each.silentMs(),
                    nowMs - Math.max(each.silentMs(), each.behindMs()));
            (brokers.isVoter(each.id()) ? voters : observers).add(replica);
        }
        return new Partition(0, KafkaError.NONE, leader, (int) quorum.term(), quorum.committed(), voters, observers);
    }
}

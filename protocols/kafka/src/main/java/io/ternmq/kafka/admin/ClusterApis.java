package io.ternmq.kafka.admin;

import io.ternmq.kafka.api.AlterPartitionReassignmentsApi;
import io.ternmq.kafka.api.DescribeLogDirsApi;
import io.ternmq.kafka.api.DescribeQuorumApi;
import io.ternmq.kafka.api.ListPartitionReassignmentsApi;
import io.ternmq.kafka.connection.ApiTable;
import io.ternmq.kafka.metadata.KafkaBrokers;
import io.ternmq.kafka.metadata.KafkaTopics;
import io.ternmq.node.discovery.NodeStorage;
import org.agrona.concurrent.EpochClock;

/** Connects the APIs with which tools inspect the cluster to their handlers. */
public final class ClusterApis {
    private ClusterApis() {}

    public static void addTo(
            ApiTable table, KafkaTopics topics, KafkaBrokers brokers, NodeStorage storage, EpochClock clock) {
        var reassignments = new ReassignmentHandlers(topics, brokers);
        table.add(DescribeLogDirsApi.API, new DescribeLogDirsHandler(topics, brokers, storage));
        table.add(DescribeQuorumApi.API, new DescribeQuorumHandler(brokers, clock));
        table.add(ListPartitionReassignmentsApi.API, reassignments::list);
        table.add(AlterPartitionReassignmentsApi.API, reassignments::alter);
    }
}

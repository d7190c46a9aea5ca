package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.Since;
import java.util.List;

/** Describes the Raft group that stores the metadata. */
public interface DescribeQuorumApi {
    Api<Request, Response> API = new Api<>(55, "DescribeQuorum", 0, 1, 0, Request.class, Response.class);

    record Request(List<WantedTopic> topics) {}

    record WantedTopic(String topicName, List<WantedPartition> partitions) {}

    record WantedPartition(int partitionIndex) {}

    record Response(KafkaError errorCode, List<Topic> topics) {}

    record Topic(String topicName, List<Partition> partitions) {}

    record Partition(
            int partitionIndex,
            KafkaError errorCode,
            int leaderId,
            int leaderEpoch,
            long highWatermark,
            List<Replica> currentVoters,
            List<Replica> observers) {}

    record Replica(
            int replicaId,
            long logEndOffset,
            @Since(1) long lastFetchTimestamp,
            @Since(1) long lastCaughtUpTimestamp) {}
}

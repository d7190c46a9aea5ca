package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.NullSince;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the partitions whose replicas are moving. */
public interface ListPartitionReassignmentsApi {
    Api<Request, Response> API = new Api<>(46, "ListPartitionReassignments", 0, 0, 0, Request.class, Response.class);

    record Request(int timeoutMs, @NullSince(0) @Nullable List<WantedTopic> topics) {}

    record WantedTopic(String name, List<Integer> partitionIndexes) {}

    record Response(
            int throttleTimeMs,
            KafkaError errorCode,
            @NullSince(0) @Nullable String errorMessage,
            List<Topic> topics) {}

    record Topic(String name, List<Partition> partitions) {}

    record Partition(
            int partitionIndex, List<Integer> replicas, List<Integer> addingReplicas, List<Integer> removingReplicas) {}
}

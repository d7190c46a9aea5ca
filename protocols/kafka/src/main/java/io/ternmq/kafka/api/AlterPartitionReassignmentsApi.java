package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.NullSince;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sets the replicas of partitions. Null replicas cancel a reassignment. */
public interface AlterPartitionReassignmentsApi {
    Api<Request, Response> API = new Api<>(45, "AlterPartitionReassignments", 0, 0, 0, Request.class, Response.class);

    record Request(int timeoutMs, List<Topic> topics) {}

    record Topic(String name, List<Partition> partitions) {}

    record Partition(
            int partitionIndex, @NullSince(0) @Nullable List<Integer> replicas) {}

    record Response(
            int throttleTimeMs,
            KafkaError errorCode,
            @NullSince(0) @Nullable String errorMessage,
            List<TopicResult> responses) {}

    record TopicResult(String name, List<Result> partitions) {}

    record Result(
            int partitionIndex,
            KafkaError errorCode,
            @NullSince(0) @Nullable String errorMessage) {}
}

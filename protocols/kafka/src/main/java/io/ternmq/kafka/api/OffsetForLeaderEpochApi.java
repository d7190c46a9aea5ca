package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Absent;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.Since;
import java.util.List;

/** Finds where an epoch of a partition has ended. */
public interface OffsetForLeaderEpochApi {
    Api<Request, Response> API = new Api<>(23, "OffsetForLeaderEpoch", 2, 4, 4, Request.class, Response.class);

    record Request(@Since(3) @Absent(-2) int replicaId, List<WantedTopic> topics) {}

    record WantedTopic(String topic, List<WantedPartition> partitions) {}

    record WantedPartition(int partition, int currentLeaderEpoch, int leaderEpoch) {}

    record Response(int throttleTimeMs, List<TopicEnds> topics) {}

    record TopicEnds(String topic, List<EpochEnd> partitions) {}

    record EpochEnd(KafkaError errorCode, int partition, int leaderEpoch, long endOffset) {}
}

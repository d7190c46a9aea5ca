package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Absent;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.NullSince;
import io.ternmq.kafka.codec.Records;
import io.ternmq.kafka.codec.Since;
import io.ternmq.kafka.codec.Until;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Reads partitions by offset. */
public interface FetchApi {

    Api<Request, Response> API = new Api<>(1, "Fetch", 4, 13, 12, Request.class, Response.class);

    record Request(
            int replicaId,
            int maxWaitMs,
            int minBytes,
            int maxBytes,
            byte isolationLevel,
            @Since(7) int sessionId,
            @Since(7) @Absent(-1) int sessionEpoch,
            List<WantedTopic> topics,
            @Since(7) List<ForgottenTopic> forgottenTopicsData,
            @Since(11) String rackId) {}

    record WantedTopic(@Until(12) String topic, @Since(13) UUID topicId, List<WantedPartition> partitions) {
        public WantedTopic(String topic, List<WantedPartition> partitions) {
            this(topic, new UUID(0, 0), partitions);
        }
    }

    record WantedPartition(
            int partition,
            @Since(9) @Absent(-1) int currentLeaderEpoch,
            long fetchOffset,
            @Since(12) @Absent(-1) int lastFetchedEpoch,
            @Since(5) @Absent(-1) long logStartOffset,
            int partitionMaxBytes) {}

    record ForgottenTopic(
            @Until(12) String topic, @Since(13) UUID topicId, List<Integer> partitions) {}

    record Response(
            int throttleTimeMs,
            @Since(7) KafkaError errorCode,
            @Since(7) int sessionId,
            List<TopicData> responses) {}

    record TopicData(@Until(12) String topic, @Since(13) UUID topicId, List<PartitionData> partitions) {}

    record PartitionData(
            int partitionIndex,
            KafkaError errorCode,
            long highWatermark,
            long lastStableOffset,
            @Since(5) @Absent(-1) long logStartOffset,
            @NullSince(0) @Nullable List<AbortedTransaction> abortedTransactions,
            @Since(11) @Absent(-1) int preferredReadReplica,
            @NullSince(0) @Nullable Records records) {}

    record AbortedTransaction(long producerId, long firstOffset) {}
}

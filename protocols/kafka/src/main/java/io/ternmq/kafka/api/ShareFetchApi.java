package io.ternmq.kafka.api;

import io.ternmq.kafka.api.ShareAcknowledgeApi.AcknowledgedTopic;
import io.ternmq.kafka.api.ShareAcknowledgeApi.Leader;
import io.ternmq.kafka.api.ShareAcknowledgeApi.NodeEndpoint;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.NullSince;
import io.ternmq.kafka.codec.Records;
import io.ternmq.kafka.codec.Since;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Acquires records for a member of a share group, and acknowledges earlier ones. */
public interface ShareFetchApi {
    Api<Request, Response> API = new Api<>(78, "ShareFetch", 1, 2, 0, Request.class, Response.class);

    record Request(
            @NullSince(0) @Nullable String groupId,
            @NullSince(0) @Nullable String memberId,
            int shareSessionEpoch,
            int maxWaitMs,
            int minBytes,
            int maxBytes,
            int maxRecords,
            int batchSize,
            @Since(2) byte shareAcquireMode,
            @Since(2) boolean isRenewAck,
            List<AcknowledgedTopic> topics,
            List<ForgottenTopic> forgottenTopicsData) {}

    record ForgottenTopic(UUID topicId, List<Integer> partitions) {}

    record Response(
            int throttleTimeMs,
            KafkaError errorCode,
            @NullSince(0) @Nullable String errorMessage,
            int acquisitionLockTimeoutMs,
            List<TopicData> responses,
            List<NodeEndpoint> nodeEndpoints) {}

    record TopicData(UUID topicId, List<PartitionData> partitions) {}

    record PartitionData(
            int partitionIndex,
            KafkaError errorCode,
            @NullSince(0) @Nullable String errorMessage,
            KafkaError acknowledgeErrorCode,
            @NullSince(0) @Nullable String acknowledgeErrorMessage,
            Leader currentLeader,
            Records records,
            List<AcquiredRecords> acquiredRecords) {}

    record AcquiredRecords(long firstOffset, long lastOffset, short deliveryCount) {}
}

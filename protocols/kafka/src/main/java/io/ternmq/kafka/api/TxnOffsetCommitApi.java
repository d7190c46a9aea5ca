package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Absent;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.NullSince;
import io.ternmq.kafka.codec.Since;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adds a group's offsets to a transaction. */
public interface TxnOffsetCommitApi {
    Api<Request, Response> API = new Api<>(28, "TxnOffsetCommit", 0, 5, 3, Request.class, Response.class);

    record Request(
            String transactionalId,
            String groupId,
            long producerId,
            short producerEpoch,
            @Since(3) @Absent(-1) int generationIdOrMemberEpoch,
            @Since(3) String memberId,
            @Since(3) @NullSince(3) @Nullable String groupInstanceId,
            List<TopicCommit> topics) {}

    record TopicCommit(String name, List<PartitionCommit> partitions) implements OffsetCommitApi.TopicOffsets {}

    record PartitionCommit(
            int partitionIndex,
            long committedOffset,
            @Since(2) @Absent(-1) int committedLeaderEpoch,
            @NullSince(0) @Nullable String committedMetadata)
            implements OffsetCommitApi.PartitionOffset {}

    record Response(int throttleTimeMs, List<OffsetCommitApi.TopicResult> topics) {}
}

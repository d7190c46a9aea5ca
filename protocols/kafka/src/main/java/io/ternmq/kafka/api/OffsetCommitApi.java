package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Absent;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.NullSince;
import io.ternmq.kafka.codec.Since;
import io.ternmq.kafka.codec.Until;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Stores a group's offsets. Kafka 4 has removed version 1, which older versions of Sarama always send. */
public interface OffsetCommitApi {
    Api<Request, Response> API = new Api<>(8, "OffsetCommit", 1, 9, 8, Request.class, Response.class);

    record Request(
            String groupId,
            int generationIdOrMemberEpoch,
            String memberId,
            @Since(7) @NullSince(7) @Nullable String groupInstanceId,
            @Since(2) @Until(4) @Absent(-1) long retentionTimeMs,
            List<TopicCommit> topics) {}

    /** A topic's offsets, here and in {@link TxnOffsetCommitApi}, whose fields have other versions. */
    interface TopicOffsets {
        String name();

        List<? extends PartitionOffset> partitions();
    }

    interface PartitionOffset {
        int partitionIndex();

        long committedOffset();

        int committedLeaderEpoch();

        @Nullable
        String committedMetadata();
    }

    record TopicCommit(String name, List<PartitionCommit> partitions) implements TopicOffsets {}

    record PartitionCommit(
            int partitionIndex,
            long committedOffset,
            @Since(6) @Absent(-1) int committedLeaderEpoch,
            @Until(1) @Absent(-1) long commitTimestamp,
            @NullSince(0) @Nullable String committedMetadata)
            implements PartitionOffset {}

    record Response(@Since(3) int throttleTimeMs, List<TopicResult> topics) {}

    record TopicResult(String name, List<PartitionResult> partitions) {}

    record PartitionResult(int partitionIndex, KafkaError errorCode) {}
}

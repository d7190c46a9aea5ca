package io.ternmq.kafka.group;

import io.ternmq.admin.NameEscaping;
import io.ternmq.coordinator.GroupOffset;
import io.ternmq.kafka.api.OffsetCommitApi.PartitionResult;
import io.ternmq.kafka.api.OffsetCommitApi.TopicOffsets;
import io.ternmq.kafka.api.OffsetCommitApi.TopicResult;
import io.ternmq.kafka.codec.KafkaError;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** Translates the offsets of a commit, with or without a transaction. */
public final class OffsetCommits {
    private OffsetCommits() {}

    public static List<GroupOffset> offsets(List<? extends TopicOffsets> topics) {
        List<GroupOffset> offsets = new ArrayList<>();
        for (TopicOffsets topic : topics) {
            String name = NameEscaping.escape(topic.name());
            topic.partitions()
                    .forEach(each -> offsets.add(new GroupOffset(
                            name,
                            each.partitionIndex(),
                            each.committedOffset(),
                            each.committedLeaderEpoch(),
                            Objects.requireNonNullElse(each.committedMetadata(), ""))));
        }
        return offsets;
    }

    /** @param errors returns the outcome of each partition, in the order of {@link #offsets} */
    public static List<TopicResult> results(List<? extends TopicOffsets> topics, Supplier<KafkaError> errors) {
        return topics.stream()
                .map(topic -> new TopicResult(
                        topic.name(),
                        topic.partitions().stream()
                                .map(each -> new PartitionResult(each.partitionIndex(), errors.get()))
                                .toList()))
                .toList();
    }
}

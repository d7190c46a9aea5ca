package io.ternmq.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group.
 *
 * @param lagMessages the lag over all topics
 * @param lagSeconds the age of the oldest waiting message; 0 if there is none
 * @param givenPerSecond the delivery rate over the last minute
 * @param deadLetters the number of dead letters, including redriven ones
 * @param consumeEnabled false while the group is paused
 * @param retriesMax the number of redeliveries before a message is dead-lettered
 * @param retryDelays the delay before each retry, in ISO 8601; the last one applies to all later retries
 * @param kafka null unless a Kafka client has joined the group
 */
public record GroupView(
        @Name(Name.Of.GROUP) String name,
        int members,
        long lagMessages,
        long lagSeconds,
        double givenPerSecond,
        long deadLetters,
        boolean consumeEnabled,
        boolean broadcastEnabled,
        boolean ordered,
        int retriesMax,
        List<String> retryDelays,
        Map<String, String> attributes,
        List<TopicProgress> topics,
        @Nullable KafkaGroup kafka)
        implements Audited.Result {

    /** For a group that no Kafka client has joined. */
    public GroupView(
            String name,
            int members,
            long lagMessages,
            long lagSeconds,
            double givenPerSecond,
            long deadLetters,
            boolean consumeEnabled,
            boolean broadcastEnabled,
            boolean ordered,
            int retriesMax,
            List<String> retryDelays,
            Map<String, String> attributes,
            List<TopicProgress> topics) {
        this(
                name,
                members,
                lagMessages,
                lagSeconds,
                givenPerSecond,
                deadLetters,
                consumeEnabled,
                broadcastEnabled,
                ordered,
                retriesMax,
                retryDelays,
                attributes,
                topics,
                null);
    }

    /**
     * Combines the views from two shards. Member counts are not summed, because each client connects to all shards.
     */
    public GroupView merge(GroupView other) {
        return new GroupView(
                name,
                Math.max(members, other.members),
                lagMessages + other.lagMessages,
                Math.max(lagSeconds, other.lagSeconds),
                givenPerSecond + other.givenPerSecond,
                deadLetters + other.deadLetters,
                consumeEnabled,
                broadcastEnabled,
                ordered,
                retriesMax,
                retryDelays,
                attributes,
                Merges.byKey(Merges.concat(topics, other.topics).stream(), TopicProgress::topic, TopicProgress::merge),
                kafka == null ? other.kafka : kafka);
    }

    @Override
    public Map<String, String> auditDetails() {
        String offsets = topics.stream()
                .map(each -> NameEscaping.unescape(each.topic) + " " + NumberedOffset.format(each.offsets()))
                .collect(Collectors.joining("; "));
        return new TreeMap<>(Map.of("unconsumed", Long.toString(lagMessages), "offsets", offsets));
    }

    /**
     * @param state as Kafka names it, such as {@code Stable}
     * @param protocol {@code classic} or {@code consumer}
     * @param assignor empty if there is none
     * @param members how many of the group's members are Kafka clients, without share consumers
     */
    public record KafkaGroup(String state, String protocol, String assignor, int members) {}

    /**
     * @param lagSeconds the age of the oldest waiting message; 0 if there is none
     * @param filter the subscription filter; null while no member is connected
     * @param partitions the details per partition; null in a list of groups
     */
    public record TopicProgress(
            @Name String topic,
            long lagMessages,
            long lagSeconds,
            @Nullable String filter,
            @Nullable List<PartitionProgress> partitions) {
        /** Returns the committed offsets, to which a reset can return. */
        public List<NumberedOffset> offsets() {
            List<NumberedOffset> all = new ArrayList<>();
            for (PartitionProgress each : Objects.requireNonNullElse(partitions, List.<PartitionProgress>of())) {
                if (each.offset != null && each.partitionNumber != null) {
                    all.add(new NumberedOffset(each.partitionNumber, each.offset));
                }
            }
            return all;
        }

        TopicProgress merge(TopicProgress other) {
            return new TopicProgress(
                    topic,
                    lagMessages + other.lagMessages,
                    Math.max(lagSeconds, other.lagSeconds),
                    filter == null ? other.filter : filter,
                    Merges.concatNullable(partitions, other.partitions));
        }
    }

    /**
     * @param offset the committed offset; null if there is none
     * @param endOffset the offset that the next message will get
     * @param lagSeconds the age of the oldest waiting message; 0 if there is none
     * @param reader host and port of the member that pulls the partition by offset; null if there is none
     */
    public record PartitionProgress(
            int partition,
            @Nullable Long offset,
            long endOffset,
            long lagMessages,
            long lagSeconds,
            @Nullable String reader,
            @Nullable String broker,
            @Nullable Integer partitionNumber)
            implements InPartition {

        /** For a queue with one shard. */
        public PartitionProgress(
                int partition,
                @Nullable Long offset,
                long endOffset,
                long lagMessages,
                long lagSeconds,
                @Nullable String reader,
                @Nullable String broker) {
            this(partition, offset, endOffset, lagMessages, lagSeconds, reader, broker, partition);
        }
    }
}

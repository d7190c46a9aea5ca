package io.ternmq.kafka.fetch;

import io.ternmq.kafka.api.FetchApi.ForgottenTopic;
import io.ternmq.kafka.api.FetchApi.PartitionData;
import io.ternmq.kafka.api.FetchApi.Request;
import io.ternmq.kafka.api.FetchApi.TopicData;
import io.ternmq.kafka.api.FetchApi.WantedPartition;
import io.ternmq.kafka.api.FetchApi.WantedTopic;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.Records;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/**
 * The partitions that a consumer fetches, and what it was last told about each (KIP-227). Its requests then name only
 * the partitions whose position has changed, and responses only those with news. Confined to the event loop.
 */
final class FetchSession {
    /** A partition's entry, and the objects of a waiting fetch, for which a short request has not been charged. */
    private static final int PARTITION_BYTES = 320;

    private static final int TOPIC_BYTES = 320;
    private static final long UNKNOWN = -1;

    private final int id;
    private final boolean isById;
    private final Map<TopicKey, Map<Integer, Partition>> topics = new LinkedHashMap<>();
    private int nextEpoch = 1;
    private long heapBytes;

    /** A request has either names or ids. Comparable, so that names chosen to collide cannot slow down a hash table. */
    private record TopicKey(String name, UUID id) implements Comparable<TopicKey> {
        long heapBytes() {
            return TOPIC_BYTES + 2L * name.length();
        }

        @Override
        public int compareTo(TopicKey other) {
            return name.equals(other.name) ? id.compareTo(other.id) : name.compareTo(other.name);
        }
    }

    private static final class Partition {
        WantedPartition wanted;
        long highWatermark = UNKNOWN;
        long lastStableOffset = UNKNOWN;
        long logStartOffset = UNKNOWN;

        Partition(WantedPartition wanted) {
            this.wanted = wanted;
        }

        /** Returns whether the consumer needs this result. */
        boolean note(PartitionData data) {
            boolean isError = data.errorCode() != KafkaError.NONE;
            if (!isError && data.highWatermark() == UNKNOWN) {
                return false; // this fetch has not read the partition
            }
            boolean hasMoved = highWatermark != data.highWatermark()
                    || lastStableOffset != data.lastStableOffset()
                    || logStartOffset != data.logStartOffset();
            highWatermark = data.highWatermark();
            lastStableOffset = data.lastStableOffset();
            logStartOffset = data.logStartOffset();
            Records records = data.records();
            return isError || hasMoved || (records != null && records.sizeBytes() > 0);
        }
    }

    /** @param isById whether its requests name topics by their ids */
    FetchSession(int id, boolean isById) {
        this.id = id;
        this.isById = isById;
    }

    int id() {
        return id;
    }

    long heapBytes() {
        return heapBytes;
    }

    boolean isEmpty() {
        return topics.isEmpty();
    }

    /** Returns why the request is not the next one of this session, or moves on to the epoch after it. */
    KafkaError advance(Request request, boolean isRequestById) {
        if (request.sessionEpoch() != nextEpoch) {
            return KafkaError.INVALID_FETCH_SESSION_EPOCH;
        }
        if (isRequestById != isById) {
            return KafkaError.FETCH_SESSION_TOPIC_ID_ERROR;
        }
        nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
        return KafkaError.NONE;
    }

    /** Adds or updates the partitions that the request names. */
    void put(List<WantedTopic> wanted) {
        for (WantedTopic topic : wanted) {
            var key = new TopicKey(topic.topic(), topic.topicId());
            for (WantedPartition partition : topic.partitions()) {
                Map<Integer, Partition> partitions = topics.computeIfAbsent(key, absent -> new LinkedHashMap<>());
                Partition known = partitions.get(partition.partition());
                if (known == null) {
                    heapBytes += PARTITION_BYTES + (partitions.isEmpty() ? key.heapBytes() : 0);
                    partitions.put(partition.partition(), new Partition(partition));
                } else {
                    known.wanted = partition;
                }
            }
        }
    }

    void forget(List<ForgottenTopic> forgotten) {
        for (ForgottenTopic topic : forgotten) {
            var key = new TopicKey(topic.topic(), topic.topicId());
            Map<Integer, Partition> partitions = topics.get(key);
            if (partitions != null) {
                topic.partitions()
                        .forEach(number -> heapBytes -= partitions.remove(number) == null ? 0 : PARTITION_BYTES);
                if (partitions.isEmpty()) {
                    topics.remove(key);
                    heapBytes -= key.heapBytes();
                }
            }
        }
    }

    /** Returns all partitions, as a request without a session would name them. */
    List<WantedTopic> wanted() {
        List<WantedTopic> all = new ArrayList<>(topics.size());
        topics.forEach((key, partitions) -> {
            List<WantedPartition> wanted = new ArrayList<>(partitions.size());
            for (Partition partition : partitions.values()) {
                wanted.add(partition.wanted);
            }
            all.add(new WantedTopic(key.name, key.id, wanted));
        });
        return all;
    }

    /** Remembers the results of a fetch of this session's partitions, and returns those that are news. */
    List<TopicData> note(List<TopicData> results) {
        List<TopicData> news = new ArrayList<>();
        for (TopicData topic : results) {
            Map<Integer, Partition> partitions =
                    topics.getOrDefault(new TopicKey(topic.topic(), topic.topicId()), Map.of());
            List<PartitionData> changed = new ArrayList<>();
            for (PartitionData data : topic.partitions()) {
                if (Objects.requireNonNull(partitions.get(data.partitionIndex()))
                        .note(data)) {
                    changed.add(data);
                }
            }
            if (!changed.isEmpty()) {
                news.add(new TopicData(topic.topic(), topic.topicId(), changed));
            }
        }
        return news;
    }
}

package io.ternmq.checker.client;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Commits and reads the offsets of a Kafka group without members, in one topic. Not thread-safe. */
public final class OffsetCommitter {
    private final KafkaConsumer<String, String> consumer;
    private final Map<String, TopicPartition> partitions;

    public OffsetCommitter(KafkaClient kafka, String group, String topic) {
        consumer =
                kafka.consumer(Map.of("group.id", group, "enable.auto.commit", false, "default.api.timeout.ms", 5_000));
        partitions = Loop.untilResult(topic, () -> kafka.partitions(topic));
    }

    public void commit(String partition, long offset) {
        consumer.commitSync(Map.of(partitions.get(partition), new OffsetAndMetadata(offset)));
    }

    /** Returns the offset of each partition, or -1 if it has none. */
    public Map<String, Long> fetch() {
        Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(Set.copyOf(partitions.values()));
        Map<String, Long> offsets = new HashMap<>();
        partitions.forEach((name, partition) -> offsets.put(
                name,
                committed.get(partition) == null ? -1 : committed.get(partition).offset()));
        return offsets;
    }
}

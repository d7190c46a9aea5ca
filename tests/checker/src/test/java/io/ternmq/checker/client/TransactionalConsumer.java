package io.ternmq.checker.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** A member of a Kafka group whose offsets a {@link TransactionalProducer} commits. Not thread-safe. */
public final class TransactionalConsumer {
    private final KafkaConsumer<String, String> consumer;

    /** The result of one poll. */
    public record Inputs(
            List<String> bodies, Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group) {}

    public TransactionalConsumer(KafkaClient kafka, String group, String topic) {
        consumer = kafka.consumer(Map.of(
                "group.id",
                group,
                "enable.auto.commit",
                false,
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest",
                "session.timeout.ms",
                6_000,
                "heartbeat.interval.ms",
                1_000,
                "max.poll.interval.ms",
                15_000));
        consumer.subscribe(List.of(topic));
    }

    public Inputs poll() {
        ConsumerRecords<String, String> records = consumer.poll(Duration.ofSeconds(1));
        List<String> bodies = new ArrayList<>();
        records.forEach(record -> bodies.add(record.value()));
        return new Inputs(bodies, records.nextOffsets(), consumer.groupMetadata());
    }

    /** Returns to the committed offsets. The server withholds those while a transaction may still change them. */
    public void rewind() {
        Set<TopicPartition> partitions = consumer.assignment();
        Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(partitions);
        for (TopicPartition partition : partitions) {
            OffsetAndMetadata next = committed.get(partition);
            consumer.seek(partition, next == null ? 0 : next.offset());
        }
    }
}

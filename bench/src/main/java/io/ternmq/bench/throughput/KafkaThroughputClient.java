package io.ternmq.bench.throughput;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** Kafka's producer with {@code acks=all}, its consumer, and its share consumer. */
final class KafkaThroughputClient implements ThroughputClient {
    private static final String SERVERS = "bootstrap.servers";
    private static final Duration TIMEOUT = Duration.ofSeconds(TIMEOUT_S);

    private final String address;
    private final Admin admin;
    private final KafkaProducer<byte[], byte[]> producer;

    KafkaThroughputClient(String address) {
        this.address = address;
        this.admin = Admin.create(Map.of(SERVERS, address));
        this.producer = new KafkaProducer<>(
                Map.of(SERVERS, address, "acks", "all"), new ByteArraySerializer(), new ByteArraySerializer());
    }

    @Override
    public void createTopic(String topic) throws InterruptedException, ExecutionException {
        var created = new NewTopic(topic, Optional.of(PARTITIONS), Optional.empty());
        admin.createTopics(List.of(created)).all().get();
        // Waits for the leaders. A batch that Kafka rejects meanwhile can be retried until it expires.
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of(SERVERS, address), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            var _ = consumer.endOffsets(partitions(topic));
        }
        var earliest =
                new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.GROUP, "of-" + topic), List.of(earliest)))
                .all()
                .get();
    }

    @Override
    public void send(String topic, byte[] body, Consumer<@Nullable Throwable> callback) {
        var _ = producer.send(new ProducerRecord<>(topic, body), (metadata, failure) -> callback.accept(failure));
    }

    @Override
    public void readByLease(String topic, int count) {
        try (var consumer = new KafkaShareConsumer<>(
                Map.<String, Object>of(SERVERS, address, "group.id", "of-" + topic),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            poll(topic, count, () -> consumer.poll(TIMEOUT).count());
            var _ = consumer.commitSync();
        }
    }

    /** Reads without a consumer group, so that the measurement includes no rebalance. */
    @Override
    public void readByOffset(String topic, int count) {
        // fetch.max.wait.ms is short because, with a large backlog, the last fetch would otherwise delay close().
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of(SERVERS, address, "auto.offset.reset", "earliest", "fetch.max.wait.ms", "10"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.assign(partitions(topic));
            poll(topic, count, () -> consumer.poll(TIMEOUT).count());
        }
    }

    private static List<TopicPartition> partitions(String topic) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
    }

    private static void poll(String topic, int count, IntSupplier poll) {
        for (int left = count; left > 0; ) {
            int read = poll.getAsInt();
            if (read == 0) {
                throw new IllegalStateException(topic + ": " + left + " messages are missing");
            }
            left -= read;
        }
    }

    @Override
    public void close() {
        producer.close();
        admin.close();
    }
}

package io.ternmq.bench.throughput;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.collections.IntArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** Sends and reads {@link OrderEvents} with Kafka's client. */
final class KafkaEvents {
    private static final String SERVERS = "bootstrap.servers";
    private static final int PARTITIONS = EventsRound.PARTITIONS;

    private final String address;
    private final int count;
    private final Map<String, Object> producerSettings;

    KafkaEvents(String address, EventsCase load, int count) {
        this.address = address;
        this.count = count;
        boolean isSingle = load == EventsCase.SINGLE;
        producerSettings = Map.ofEntries(
                Map.entry(SERVERS, address),
                Map.entry("compression.type", isSingle ? "zstd" : load.label()),
                Map.entry("acks", "all"),
                Map.entry("linger.ms", isSingle ? 0 : 20),
                Map.entry("batch.size", isSingle ? 0 : 65_536),
                // Each waiting batch holds a compressor's buffers, which buffer.memory does not count.
                Map.entry("buffer.memory", isSingle ? 256 * 1024L : 32 * 1024 * 1024L));
    }

    void sendAndRead(EventsRound round, OrderEvents events) throws InterruptedException, ExecutionException {
        List<TopicPartition> partitions = create(round.topic());
        List<IntArrayList> sent = send(events.records(round.topic()), round);
        try (var consumer = consumer(partitions)) {
            long stored = consumer.endOffsets(partitions).values().stream()
                    .mapToLong(end -> end)
                    .sum();
            if (stored != count) {
                throw new IllegalStateException("stored events: " + stored + " (expected: " + count + ")");
            }
            round.measure("read", () -> {
                read(consumer, event -> {});
                return count;
            });
            round.line().put("consumer_bytes", receivedBytes(consumer) / count);
        }
        if (round.isWarmUp()) {
            verify(partitions, events, sent);
        }
    }

    private List<TopicPartition> create(String topic) throws InterruptedException, ExecutionException {
        List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
        try (Admin admin = Admin.create(Map.of(SERVERS, address));
                var consumer = consumer(partitions)) {
            admin.createTopics(List.of(new NewTopic(topic, Optional.of(PARTITIONS), Optional.empty())))
                    .all()
                    .get();
            // Waits until the partitions have leaders.
            var unused = consumer.endOffsets(partitions);
        }
        return partitions;
    }

    /** Returns the numbers of the events in each partition, in the order in which they were sent. */
    private List<IntArrayList> send(List<ProducerRecord<byte[], byte[]>> events, EventsRound round)
            throws InterruptedException, ExecutionException {
        int[] partitionOf = new int[count];
        var failure = new AtomicReference<@Nullable Exception>();
        try (var producer =
                new KafkaProducer<>(producerSettings, new ByteArraySerializer(), new ByteArraySerializer())) {
            var unusedMetadata = producer.partitionsFor(round.topic());
            round.measure("send", () -> {
                for (int i = 0; i < count && failure.get() == null; i++) {
                    int number = i;
                    var unused = producer.send(events.get(i % events.size()), (stored, failed) -> {
                        partitionOf[number] = stored.partition();
                        if (failed != null) {
                            failure.set(failed);
                        }
                    });
                }
                producer.flush();
                return count;
            });
        }
        if (failure.get() != null) {
            throw new ExecutionException("a send failed", failure.get());
        }
        List<IntArrayList> sent =
                Stream.generate(IntArrayList::new).limit(PARTITIONS).toList();
        for (int i = 0; i < count; i++) {
            sent.get(partitionOf[i]).addInt(i);
        }
        return sent;
    }

    /** Reads everything again, because comparing during the measurement would make the client the bottleneck. */
    private void verify(List<TopicPartition> partitions, OrderEvents events, List<IntArrayList> sent) {
        int[] next = new int[PARTITIONS];
        try (var consumer = consumer(partitions)) {
            read(consumer, event -> {
                IntArrayList numbers = sent.get(event.partition());
                int offset = next[event.partition()]++;
                if (event.offset() != offset
                        || offset >= numbers.size()
                        || !events.matches(numbers.getInt(offset), event)) {
                    throw new IllegalStateException("not the event that was sent to offset " + offset + ": " + event);
                }
            });
        }
    }

    private KafkaConsumer<byte[], byte[]> consumer(List<TopicPartition> partitions) {
        // By default, a fetch of partitions that were read to their end would hold up the others for 500 ms.
        var consumer = new KafkaConsumer<>(
                Map.<String, Object>of(SERVERS, address, "auto.offset.reset", "earliest", "fetch.max.wait.ms", 10),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        consumer.assign(partitions);
        return consumer;
    }

    private void read(KafkaConsumer<byte[], byte[]> consumer, Consumer<ConsumerRecord<byte[], byte[]>> action) {
        for (int left = count; left > 0; ) {
            ConsumerRecords<byte[], byte[]> events = consumer.poll(Duration.ofSeconds(ThroughputClient.TIMEOUT_S));
            if (events.isEmpty()) {
                throw new IllegalStateException(left + " of " + count + " events are missing");
            }
            events.forEach(action);
            left -= events.count();
        }
    }

    private static double receivedBytes(KafkaConsumer<?, ?> consumer) {
        return consumer.metrics().values().stream()
                .filter(metric -> metric.metricName().group().equals("consumer-metrics"))
                .filter(metric -> metric.metricName().name().equals("incoming-byte-total"))
                .mapToDouble(metric -> (Double) metric.metricValue())
                .findAny()
                .orElseThrow();
    }
}

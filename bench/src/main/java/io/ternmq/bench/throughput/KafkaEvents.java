package io.ternmq.bench.throughput;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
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

/** Sends and reads {@link OrderEvents} with Kafka's client, whose settings are the defaults except as the case says. */
final class KafkaEvents {
    private static final int PARTITIONS = EventsRound.PARTITIONS;
    private static final String DUE = "due";
    private static final int GROUPS = 10;
    private static final int PACED_PER_SECOND = 10_000;

    private final Map<String, Object> connection;
    private final int count;
    private final int groups;
    private final Map<String, Object> producerSettings;

    /** @param connection the settings that every client needs to reach the server */
    KafkaEvents(Map<String, Object> connection, EventsCase load, int count) {
        this.connection = connection;
        this.count = count;
        this.groups = load == EventsCase.GROUPS ? GROUPS : 1;
        producerSettings = new HashMap<>(connection);
        if (load == EventsCase.ZSTD || load == EventsCase.LZ4) {
            producerSettings.put("compression.type", load.label());
        } else if (load == EventsCase.SINGLE) {
            // Each waiting batch holds a compressor's buffers, which buffer.memory does not count.
            producerSettings.putAll(
                    Map.of("compression.type", "zstd", "linger.ms", 0, "batch.size", 0, "buffer.memory", 256 * 1024L));
        }
    }

    /** Returns how many events {@link #sendPaced} sends in this time. */
    static int pacedCount(long durationMs) {
        return Math.toIntExact(durationMs * PACED_PER_SECOND / 1_000);
    }

    /** @param warmUpReads how often a warm-up round reads its events again, after it has verified them */
    void sendAndRead(EventsRound round, OrderEvents events, int warmUpReads)
            throws InterruptedException, ExecutionException {
        List<TopicPartition> partitions = create(round.topic());
        List<IntArrayList> sent = send(events.records(round.topic()), round);
        measureRead(partitions, round);
        if (round.isWarmUp()) {
            verify(partitions, events, sent);
            for (int i = 0; i < warmUpReads; i++) {
                measureRead(partitions, round);
            }
        }
    }

    private void measureRead(List<TopicPartition> partitions, EventsRound round)
            throws InterruptedException, ExecutionException {
        var consumers =
                Stream.generate(() -> consumer(partitions)).limit(groups).toList();
        ExecutorService threads = Executors.newFixedThreadPool(groups);
        try {
            List<Callable<Object>> reads = new ArrayList<>();
            for (var consumer : consumers) {
                requireAllStored(consumer.endOffsets(partitions).values());
                reads.add(Executors.callable(() -> read(consumer, event -> {})));
            }
            round.measure("read", () -> {
                for (Future<Object> ended : threads.invokeAll(reads)) {
                    ended.get();
                }
                return (long) count * groups;
            });
            round.line().put("events", count).put("consumer_bytes", receivedBytes(consumers.get(0)) / count);
        } finally {
            threads.shutdownNow();
            consumers.forEach(KafkaConsumer::close);
        }
    }

    private void requireAllStored(Collection<Long> endOffsets) {
        long stored = endOffsets.stream().mapToLong(end -> end).sum();
        if (stored != count) {
            throw new IllegalStateException("stored events: " + stored + " (expected: " + count + ")");
        }
    }

    /** Sends at a fixed rate to a waiting consumer. Latency counts from when each send was due. */
    void sendPaced(EventsRound round, OrderEvents events) throws InterruptedException, ExecutionException {
        List<TopicPartition> partitions = create(round.topic());
        List<ProducerRecord<byte[], byte[]>> records = events.records(round.topic());
        var latenciesUs = new Histogram(3);
        try (var producer = producer();
                var consumer = consumer(partitions)) {
            var unusedMetadata = producer.partitionsFor(round.topic());
            partitions.forEach(consumer::position);
            long startNs = System.nanoTime();
            var reading = new FutureTask<>(
                    () -> read(consumer, event -> {
                        long dueNs = ByteBuffer.wrap(
                                        event.headers().lastHeader(DUE).value())
                                .getLong();
                        latenciesUs.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - dueNs));
                    }),
                    true);
            new Thread(reading, "consumer").start();
            for (int i = 0; i < count; i++) {
                long dueNs = startNs + TimeUnit.SECONDS.toNanos(i) / PACED_PER_SECOND;
                while (dueNs - System.nanoTime() > 0) {
                    LockSupport.parkNanos(dueNs - System.nanoTime());
                }
                ProducerRecord<byte[], byte[]> event = records.get(i % records.size());
                var stamped = new ProducerRecord<>(
                        event.topic(),
                        null,
                        event.key(),
                        event.value(),
                        List.of(event.headers().toArray()));
                stamped.headers()
                        .add(DUE, ByteBuffer.allocate(Long.BYTES).putLong(dueNs).array());
                var _ = producer.send(stamped);
            }
            reading.get();
        }
        round.line()
                .put("events", count)
                .put("delivery_p50_us", latenciesUs.getValueAtPercentile(50))
                .put("delivery_p99_us", latenciesUs.getValueAtPercentile(99));
    }

    private KafkaProducer<byte[], byte[]> producer() {
        return new KafkaProducer<>(producerSettings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private List<TopicPartition> create(String topic) throws InterruptedException, ExecutionException {
        List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
        try (Admin admin = Admin.create(connection);
                var consumer = consumer(partitions)) {
            admin.createTopics(List.of(new NewTopic(topic, Optional.of(PARTITIONS), Optional.empty())))
                    .all()
                    .get();
            // Waits until the partitions have leaders.
            var _ = consumer.endOffsets(partitions);
        }
        return partitions;
    }

    /** Returns the numbers of the events in each partition, in the order in which they were sent. */
    private List<IntArrayList> send(List<ProducerRecord<byte[], byte[]>> events, EventsRound round)
            throws InterruptedException, ExecutionException {
        int[] partitionOf = new int[count];
        var failure = new AtomicReference<@Nullable Exception>();
        try (var producer = producer()) {
            var unusedMetadata = producer.partitionsFor(round.topic());
            round.measure("send", () -> {
                for (int i = 0; i < count && failure.get() == null; i++) {
                    int number = i;
                    var _ = producer.send(events.get(i % events.size()), (stored, failed) -> {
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
        var consumer = new KafkaConsumer<>(connection, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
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

package io.ternmq.bench.throughput;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.ProcessGroup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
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

/**
 * Measures the time from a send to its delivery, with Kafka's client, records of 1 KB, one partition and no linger.
 * Each time counts from when the record was due, so that a stalled sender does not hide its backlog. Not thread-safe.
 */
public final class LatencyClient implements AutoCloseable {
    /** The records a second of a measurement. */
    public static final int RATE = 1_000;

    /** At {@link #RATE}, a JIT compiler would need minutes to reach the state of a long-running server. */
    public static final int WARM_UP_RATE = 5_000;

    private static final int RECORD_BYTES = 1_024;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String SERVERS = "bootstrap.servers";

    private final String topic = "latency-" + UUID.randomUUID();
    private final Random random = new Random(1);
    private final KafkaProducer<byte[], byte[]> producer;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final long firstAcknowledgementMs;

    /** Creates a topic with the server's default number of replicas, and passes one record through it. */
    public LatencyClient(String address) throws InterruptedException, ExecutionException {
        try (Admin admin = Admin.create(Map.of(SERVERS, address))) {
            admin.createTopics(List.of(new NewTopic(topic, Optional.of(1), Optional.empty())))
                    .all()
                    .get();
        }
        producer = new KafkaProducer<>(
                Map.of(SERVERS, address, "linger.ms", 0), new ByteArraySerializer(), new ByteArraySerializer());
        consumer = new KafkaConsumer<>(
                Map.of(SERVERS, address, "auto.offset.reset", "earliest"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        try {
            producer.send(new ProducerRecord<>(topic, new byte[0])).get();
            firstAcknowledgementMs = System.currentTimeMillis();
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            var _ = poll(1);
        } catch (InterruptedException | ExecutionException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Returns when the first record was acknowledged, in epoch milliseconds. */
    public long firstAcknowledgementMs() {
        return firstAcknowledgementMs;
    }

    /** Sends at the rate for so long, and returns the latency and the servers' CPU time once all has arrived. */
    public JsonLine measure(int perSecond, long durationMs, ProcessGroup servers)
            throws IOException, InterruptedException, ExecutionException {
        long count = Math.max(1, perSecond * durationMs / 1_000);
        var latenciesUs = new Histogram(3);
        double compilerSeconds = -servers.compilerCpuSeconds();
        double cpuSeconds = -servers.cpuSeconds();
        var sending = new FutureTask<>(() -> send(perSecond, count), true);
        new Thread(sending, "sender").start();
        while (latenciesUs.getTotalCount() < count) {
            ConsumerRecords<byte[], byte[]> records = poll(count - latenciesUs.getTotalCount());
            long nowNs = System.nanoTime();
            for (ConsumerRecord<byte[], byte[]> record : records) {
                long dueNs = ByteBuffer.wrap(record.value()).getLong();
                latenciesUs.recordValue(TimeUnit.NANOSECONDS.toMicros(nowNs - dueNs));
            }
        }
        sending.get();
        cpuSeconds += servers.cpuSeconds();
        compilerSeconds += servers.compilerCpuSeconds();
        return new JsonLine()
                .put("records", count)
                .put("p50_ms", latenciesUs.getValueAtPercentile(50) / 1e3)
                .put("p99_ms", latenciesUs.getValueAtPercentile(99) / 1e3)
                .put("p999_ms", latenciesUs.getValueAtPercentile(99.9) / 1e3)
                .put("server_us", 1e6 * cpuSeconds / count)
                .put("jit_us", 1e6 * Math.max(0, compilerSeconds) / count);
    }

    private void send(int perSecond, long count) {
        long startNs = System.nanoTime();
        for (long i = 0; i < count; i++) {
            long dueNs = startNs + TimeUnit.SECONDS.toNanos(i) / perSecond;
            byte[] body = new byte[RECORD_BYTES];
            random.nextBytes(body);
            ByteBuffer.wrap(body).putLong(dueNs);
            while (dueNs - System.nanoTime() > 0) {
                LockSupport.parkNanos(dueNs - System.nanoTime());
            }
            var _ = producer.send(new ProducerRecord<>(topic, body)); // a failed send shows as a missing record
        }
    }

    private ConsumerRecords<byte[], byte[]> poll(long missingCount) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(TIMEOUT);
        if (records.isEmpty()) {
            throw new IllegalStateException(topic + ": " + missingCount + " records are missing");
        }
        return records;
    }

    @Override
    public void close() {
        try (consumer) {
            producer.close(Duration.ZERO);
        }
    }
}

package io.ternmq.bench.load;

import io.ternmq.bench.isolation.KafkaCapacity;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * Sends numbered messages at even intervals with Kafka's client, from a thread of its own. The topic is new and has one
 * partition, so a message's number is its offset. Thread-safe.
 */
public final class SteadyProducer implements AutoCloseable {
    private static final TopicPartition PARTITION = new TopicPartition("steady", 0);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    private final Payload payload;
    private final KafkaProducer<byte[], byte[]> producer;
    private final Acknowledgements acknowledgements = new Acknowledgements();
    private volatile int perSecond;
    private volatile boolean isClosed;
    private volatile @Nullable Exception failure;

    private SteadyProducer(String address, int bodyBytes) {
        payload = new Payload(ThreadLocalRandom.current().nextLong(), bodyBytes);
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", address, "linger.ms", 0),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    /** Creates the topic, and returns a producer that is paused. */
    public static SteadyProducer open(String address, int bodyBytes) throws IOException, InterruptedException {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            KafkaCapacity.createTopic(admin, PARTITION.topic(), 1);
        }
        var opened = new SteadyProducer(address, bodyBytes);
        new Thread(opened::send, "steady-producer").start();
        return opened;
    }

    /** @param newPerSecond 0 to pause */
    public void sendAt(int newPerSecond) {
        perSecond = newPerSecond;
    }

    private void send() {
        long sequence = 0;
        try {
            for (long dueNs = System.nanoTime(); !isClosed; LockSupport.parkNanos(dueNs - System.nanoTime())) {
                int rate = perSecond;
                if (rate == 0) {
                    dueNs += PAUSE_NS;
                } else {
                    send(payload.body(sequence++, dueNs));
                    dueNs += TimeUnit.SECONDS.toNanos(1) / rate;
                }
            }
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    private void send(byte[] body) {
        var _ = producer.send(new ProducerRecord<>(PARTITION.topic(), body), (stored, error) -> {
            if (error != null) {
                failure = error;
            } else if (stored.offset() != acknowledgements.count()) {
                failure =
                        new IOException("offset: " + stored.offset() + " (expected: " + acknowledgements.count() + ")");
            } else {
                acknowledgements.add(System.nanoTime());
            }
        });
    }

    /** @throws IOException if a send has failed */
    public void check() throws IOException {
        if (failure != null) {
            throw new IOException("a send has failed", failure);
        }
    }

    public Acknowledgements acknowledgements() {
        return acknowledgements;
    }

    /** Returns the number of the last of its messages within a file's content, or -1. */
    public long lastSequenceIn(byte[] content) {
        return payload.lastSequenceIn(content);
    }

    /** Reads its messages from a server, and returns their count. Fails if one before the last is missing. */
    public long countAt(String address) throws IOException {
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", address), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(PARTITION));
            consumer.seek(PARTITION, 0);
            long end = consumer.endOffsets(List.of(PARTITION)).getOrDefault(PARTITION, 0L);
            long count = 0;
            while (count < end) {
                long before = count;
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(READ_TIMEOUT)) {
                    if (!payload.isOfThisRun(record.value()) || Payload.sequence(record.value()) != count++) {
                        throw new IOException(address + " has another message at offset " + record.offset());
                    }
                }
                if (count == before) {
                    throw new IOException(address + " delivers " + count + " messages (expected: " + end + ")");
                }
            }
            return count;
        }
    }

    /** Abandons the sends that have no response. */
    @Override
    public void close() {
        isClosed = true;
        producer.close(Duration.ZERO);
    }
}

package io.ternmq.bench.isolation;

import io.ternmq.bench.measure.PacedClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** A producer that sends each record at once, and a consumer in a group, both otherwise with Kafka's defaults. */
public final class PacedKafkaClient implements PacedClient {
    private static final String TOPIC = "paced";
    private static final byte[] PAYLOAD = new byte[PAYLOAD_BYTES];

    private final KafkaProducer<byte[], byte[]> producer;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Thread reader = new Thread(this::read, "consumer");
    private final AtomicLong acknowledgedCount = new AtomicLong();
    private final AtomicLong receivedCount = new AtomicLong();
    private volatile @Nullable Exception failure;

    public PacedKafkaClient(String address) throws IOException, InterruptedException {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            KafkaCapacity.createTopic(admin, TOPIC, 1);
        }
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", address, "linger.ms", 0),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", address, "group.id", TOPIC, "auto.offset.reset", "earliest"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        reader.start();
    }

    private void read() {
        try (consumer) {
            consumer.subscribe(List.of(TOPIC));
            while (true) {
                receivedCount.addAndGet(consumer.poll(Duration.ofSeconds(1)).count());
            }
        } catch (WakeupException closed) {
            // The run has ended.
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    @Override
    public void send() {
        var _ = producer.send(new ProducerRecord<>(TOPIC, PAYLOAD), (stored, error) -> {
            if (error == null) {
                acknowledgedCount.incrementAndGet();
            } else {
                failure = error;
            }
        });
    }

    @Override
    public long completedCount() throws IOException {
        if (failure != null) {
            throw new IOException(failure);
        }
        return Math.min(acknowledgedCount.get(), receivedCount.get());
    }

    @Override
    public void close() throws IOException {
        producer.close(Duration.ZERO);
        consumer.wakeup();
        try {
            reader.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

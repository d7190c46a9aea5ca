package io.ternmq.bench.throughput;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** The numbered records of a topic with one partition, and which of them must still exist. Thread-safe. */
final class AgeingStream {
    private static final int NOISE_BYTES = 8 << 20;
    private static final byte[] NOISE = new byte[2 * NOISE_BYTES];
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(1);

    static {
        new Random(1).nextBytes(NOISE);
    }

    final String topic;
    private final IntFunction<byte[]> payloads;
    private final int keyCount;
    private final BitSet acknowledged = new BitSet();
    private int sentCount;

    /** @param keyCount a record overwrites the one so many before it; 0 if it has no key */
    AgeingStream(String topic, IntFunction<byte[]> payloads, int keyCount) {
        this.topic = topic;
        this.payloads = payloads;
        this.keyCount = keyCount;
    }

    /** Returns a stream of records that cannot be compressed. */
    static AgeingStream ofNoise(String topic, int bytes) {
        return new AgeingStream(
                topic,
                number -> {
                    int from = (int) ((long) number * bytes % NOISE_BYTES);
                    return Arrays.copyOfRange(NOISE, from, from + bytes - Integer.BYTES);
                },
                0);
    }

    synchronized int nextNumber() {
        return sentCount++;
    }

    ProducerRecord<byte[], byte[]> record(int number) {
        byte[] payload = payloads.apply(number);
        byte[] value = ByteBuffer.allocate(Integer.BYTES + payload.length)
                .putInt(number)
                .put(payload)
                .array();
        return new ProducerRecord<>(
                topic, 0, keyCount == 0 ? null : ("key-" + number % keyCount).getBytes(UTF_8), value);
    }

    synchronized void onAcknowledged(int number) {
        acknowledged.set(number);
    }

    /** Returns the size of the acknowledged values, if they all have the same. */
    synchronized long bytes() {
        return (long) acknowledged.cardinality() * record(0).value().length;
    }

    /** Reads the topic, and counts the acknowledged records that are neither there unchanged nor overwritten. */
    int countLost(String address) {
        BitSet missing;
        synchronized (this) {
            missing = (BitSet) acknowledged.clone();
        }
        var partition = new TopicPartition(topic, 0);
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", address, "auto.offset.reset", "earliest", "fetch.max.wait.ms", 10),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
            long deadlineNs = System.nanoTime() + READ_TIMEOUT.toNanos();
            while (consumer.position(partition) < end && System.nanoTime() < deadlineNs) {
                consumer.poll(Duration.ofMillis(100)).forEach(read -> onRead(read, missing));
            }
        }
        return missing.cardinality();
    }

    private void onRead(ConsumerRecord<byte[], byte[]> read, BitSet missing) {
        int number = ByteBuffer.wrap(read.value()).getInt();
        ProducerRecord<byte[], byte[]> sent = record(number);
        if (Arrays.equals(sent.key(), read.key()) && Arrays.equals(sent.value(), read.value())) {
            missing.clear(number);
            for (int older = number - keyCount; keyCount > 0 && older >= 0; older -= keyCount) {
                missing.clear(older);
            }
        }
    }
}

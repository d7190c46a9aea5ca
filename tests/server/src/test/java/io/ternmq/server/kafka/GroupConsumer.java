package io.ternmq.server.kafka;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** A member of a group that polls in its own thread, and commits what it has received. */
final class GroupConsumer implements AutoCloseable {
    final List<String> values = new CopyOnWriteArrayList<>();
    final AtomicInteger revocations = new AtomicInteger();
    private final Set<TopicPartition> owned = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> loop;
    private volatile boolean isClosed;
    private volatile int generation;
    private volatile int positionCount;

    /** @param settings as {@code key=value}; they name the group and the protocol */
    GroupConsumer(
            KafkaSetup setup,
            BiConsumer<KafkaConsumer<?, ?>, ConsumerRebalanceListener> subscribe,
            String... settings) {
        Stream<String> usual =
                Stream.of("auto.offset.reset=earliest", "auto.commit.interval.ms=100", "fetch.max.wait.ms=100");
        var consumer = setup.consumer(Stream.concat(usual, Stream.of(settings)).toArray(String[]::new));
        subscribe.accept(consumer, new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
                revocations.addAndGet(partitions.size());
                owned.removeAll(partitions);
            }

            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                owned.addAll(partitions);
            }
        });
        loop = CompletableFuture.runAsync(() -> poll(consumer), work -> new Thread(work).start());
    }

    static GroupConsumer of(KafkaSetup setup, String topic, String... settings) {
        return new GroupConsumer(setup, (consumer, listener) -> consumer.subscribe(List.of(topic), listener), settings);
    }

    private void poll(KafkaConsumer<byte[], byte[]> consumer) {
        try (consumer) {
            while (!isClosed) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(50));
                for (ConsumerRecord<byte[], byte[]> record : records) {
                    values.add(new String(record.value(), StandardCharsets.UTF_8));
                }
                positionCount = countPositions(consumer);
                generation = consumer.groupMetadata().generationId();
            }
        }
    }

    private static int countPositions(KafkaConsumer<?, ?> consumer) {
        return (int) consumer.assignment().stream()
                .filter(partition -> consumer.currentLag(partition).isPresent())
                .count();
    }

    boolean hasPositions(int count) {
        return positionCount == count;
    }

    /** Throws if polling has failed. */
    Set<TopicPartition> owned() {
        loop.getNow(null);
        return Set.copyOf(owned);
    }

    int generation() {
        return generation;
    }

    @Override
    public void close() {
        isClosed = true;
        loop.join();
    }
}

package io.ternmq.bench.isolation;

import io.ternmq.bench.measure.JsonLine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Adds state to a server through Kafka's protocol until a request fails, and counts what the server held by then. A server
 * could also make room by forgetting, so the oldest state is read back as the count grows.
 */
public final class KafkaCapacity implements AutoCloseable {
    private static final String TOPIC = "prod.shop.order-events.v1";
    private static final int PARTITION_COUNT = 1_000;
    private static final int TIMEOUTS_PER_START = 12;
    private static final int POLL_MS = 100;
    private static final int POLLS_MAX = 1_200;
    private static final int OWNERS_PER_CHECK = 10;

    private final int port;
    private final int timeoutMs;
    private final Admin admin;
    private final List<TopicPartition> partitions;

    /** @param timeoutMs a request that takes longer ends a count */
    public KafkaCapacity(int port, int timeoutMs) throws IOException, InterruptedException {
        this.port = port;
        this.timeoutMs = timeoutMs;
        this.admin = Admin.create(Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + port,
                "request.timeout.ms",
                TIMEOUTS_PER_START * timeoutMs,
                "default.api.timeout.ms",
                TIMEOUTS_PER_START * timeoutMs));
        this.partitions = createTopic(admin, TOPIC, PARTITION_COUNT);
    }

    /** Returns once all partitions are served. */
    public static List<TopicPartition> createTopic(Admin admin, String topic, int partitionCount)
            throws IOException, InterruptedException {
        List<TopicPartition> partitions = IntStream.range(0, partitionCount)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
        Future<?> step = admin.createTopics(List.of(new NewTopic(topic, partitionCount, (short) 1)))
                .all();
        for (int attempt = 0; ; attempt++) {
            try {
                step.get();
                admin.listOffsets(each(partitions, OffsetSpec.latest())).all().get();
                return partitions;
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof UnknownTopicOrPartitionException) || attempt == POLLS_MAX) {
                    throw new IOException("the topic '" + topic + "' could not be created", e);
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MS); // Kafka's brokers learn of a topic after its creation
            }
        }
    }

    private static <V> Map<TopicPartition, V> each(List<TopicPartition> partitions, V value) {
        return partitions.stream().collect(Collectors.toMap(Function.identity(), partition -> value));
    }

    /** Counts pairs of an idempotent producer and a partition. Each producer sends its batches to each partition. */
    public JsonLine producerPairs(int countMax, int batchCount) throws IOException, InterruptedException {
        try (var producers = new RawProducers(port, TOPIC, PARTITION_COUNT, timeoutMs)) {
            return fill(
                    countMax,
                    index -> {
                        producers.setWaitMs(timeoutMs(index));
                        produce(producers, batchCount);
                    },
                    this::knowsProducers);
        }
    }

    private void produce(RawProducers producers, int batchCount) throws IOException, InterruptedException {
        long producerId = producers.newProducerId();
        for (int attempt = 0; producerId < 0; attempt++) {
            if (attempt == timeoutMs / POLL_MS) {
                throw new IOException("the server has no producer id");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MS); // Kafka fetches its ids in blocks
            producerId = producers.newProducerId();
        }
        for (int sequence = 0; sequence < batchCount; sequence++) {
            producers.produce(producerId, sequence);
        }
    }

    private boolean knowsProducers(int count) throws ExecutionException, InterruptedException {
        var sample = List.of(partitions.get(0), partitions.get(PARTITION_COUNT - 1));
        var options = new DescribeProducersOptions().timeoutMs(timeoutMs);
        return admin.describeProducers(sample, options).all().get().values().stream()
                .allMatch(partition -> partition.activeProducers().size() == count);
    }

    /** Counts committed offsets. Each group commits one for each partition, with a leader epoch as consumers do. */
    public JsonLine committedOffsets(int countMax) throws InterruptedException {
        var offsets = each(partitions, new OffsetAndMetadata(0, Optional.of(0), ""));
        return fill(
                countMax,
                index -> admin.alterConsumerGroupOffsets(
                                group(index),
                                offsets,
                                new AlterConsumerGroupOffsetsOptions().timeoutMs(timeoutMs(index)))
                        .all()
                        .get(),
                count -> offsetCount(0) == PARTITION_COUNT && offsetCount(count - 1) == PARTITION_COUNT);
    }

    private int offsetCount(int index) throws ExecutionException, InterruptedException {
        var options = new ListConsumerGroupOffsetsOptions().timeoutMs(timeoutMs);
        return admin.listConsumerGroupOffsets(group(index), options)
                .partitionsToOffsetAndMetadata()
                .get()
                .size();
    }

    /** The first requests meet a server that is still loading its classes. */
    private int timeoutMs(int index) {
        return index < OWNERS_PER_CHECK ? TIMEOUTS_PER_START * timeoutMs : timeoutMs;
    }

    private static String group(int index) {
        return "web-" + index;
    }

    /** Adds the state of one producer or group, in every partition. */
    private interface Addition {
        void add(int index) throws IOException, ExecutionException, InterruptedException;
    }

    /** Tests whether the server still has the state of this many producers or groups. */
    private interface Check {
        boolean holds(int count) throws ExecutionException, InterruptedException;
    }

    private static JsonLine fill(int countMax, Addition addition, Check check) throws InterruptedException {
        long startNs = System.nanoTime();
        int held = 0;
        String end = "";
        try {
            while (end.isEmpty()) {
                for (int i = 0; i < OWNERS_PER_CHECK; i++) {
                    addition.add(held + i);
                }
                if (check.holds(held + OWNERS_PER_CHECK)) {
                    held += OWNERS_PER_CHECK;
                    end = (long) held * PARTITION_COUNT >= countMax ? "the benchmark's maximum" : "";
                } else {
                    end = "the server forgot older state";
                }
            }
        } catch (IOException | ExecutionException failure) {
            end = String.valueOf(failure.getMessage());
        }
        return new JsonLine()
                .put("count", (long) held * PARTITION_COUNT)
                .put("seconds", (System.nanoTime() - startNs) / 1e9)
                .put("ended_by", end);
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}

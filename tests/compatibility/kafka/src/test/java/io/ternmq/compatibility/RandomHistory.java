package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** Writes a partition's history, which depends only on the seed, to one server. */
final class RandomHistory implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final List<Integer> GAPS = List.of(10, 4_096, 66_000, 300_000, 1_000_000);
    private static final int KEY_COUNT = 20;

    /** What becomes of the older part of a history. */
    enum Aging {
        KEPT,
        DELETED_IN_PART,
        EXPIRED,
        COMPACTED,
        COMPACTED_WITHOUT_TRANSACTIONS
    }

    private final KafkaClients clients;
    private final Aging aging;
    private final TopicPartition partition;
    private final Random random;
    private final Admin admin;
    private final KafkaProducer<String, String> plain;
    private final List<KafkaProducer<String, String>> transactional = new ArrayList<>();
    private final Set<KafkaProducer<String, String>> open = new LinkedHashSet<>();
    private final List<String> steps = new ArrayList<>();
    private final AtomicReference<Exception> failure = new AtomicReference<>();
    private int sentCount;
    private long compactedEnd;

    RandomHistory(KafkaClients clients, Aging aging, long seed) {
        this.clients = clients;
        this.aging = aging;
        this.partition = new TopicPartition(aging + "-" + seed, 0);
        this.random = new Random(new SplittableRandom(seed + aging.name().hashCode()).nextLong());
        this.admin = clients.admin();
        this.plain = producer("enable.idempotence", "false");
    }

    private KafkaProducer<String, String> producer(String setting, String value) {
        String codec = random.nextBoolean() ? "none" : "gzip"; // what all clients read without further libraries
        return clients.producer(
                setting,
                value,
                "compression.type",
                codec,
                "batch.size",
                "100000",
                "max.in.flight.requests.per.connection",
                "1",
                "transaction.timeout.ms",
                "900000");
    }

    String topic() {
        return partition.topic();
    }

    /** Returns the offset up to which the partition is compacted. */
    long compactedEnd() {
        return compactedEnd;
    }

    void writeOlderPart() throws Exception {
        boolean isCompacted = aging == Aging.COMPACTED || aging == Aging.COMPACTED_WITHOUT_TRANSACTIONS;
        Map<String, String> settings = isCompacted
                ? Map.of("cleanup.policy", "compact", "segment.ms", "1000", "min.cleanable.dirty.ratio", "0")
                : Map.of();
        admin.createTopics(List.of(new NewTopic(topic(), 1, (short) 1).configs(settings)))
                .all()
                .get();
        for (int i = 0; i < 2 && aging != Aging.COMPACTED_WITHOUT_TRANSACTIONS; i++) {
            transactional.add(producer("transactional.id", topic() + "-" + i));
            transactional.get(i).initTransactions();
        }
        runSteps();
        if (isCompacted) {
            compact();
        } else if (aging == Aging.DELETED_IN_PART) {
            long start = random.nextLong(offset(OffsetSpec.latest()) + 1);
            steps.add("delete before " + start);
            admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(start)))
                    .all()
                    .get();
        } else if (aging == Aging.EXPIRED) {
            long end = offset(OffsetSpec.latest());
            set("retention.ms", "1000");
            Waiting.within(TIMEOUT)
                    .alias("the expiry of all records and markers of " + topic())
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> offset(OffsetSpec.earliest()) == end);
            set("retention.ms", "-1");
        }
    }

    void writeNewerPart() throws Exception {
        send(plain, 1, "newer");
        runSteps();
        if (!transactional.isEmpty() && random.nextInt(3) == 0) {
            send(transactional.get(0), 3, "open");
            send(plain, 2, "held");
        }
    }

    private void runSteps() throws Exception {
        for (int left = random.nextInt(5, 25); left > 0; left--) {
            int index = random.nextInt(transactional.size() + 1);
            var producer = index == transactional.size() ? plain : transactional.get(index);
            if (open.contains(producer) && random.nextBoolean()) {
                end(producer, random.nextBoolean());
            } else {
                send(producer, random.nextInt(1, random.nextInt(20) == 0 ? 6_000 : 6), "key");
            }
        }
        for (var producer : List.copyOf(open)) {
            end(producer, random.nextBoolean());
        }
    }

    private void send(KafkaProducer<String, String> producer, int count, String keyPrefix) {
        steps.add("send " + count + " by " + transactional.indexOf(producer));
        if (transactional.contains(producer) && open.add(producer)) {
            producer.beginTransaction();
        }
        for (int i = 0; i < count; i++) {
            String value = random.nextInt(10) == 0 ? null : Integer.toString(sentCount++);
            var _ = producer.send(
                    new ProducerRecord<>(topic(), keyPrefix + random.nextInt(KEY_COUNT), value),
                    (stored, failed) -> failure.compareAndSet(null, failed));
        }
        producer.flush();
        assertThat(failure.get()).isNull();
    }

    private void end(KafkaProducer<String, String> producer, boolean isCommit) throws Exception {
        steps.add((isCommit ? "commit by " : "abort by ") + transactional.indexOf(producer));
        long markerOffset = offset(OffsetSpec.latest());
        if (isCommit) {
            producer.commitTransaction();
        } else {
            producer.abortTransaction();
        }
        open.remove(producer);
        // Kafka responds before it writes the marker.
        Waiting.soon().until(() -> offset(OffsetSpec.latest()) > markerOffset);
    }

    private void compact() throws Exception {
        send(plain, GAPS.get(random.nextInt(GAPS.size())), random.nextBoolean() ? "key" : "other");
        runSteps();
        // Kafka would keep a producer's last batch without its records, which stops kafka-go and kafka-python.
        for (var producer : transactional) {
            send(producer, 1, "last-" + transactional.indexOf(producer) + "-");
            end(producer, true);
        }
        // Its timestamp makes Kafka begin a new segment.
        var last = new ProducerRecord<>(topic(), 0, System.currentTimeMillis() + 5_000, "roll", "");
        compactedEnd = plain.send(last).get().offset();
        Waiting.within(TIMEOUT).pollInterval(Duration.ofSeconds(5)).until(() -> {
            var keys = clients.readAll(topic(), "read_committed").stream()
                    .map(ConsumerRecord::key)
                    .distinct();
            return keys.count() == clients.readAll(topic()).size();
        });
        set("min.compaction.lag.ms", "3600000");
    }

    private void set(String name, String value) throws Exception {
        steps.add(name + "=" + value);
        var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic()), List.of(change)))
                .all()
                .get();
    }

    long offset(OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(partition, spec))
                .partitionResult(partition)
                .get()
                .offset();
    }

    /** Returns -1 if the group has none. */
    long committedOffset(String group) throws Exception {
        var committed = admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(partition);
        return committed == null ? -1 : committed.offset();
    }

    @Override
    public String toString() {
        return topic() + ": " + steps;
    }

    @Override
    public void close() {
        transactional.forEach(KafkaProducer::close);
        plain.close();
        admin.close();
    }
}

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Compares TernMQ with the Kafka cluster that MirrorMaker has copied; see docs/learn/migrating-from-kafka.md. It runs from
 * this source file with Kafka's own jars, and never writes to Kafka.
 */
public final class VerifyMigration {

    private static final String TIMESTAMP_TYPE = "message.timestamp.type";
    private static final String CLEANUP_POLICY = "cleanup.policy";
    private static final List<String> SETTINGS = List.of(CLEANUP_POLICY, TIMESTAMP_TYPE);
    private static final Duration STALL_MAX = Duration.ofMinutes(1);

    private final Properties mirror = new Properties();
    private final Cluster source;
    private final Cluster target;

    // By group.
    private final Map<String, Map<TopicPartition, OffsetAndMetadata>> sourceOffsets = new TreeMap<>();
    private final Map<String, Map<TopicPartition, OffsetAndMetadata>> translatedOffsets = new TreeMap<>();

    private long recordCount;
    private int differenceCount;

    private VerifyMigration(Path file) throws IOException {
        try (var in = Files.newInputStream(file)) {
            mirror.load(in);
        }
        source = new Cluster("kafka.");
        target = new Cluster("tern.");
    }

    public static void main(String[] arguments) throws Exception {
        boolean completes = arguments.length == 2 && arguments[1].equals("--complete");
        if (arguments.length != 1 && !completes) {
            System.err.println("arguments: " + List.of(arguments) + " (expected: mirror.properties [--complete])");
            System.exit(2);
        }
        System.exit(new VerifyMigration(Path.of(arguments[0])).run(completes) ? 0 : 1);
    }

    @SuppressWarnings("removal") // listGroups needs the jars of Kafka 4.1
    private boolean run(boolean completes) throws Exception {
        for (var group : source.admin.listConsumerGroups().all().get()) {
            if (isSelected("groups", group.groupId())) {
                sourceOffsets.put(group.groupId(), source.offsets(group.groupId()));
                translatedOffsets.put(group.groupId(), new HashMap<>());
            }
        }
        Set<String> topics = new TreeSet<>(source.admin.listTopics().names().get());
        topics.removeIf(topic -> !isSelected("topics", topic));
        for (String topic : topics) {
            compareRecords(topic);
        }
        // Offsets can be translated only in a complete copy, and LogAppendTime would alter the records that follow.
        if (differenceCount == 0) {
            for (String topic : topics) {
                compareSettings(topic, completes);
            }
            for (String group : translatedOffsets.keySet()) {
                compareOffsets(group, completes);
            }
        }
        System.out.printf(
                "%d topics, %d records, %d groups: %d differences%n",
                topics.size(), recordCount, sourceOffsets.size(), differenceCount);
        return differenceCount == 0;
    }

    /** Applies only the file's own filters, so that whatever MirrorMaker omits by default counts as missing. */
    private boolean isSelected(String kind, String name) {
        boolean isSelected = matches(name, kind, ".*") && !matches(name, kind + ".exclude", "");
        if (!isSelected) {
            System.out.println("excluded from the " + kind + ": " + name);
        }
        return isSelected;
    }

    private boolean matches(String name, String setting, String otherwise) {
        String patterns = mirror.getProperty("kafka->tern." + setting, mirror.getProperty(setting, otherwise));
        return name.matches(patterns.strip().replaceAll("\\s*,\\s*", "|"));
    }

    private void differs(String format, Object... values) {
        System.out.printf("DIFFERENT " + format + "%n", values);
        differenceCount++;
    }

    private void compareRecords(String topic) throws Exception {
        int count = source.partitionCount(topic);
        if (target.partitionCount(topic) != count) {
            differs("%s: %d partitions (expected: %d)", topic, target.partitionCount(topic), count);
            return;
        }
        boolean isCompacted = source.setting(topic, CLEANUP_POLICY).contains("compact");
        for (int number = 0; number < count; number++) {
            var partition = new TopicPartition(topic, number);
            comparePartition(partition, isCompacted);
            var ends = source.admin.listOffsets(Map.of(partition, OffsetSpec.latest()));
            if (ends.partitionResult(partition).get().offset() != source.end) {
                differs("%s: Kafka has an open transaction or a running producer", partition);
            }
        }
    }

    /** Finds each record in the copy, in order. Of a compacted topic, it needs only each key's last record. */
    private void comparePartition(TopicPartition partition, boolean isCompacted) {
        Map<ByteBuffer, Long> sourceLatest = isCompacted ? source.latestOffsets(partition) : Map.of();
        Map<ByteBuffer, Long> targetLatest = isCompacted ? target.latestOffsets(partition) : Map.of();
        // From each committed offset to the one after the copy of the last record that its group has consumed.
        TreeMap<Long, Long> translation = new TreeMap<>();
        source.seekToStart(partition);
        long copiedEnd = target.seekToStart(partition);
        Set<Long> pending = new TreeSet<>();
        sourceOffsets.values().stream()
                .map(offsets -> offsets.get(partition))
                .filter(Objects::nonNull)
                .forEach(committed -> pending.add(committed.offset()));
        long extraCount = 0;
        long lastOffset = -1;
        for (var record = source.next(); record != null; record = source.next()) {
            for (var offsets = pending.iterator(); offsets.hasNext(); offsets.remove()) {
                long offset = offsets.next();
                if (offset > record.offset()) {
                    break;
                }
                translation.put(offset, copiedEnd);
            }
            lastOffset = record.offset();
            if (isCompacted && !isNeeded(record, sourceLatest, targetLatest)) {
                continue;
            }
            long offsetMin = isCompacted ? targetLatest.getOrDefault(ByteBuffer.wrap(record.key()), 0L) : 0;
            var copy = target.next();
            for (; copy != null && (copy.offset() < offsetMin || !isSame(record, copy)); copy = target.next()) {
                extraCount++;
            }
            if (copy == null) {
                differs("%s: TernMQ lacks the record at Kafka's offset %d of %d", partition, lastOffset, source.end);
                return;
            }
            copiedEnd = copy.offset() + 1;
            recordCount++;
        }
        if (!isCompacted && (extraCount > 0 || target.next() != null)) {
            System.out.println("note: " + partition + " has further records, which Kafka has deleted, or duplicates");
        }
        long consumedEnd = lastOffset < 0 ? target.end : copiedEnd;
        sourceOffsets.forEach((group, offsets) -> {
            OffsetAndMetadata committed = offsets.get(partition);
            if (committed != null) {
                long offset = translation.getOrDefault(committed.offset(), consumedEnd);
                translatedOffsets.get(group).put(partition, new OffsetAndMetadata(offset, committed.metadata()));
            }
        });
    }

    /** A tombstone may have expired in the copy, together with its key. */
    private static boolean isNeeded(
            ConsumerRecord<byte[], byte[]> record, Map<ByteBuffer, Long> sourceLatest, Map<ByteBuffer, Long> copied) {
        return record.key() != null
                && sourceLatest.getOrDefault(ByteBuffer.wrap(record.key()), -1L) <= record.offset()
                && (record.value() != null || copied.containsKey(ByteBuffer.wrap(record.key())));
    }

    private static boolean isSame(ConsumerRecord<byte[], byte[]> record, ConsumerRecord<byte[], byte[]> copy) {
        return (record.timestamp() == copy.timestamp() || record.timestamp() < 0)
                && Arrays.equals(record.key(), copy.key())
                && Arrays.equals(record.value(), copy.value())
                && record.headers().equals(copy.headers());
    }

    private void compareSettings(String topic, boolean completes) throws Exception {
        for (String name : SETTINGS) {
            String expected = source.setting(topic, name);
            String actual = target.setting(topic, name);
            if (!actual.equals(expected) && completes) {
                var change = new AlterConfigOp(new ConfigEntry(name, expected), AlterConfigOp.OpType.SET);
                target.admin
                        .incrementalAlterConfigs(Map.of(resource(topic), List.of(change)))
                        .all()
                        .get();
                System.out.printf("set %s of %s to %s%n", name, topic, expected);
            } else if (!actual.equals(expected)) {
                differs("%s of %s: %s (expected: %s)", name, topic, actual, expected);
            }
        }
    }

    private void compareOffsets(String group, boolean completes) throws Exception {
        Map<TopicPartition, OffsetAndMetadata> actual = target.offsets(group);
        for (var expected : translatedOffsets.get(group).entrySet()) {
            OffsetAndMetadata found = actual.get(expected.getKey());
            long offset = expected.getValue().offset();
            if (found != null && found.offset() == offset) {
                continue;
            }
            String name = "the offset of " + group + " in " + expected.getKey();
            if (completes) {
                target.admin
                        .alterConsumerGroupOffsets(group, Map.ofEntries(expected))
                        .all()
                        .get();
                System.out.printf("set %s to %d%n", name, offset);
            } else {
                differs("%s: %s (expected: %d)", name, found == null ? "none" : found.offset(), offset);
            }
        }
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    /** One of the two sides, which reads one partition at a time. */
    private final class Cluster {
        final Admin admin;
        long end;
        private final KafkaConsumer<byte[], byte[]> consumer;
        private TopicPartition partition;
        private Iterator<ConsumerRecord<byte[], byte[]>> polled;

        Cluster(String prefix) {
            Map<String, Object> settings = new HashMap<>();
            mirror.stringPropertyNames().stream()
                    .filter(name -> name.startsWith(prefix))
                    .forEach(name -> settings.put(name.substring(prefix.length()), mirror.getProperty(name)));
            settings.remove("group.id");
            admin = Admin.create(settings);
            settings.putAll(Map.of(
                    "isolation.level", "read_committed",
                    "auto.offset.reset", "earliest",
                    "allow.auto.create.topics", false,
                    "fetch.max.wait.ms", 10));
            consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        }

        int partitionCount(String topic) {
            return consumer.partitionsFor(topic).size();
        }

        String setting(String topic, String name) throws Exception {
            var settings = admin.describeConfigs(List.of(resource(topic))).all().get();
            return settings.get(resource(topic)).get(name).value();
        }

        Map<TopicPartition, OffsetAndMetadata> offsets(String group) throws Exception {
            return admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get();
        }

        long seekToStart(TopicPartition next) {
            partition = next;
            polled = Collections.emptyIterator();
            consumer.assign(List.of(next));
            consumer.seekToBeginning(List.of(next));
            end = consumer.endOffsets(List.of(next)).get(next);
            return consumer.position(next);
        }

        /** Returns null at the end. */
        ConsumerRecord<byte[], byte[]> next() {
            while (!polled.hasNext() && consumer.position(partition) < end) {
                long before = consumer.position(partition);
                polled = consumer.poll(STALL_MAX).iterator();
                if (consumer.position(partition) == before) {
                    throw new IllegalStateException("Cannot read " + partition + " at offset " + before);
                }
            }
            return polled.hasNext() ? polled.next() : null;
        }

        Map<ByteBuffer, Long> latestOffsets(TopicPartition compacted) {
            Map<ByteBuffer, Long> offsets = new HashMap<>();
            seekToStart(compacted);
            for (var record = next(); record != null; record = next()) {
                if (record.key() != null) {
                    offsets.put(ByteBuffer.wrap(record.key()), record.offset());
                }
            }
            return offsets;
        }
    }
}

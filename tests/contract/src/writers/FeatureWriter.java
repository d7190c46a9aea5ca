import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The clients of write-released-features. ReleasedFeatures has what a server must answer afterwards. */
class FeatureWriter {
    static final int PARTITIONS = 6;
    static final String TEN_YEARS_MS = Long.toString(Duration.ofDays(3650).toMillis());

    /** Long names fill the heap's share for MQTT with few entries, which then move to pages. */
    static final String PADDING = "x".repeat(3000);

    static int port;
    static int level;

    /** Takes the step, the server's port, and its feature level. */
    public static void main(String[] arguments) throws Exception {
        port = Integer.parseInt(arguments[1]);
        level = Integer.parseInt(arguments[2]);
        switch (arguments[0]) {
            case "compact" -> compact();
            case "before-checkpoint" -> beforeCheckpoint();
            case "after-checkpoint" -> afterCheckpoint();
            case "page" -> page();
            case "change-pages" -> changePages();
            default -> throw new IllegalArgumentException(arguments[0]);
        }
        Runtime.getRuntime().halt(0); // closing the producer would abort its transaction
    }

    static void compact() throws Exception {
        create("addresses", 1, Map.of("cleanup.policy", "compact"), Map.of("max.compaction.lag.ms", "2000"));
        try (var producer = producer(Map.of())) {
            for (String age : List.of("old", "new")) {
                for (String key : List.of("a", "b", "c", "d")) {
                    producer.send(new ProducerRecord<>("addresses", key, key.equals("d") && age.equals("new") ? null : age));
                }
                producer.flush();
            }
            // Level 2 compacts only full segments. Six partitions reach every shard.
            create("filler", PARTITIONS, Map.of(), Map.of());
            while (values("addresses").contains("old")) {
                for (int i = 0; i < 3 * PARTITIONS; i++) {
                    producer.send(new ProducerRecord<>("filler", i % PARTITIONS, null, "x".repeat(100_000))).get();
                }
                Thread.sleep(5000); // the segment has to expire
            }
            producer.send(new ProducerRecord<>("addresses", "e", "new")).get();
        }
    }

    static void beforeCheckpoint() throws Exception {
        create("events", PARTITIONS, Map.of(), Map.of());
        create("history", 1, Map.of("cleanup.policy", "compact"), Map.of("min.compaction.lag.ms", TEN_YEARS_MS));
        events(0, "gzip");
        commitAsMember("billing", 3);
        if (level >= 3) {
            create("ledger", PARTITIONS, Map.of(), Map.of());
            transaction("first", "committed 1", 1).commitTransaction();
            transaction("second", "aborted 1", 2).abortTransaction();
        }
    }

    static void page() throws Exception {
        for (int i = 0; i < 700; i++) {
            publish("state/" + i + "/" + PADDING, "state " + i, "-r");
        }
        for (int i = 0; i < 300; i++) {
            mosquitto("mosquitto_sub", "-i", "device-" + i, "-c", "-E", "-t", "commands/" + i, "-t", "unused/" + PADDING.repeat(3));
        }
        publish("commands/0", "first");
    }

    static void changePages() throws Exception {
        publish("state/0/" + PADDING, "", "-r");
        publish("state/1/" + PADDING, "changed", "-r");
        publish("commands/0", "second");
    }

    static void afterCheckpoint() throws Exception {
        events(30, "none");
        commitAsMember("audit", 7);
        try (var producer = producer(Map.of())) {
            for (String value : List.of("first", "second", "third")) {
                producer.send(new ProducerRecord<>("history", "a", value)).get();
            }
        }
        if (level >= 3) {
            transaction("first", "committed 2", 4).commitTransaction();
            transaction("second", "aborted 2", 5).abortTransaction();
            transaction("third", "open", 6);
            transaction("first", "committed 3", 0).commitTransaction();
        }
    }

    static void events(int first, String compression) {
        try (var producer = producer(Map.of("compression.type", compression, "linger.ms", 500))) {
            for (int i = first; i < first + 30; i++) {
                var event = new ProducerRecord<>("events", i % PARTITIONS, 1_700_000_000_000L + i, "k" + i, "event " + i);
                event.headers().add("shop", "Zürich".getBytes(UTF_8));
                producer.send(event);
            }
        }
    }

    static void commitAsMember(String group, long offset) {
        try (var consumer = consumer(Map.of("group.id", group, "enable.auto.commit", false))) {
            consumer.subscribe(List.of("events"));
            while (consumer.assignment().isEmpty()) {
                consumer.poll(Duration.ofMillis(100));
            }
            Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
            consumer.assignment().forEach(partition -> offsets.put(partition, new OffsetAndMetadata(offset, "note")));
            consumer.commitSync(offsets);
        }
    }

    /** Sends the value to every partition, and an offset of the group "transfer" unless it is 0. */
    @SuppressWarnings("removal")
    static KafkaProducer<String, String> transaction(String id, String value, long offset) {
        var producer = producer(Map.of("transactional.id", id, "transaction.timeout.ms", 120_000));
        producer.initTransactions();
        producer.beginTransaction();
        IntStream.range(0, PARTITIONS).forEach(i -> producer.send(new ProducerRecord<>("ledger", i, null, value)));
        if (offset > 0) {
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition("events", 0), new OffsetAndMetadata(offset)),
                    new ConsumerGroupMetadata("transfer"));
        }
        producer.flush();
        return producer;
    }

    static List<String> values(String topic) {
        try (var consumer = consumer(Map.of("auto.offset.reset", "earliest"))) {
            var partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            List<String> values = new ArrayList<>();
            for (long end = consumer.endOffsets(List.of(partition)).get(partition); consumer.position(partition) < end; ) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            }
            return values;
        }
    }

    static void create(String topic, int partitions, Map<String, String> always, Map<String, String> fromLevel3)
            throws Exception {
        Map<String, String> settings = new HashMap<>(always);
        settings.putAll(level >= 3 ? fromLevel3 : Map.of());
        try (Admin admin = Admin.create(kafka(Map.of()))) {
            admin.createTopics(List.of(new NewTopic(topic, partitions, (short) -1).configs(settings))).all().get();
        }
    }

    static KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(kafka(settings), new StringSerializer(), new StringSerializer());
    }

    static KafkaConsumer<String, String> consumer(Map<String, Object> settings) {
        return new KafkaConsumer<>(kafka(settings), new StringDeserializer(), new StringDeserializer());
    }

    static Map<String, Object> kafka(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", "127.0.0.1:" + (port - 5));
        return all;
    }

    static void publish(String topic, String body, String... options) throws Exception {
        mosquitto("mosquitto_pub", Stream.concat(Stream.of("-t", topic, "-m", body), Stream.of(options)).toArray(String[]::new));
    }

    static void mosquitto(String program, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(program, "-h", "127.0.0.1", "-p", "" + (port - 4), "-q", "1"));
        command.addAll(List.of(arguments));
        if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
            throw new IllegalStateException(program + " has failed");
        }
    }
}

package io.ternmq.compatibility;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's current Java clients, for preparing and checking scenarios. */
record KafkaClients(String address) {

    Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", address));
    }

    /** @param settings names and values in turn */
    KafkaProducer<String, String> producer(String... settings) {
        return new KafkaProducer<>(with(Map.of(), settings), new StringSerializer(), new StringSerializer());
    }

    /** @param settings names and values in turn */
    KafkaConsumer<String, String> consumer(String... settings) {
        Map<String, Object> all = with(Map.of("auto.offset.reset", "earliest", "fetch.max.wait.ms", "100"), settings);
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    private Map<String, Object> with(Map<String, String> defaults, String... settings) {
        Map<String, Object> all = new HashMap<>(defaults);
        all.put("bootstrap.servers", address);
        for (int i = 0; i < settings.length; i += 2) {
            all.put(settings[i], settings[i + 1]);
        }
        return all;
    }

    void createTopic(String name, int partitions) throws Exception {
        try (Admin admin = admin()) {
            admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1)))
                    .all()
                    .get();
        }
    }

    /** Returns the records that the topic has now. */
    List<ConsumerRecord<String, String>> readAll(String topic) {
        return readAll(topic, "read_uncommitted");
    }

    List<ConsumerRecord<String, String>> readAll(String topic, String isolation) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = consumer(
                "allow.auto.create.topics", "false", "isolation.level", isolation, "max.poll.records", "1000000")) {
            var partitions = consumer.partitionsFor(topic).stream()
                    .map(partition -> new TopicPartition(topic, partition.partition()))
                    .toList();
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            Waiting.soon().pollInSameThread().until(() -> {
                if (partitions.stream().allMatch(partition -> consumer.position(partition) >= ends.get(partition))) {
                    return true;
                }
                consumer.poll(Duration.ofMillis(200)).forEach(records::add);
                return false;
            });
        }
        return records;
    }
}

package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class KafkaStreamsTest {
    private final KafkaClients clients = new KafkaClients(KafkaServers.address());
    private final Map<String, Long> counts = new ConcurrentHashMap<>();
    private final Map<String, Long> windowCounts = new ConcurrentHashMap<>();
    private final long timestampMs = System.currentTimeMillis();

    @Test
    void aRestartedApplicationRestoresItsStoresFromTheirChangelogs(@TempDir Path folder) throws Exception {
        String topic = "sentences-" + timestampMs;
        clients.createTopic(topic, 3);

        count(topic, folder.resolve("first"), List.of("a b", "b c", "c b"), Map.of("a", 1L, "b", 3L, "c", 2L));
        count(topic, folder.resolve("empty"), List.of("a b c"), Map.of("a", 2L, "b", 4L, "c", 3L));
    }

    private void count(String topic, Path state, List<String> sentences, Map<String, Long> expected) throws Exception {
        try (var producer = clients.producer()) {
            for (String sentence : sentences) {
                producer.send(new ProducerRecord<>(topic, null, timestampMs, sentence, sentence))
                        .get();
            }
        }
        var builder = new StreamsBuilder();
        KGroupedStream<String, String> words = builder.<String, String>stream(topic)
                .flatMapValues(sentence -> List.of(sentence.split(" ", -1)))
                .groupBy((key, word) -> word);
        words.count(Materialized.as("counts")).toStream().foreach(counts::put);
        words.windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofHours(1)))
                .count()
                .toStream()
                .foreach((window, count) -> windowCounts.put(window.key(), count));
        var settings = new Properties();
        settings.putAll(Map.of(
                "bootstrap.servers",
                clients.address(),
                "application.id",
                "count-" + topic,
                "state.dir",
                state.toString(),
                "commit.interval.ms",
                "100",
                // Streams does not leave its group when it closes, so the restart takes the member's place.
                "group.instance.id",
                "counter",
                "default.key.serde",
                Serdes.StringSerde.class,
                "default.value.serde",
                Serdes.StringSerde.class));
        try (var streams = new KafkaStreams(builder.build(), settings)) {
            streams.start();
            Waiting.soon()
                    .untilAsserted(
                            () -> assertThat(List.of(counts, windowCounts)).containsOnly(expected));
        }
    }
}

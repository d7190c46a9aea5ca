package io.ternmq.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Prints a consumer's view for {@link SameHistoriesTest}. */
final class JavaViewProgram {

    private JavaViewProgram() {}

    public static void main(String[] arguments) {
        try (var consumer = new KafkaClients(arguments[0])
                .consumer(
                        "group.id", arguments[1], "isolation.level", arguments[2], "auto.commit.interval.ms", "200")) {
            consumer.assign(Stream.of(arguments)
                    .skip(3)
                    .map(topic -> new TopicPartition(topic, 0))
                    .toList());
            while (true) {
                for (var record : consumer.poll(Duration.ofMillis(300))) {
                    System.out.printf(
                            "read %s %d %s %s%n",
                            record.topic(), record.offset(), hex(record.key()), hex(record.value()));
                }
                for (TopicPartition partition : consumer.assignment()) {
                    System.out.printf("view %s position %d%n", partition.topic(), consumer.position(partition));
                    System.out.printf("view %s lag %s%n", partition.topic(), consumer.currentLag(partition));
                }
            }
        }
    }

    private static String hex(String text) {
        return text == null ? "" : HexFormat.of().formatHex(text.getBytes(UTF_8));
    }
}

package io.ternmq.compatibility;

import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** Prints a partition's records. Uses only what kafka-clients has had since 2.8. */
final class JavaTailProgram {
    private JavaTailProgram() {}

    /** Takes the address, the topic and the isolation level. */
    public static void main(String[] arguments) {
        try (var consumer = new KafkaClients(arguments[0]).consumer("isolation.level", arguments[2])) {
            consumer.assign(List.of(new TopicPartition(arguments[1], 0)));
            while (true) {
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record -> System.out.println("read " + record.offset() + " " + record.key()));
            }
        }
    }
}

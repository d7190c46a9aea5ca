package io.ternmq.bench.startup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Does what a first test does: starts a broker with one topic, sends a record and receives it in a consumer group. Then
 * it repeats that, as the next test class would. The brokers are called by reflection, to keep their libraries off the
 * class path of the other benchmarks.
 */
public final class FirstRecord {
    static final List<String> STEPS = List.of(
            "started",
            "first record acknowledged",
            "first record received",
            "second broker: started",
            "second broker: first record acknowledged",
            "second broker: first record received");

    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 2;

    private record Started(String bootstrapServers, AutoCloseable broker) {}

    private FirstRecord() {}

    /** @param arguments {@code ternmq} or {@code kafka}, and the file for the milliseconds up to each step */
    public static void main(String[] arguments) throws Exception {
        List<String> times = new ArrayList<>();
        measure(arguments[0], times);
        measure(arguments[0], times);
        Files.write(Path.of(arguments[1]), times);
    }

    private static void measure(String broker, List<String> times) throws Exception {
        long startNs = System.nanoTime();
        Runnable step = () -> times.add(Long.toString(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs)));
        Started started = broker.equals("kafka") ? startKafka() : startTernMq();
        step.run();
        Map<String, Object> config = Map.of(
                "bootstrap.servers", started.bootstrapServers(), "group.id", "test", "auto.offset.reset", "earliest");
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(TOPIC, "first")).get();
            step.run();
            try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of(TOPIC));
                if (consumer.poll(Duration.ofMinutes(1)).isEmpty()) {
                    throw new IOException("no record within a minute");
                }
                step.run();
            }
        } finally {
            started.broker().close();
        }
    }

    private static Started startTernMq() throws ReflectiveOperationException {
        Object builder = Class.forName("io.ternmq.testserver.TernTestServer")
                .getMethod("builder")
                .invoke(null);
        builder.getClass().getMethod("topics", String[].class).invoke(builder, (Object) new String[] {TOPIC});
        builder.getClass().getMethod("partitions", int.class).invoke(builder, PARTITIONS);
        Object server = call(builder, "start");
        return new Started((String) call(server, "bootstrapServers"), (AutoCloseable) server);
    }

    private static Started startKafka() throws ReflectiveOperationException {
        Object broker = Class.forName("org.springframework.kafka.test.EmbeddedKafkaKraftBroker")
                .getConstructor(int.class, int.class, String[].class)
                .newInstance(1, PARTITIONS, new String[] {TOPIC});
        call(broker, "afterPropertiesSet");
        return new Started((String) call(broker, "getBrokersAsString"), () -> call(broker, "destroy"));
    }

    private static Object call(Object target, String method) throws ReflectiveOperationException {
        return target.getClass().getMethod(method).invoke(target);
    }
}

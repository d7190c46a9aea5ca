package io.ternmq.compatibility;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;

/** Apache Kafka as a process of its own: one node that is both broker and controller. */
record RealKafka(Process process, String address) implements AutoCloseable {

    static RealKafka start(Path folder) throws Exception {
        int port = ReservedPorts.take();
        Path settings = Files.writeString(
                folder.resolve("kafka.properties"), """
            process.roles=broker,controller
            node.id=1
            listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d
            controller.quorum.voters=1@127.0.0.1:%2$d
            controller.listener.names=CONTROLLER
            log.dirs=%3$s
            log.cleaner.dedupe.buffer.size=2097152
            log.cleaner.backoff.ms=1000
            log.retention.check.interval.ms=1000
            log.initial.task.delay.ms=1000
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            transaction.state.log.num.partitions=1
            group.initial.rebalance.delay.ms=0
            # On a busy machine, the broker would otherwise exit or be fenced.
            initial.broker.registration.timeout.ms=240000
            broker.session.timeout.ms=240000
            """.formatted(port, port - 1, folder.resolve("kafka")));
        ClientProcesses.output(ClientProcesses.java(
                ClientProcesses.CLASS_PATH,
                "kafka.tools.StorageTool",
                List.of("format", "-t", Uuid.randomUuid().toString(), "-c", settings.toString())));
        return launch(folder, "127.0.0.1:" + port);
    }

    /** Shuts it down, and returns its successor. */
    RealKafka restart(Path folder) throws Exception {
        process.destroy();
        process.waitFor();
        return launch(folder, address);
    }

    private static RealKafka launch(Path folder, String address) throws Exception {
        Path settings = folder.resolve("kafka.properties");
        Process process = ClientProcesses.java(ClientProcesses.CLASS_PATH, "kafka.Kafka", List.of(settings.toString()))
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("kafka.log").toFile())
                .start();
        var kafka = new RealKafka(process, address);
        try (Admin admin = new KafkaClients(kafka.address).admin()) {
            Waiting.within(Duration.ofMinutes(4))
                    .failFast(() -> !process.isAlive())
                    .ignoreExceptions()
                    .until(() -> !admin.describeCluster().nodes().get().isEmpty());
        } catch (RuntimeException late) {
            kafka.close();
            throw new IllegalStateException(
                    "Kafka did not start: " + Files.readString(folder.resolve("kafka.log")), late);
        }
        return kafka;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}

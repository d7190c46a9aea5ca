package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each client has its own way to get past markers, and past the aborted records that the server leaves out. */
@Tag("slow")
class TransactionReadersTest {
    private static final String COMMITTED = "read_committed";
    private static final String UNCOMMITTED = "read_uncommitted";

    private static final int LONG_GAP = 10_000;

    private final KafkaClients clients = new KafkaClients(KafkaServers.address());

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"2.8.2, read_committed", "2.8.2, read_uncommitted", "3.9.2, read_committed"})
    void java(String version, String isolation) throws Exception {
        follow(
                ClientProcesses.java(
                        ClientProcesses.classPathWithClient(version), JavaTailProgram.class.getName(), List.of()),
                isolation);
    }

    @ParameterizedTest
    @ValueSource(strings = {COMMITTED, UNCOMMITTED})
    void kafkajs(String isolation) throws Exception {
        follow(ClientProcesses.node("tail_kafkajs.js"), isolation, Topic::awaitNoLag);
    }

    @ParameterizedTest
    @ValueSource(strings = {COMMITTED, UNCOMMITTED})
    void sarama(String isolation) throws Exception {
        follow(ClientProcesses.sarama("tail_sarama.go"), isolation);
    }

    @ParameterizedTest
    @ValueSource(strings = {COMMITTED, UNCOMMITTED})
    void confluentKafka(String isolation) throws Exception {
        follow(ClientProcesses.python("confluent_kafka", "tail_confluent_kafka.py"), isolation, Topic::awaitNoLag);
    }

    /** It has no other isolation level. As with Kafka, it delivers markers, which the program skips. */
    @Test
    void kafkaPython() throws Exception {
        follow(ClientProcesses.python("kafka", "tail_kafka_python.py"), UNCOMMITTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {COMMITTED, UNCOMMITTED})
    void kcatExitsAtTheEnd(String isolation) throws Exception {
        ClientProcesses.assume("kcat", "command -v kcat");
        try (var topic = new Topic(isolation)) {
            var kcat = new ProcessBuilder(
                    "sh",
                    "-c",
                    "kcat -C -e -b $0 -t $1 -X isolation.level=$2 -f 'read %o %k\\n'",
                    clients.address(),
                    topic.name,
                    isolation);
            topic.assertRead(ClientProcesses.output(kcat));

            topic.producer.abortTransaction();
            topic.assertRead(ClientProcesses.output(kcat));
        }
    }

    private void follow(ProcessBuilder program, String isolation) throws Exception {
        follow(program, isolation, topic -> {});
    }

    private void follow(ProcessBuilder program, String isolation, Consumer<Topic> atEnd) throws Exception {
        try (var topic = new Topic(isolation)) {
            program.command().addAll(List.of(clients.address(), topic.name, isolation));
            try (var reader = RunningProgram.start(program, folder.resolve("reader.log"))) {
                topic.awaitRead(reader);

                topic.producer.abortTransaction();
                for (int i = 0; i < 3; i++) {
                    topic.commit(1);
                    topic.awaitRead(reader);
                }
                atEnd.accept(topic);
            }
        }
    }

    /** A partition that starts with aborted and committed transactions, followed by an open one. */
    private final class Topic implements AutoCloseable {
        final String name = "read-" + folder.getFileName();
        final KafkaProducer<String, String> producer =
                clients.producer("transactional.id", name, "transaction.timeout.ms", "600000");

        private final boolean readsAll;
        private final List<String> expected = new ArrayList<>();
        private long offset;

        Topic(String isolation) throws Exception {
            readsAll = isolation.equals(UNCOMMITTED);
            clients.createTopic(name, 1);
            producer.initTransactions();
            abort(1);
            commit(2);
            abort(readsAll ? 2 : LONG_GAP);
            commit(1);
            abort(2);
            begin("open", 2, readsAll);
        }

        void commit(int count) {
            begin("committed", count, true);
            producer.commitTransaction();
        }

        private void abort(int count) {
            begin("aborted", count, readsAll);
            producer.abortTransaction();
        }

        private void begin(String key, int count, boolean isExpected) {
            producer.beginTransaction();
            for (int i = 0; i < count; i++) {
                var _ = producer.send(new ProducerRecord<>(name, key, "value"));
                if (isExpected) {
                    expected.add("read " + (offset + i) + " " + key);
                }
            }
            producer.flush();
            offset += count + 1; // with the marker
        }

        void awaitRead(RunningProgram reader) {
            Waiting.within(Duration.ofMinutes(2))
                    .failFast(reader::assertAlive)
                    .untilAsserted(() -> assertRead(reader.output()));
        }

        /** A consumer must commit the offset after the last marker, whatever the outcome. */
        void awaitNoLag() {
            awaitCommittedEnd();
            abort(2);
            awaitCommittedEnd();
        }

        private void awaitCommittedEnd() {
            try (Admin admin = clients.admin()) {
                Waiting.soon()
                        .untilAsserted(() -> assertThat(admin.listConsumerGroupOffsets(name)
                                        .partitionsToOffsetAndMetadata()
                                        .get()
                                        .values())
                                .extracting(OffsetAndMetadata::offset)
                                .containsExactly(offset));
            }
        }

        void assertRead(String output) {
            assertThat(output.lines().filter(line -> line.startsWith("read ")))
                    .as(output)
                    .isEqualTo(expected);
        }

        @Override
        public void close() {
            producer.close();
        }
    }
}

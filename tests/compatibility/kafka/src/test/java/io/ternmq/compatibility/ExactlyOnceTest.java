package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Three applications that know only Kafka process one topic on three nodes with three shards. They are static members of
 * their groups, so that a restart does not wait for the session timeout.
 */
@Isolated("its six processes would starve the other tests")
@Tag("soak")
class ExactlyOnceTest {
    /** Each application's name is also that of its group and of its copy of the input. */
    private static final List<String> APPLICATIONS = List.of("streams", "spring", "librdkafka");

    private static final String INPUT = "transfers";
    private static final String BALANCES = "balances";
    private static final String HANG = "hang";
    private static final int PARTITIONS = 3;
    private static final int ACCOUNTS = 10;

    private final Random random = new Random(1);
    private final List<RunningProgram> running = new ArrayList<>();
    private final List<String> sent = new ArrayList<>();
    private final Map<String, Long> expectedBalances = new HashMap<>();
    private final List<ConsumerRecord<String, String>> received = new ArrayList<>();

    @TempDir
    Path folder;

    @Test
    void eachRecordIsProcessedOnceWhenTheApplicationsAndTheCoordinatorAreKilled() throws Exception {
        List<ServerProcess> nodes =
                ServerProcess.startCluster(3, Map.of("cluster.shards", "3", "cluster.election-timeout", "3s"));
        var clients =
                new KafkaClients(nodes.stream().map(ServerProcess::kafkaAddress).collect(Collectors.joining(",")));
        try (Admin admin = clients.admin();
                var producer = clients.producer();
                var consumer = clients.consumer("isolation.level", "read_committed")) {
            consumer.assign(createTopics(admin));
            startApplications(clients.address(), HANG);
            transferUntilAllProgress(producer, consumer);

            transfer(producer, HANG);
            for (String copy : APPLICATIONS) {
                waiting().until(() -> keys(clients.readAll(copy), copy).contains(HANG));
            }
            killApplications();
            startApplications(clients.address(), "never");
            transferUntilAllProgress(producer, consumer);

            transactionCoordinator(nodes).kill();
            transferUntilAllProgress(producer, consumer);

            for (String group : APPLICATIONS) {
                waiting()
                        .ignoreExceptionsInstanceOf(ExecutionException.class)
                        .untilAsserted(() -> assertThat(committedCount(admin, group))
                                .as(group)
                                .isEqualTo(sent.size()));
            }
            waiting().untilAsserted(() -> {
                consumer.poll(Duration.ZERO).forEach(received::add);
                assertProcessedOnce(received);
            });
            assertProcessedOnce(outputs()
                    .flatMap(topic -> clients.readAll(topic, "read_committed").stream())
                    .toList());
        } catch (ConditionTimeoutException late) {
            for (RunningProgram application : running) {
                late.addSuppressed(new AssertionError(application.log().getFileName() + ": " + application.output()));
            }
            throw late;
        } finally {
            killApplications();
            nodes.forEach(ServerProcess::close);
        }
    }

    private static Stream<String> outputs() {
        return Stream.concat(APPLICATIONS.stream(), Stream.of(BALANCES));
    }

    /** Returns the partitions of the outputs. */
    private List<TopicPartition> createTopics(Admin admin) {
        List<NewTopic> topics = Stream.concat(Stream.of(INPUT), outputs())
                .map(name -> new NewTopic(name, PARTITIONS, (short) 3))
                .toList();
        // A request that is retried during an election may find its own topic.
        waiting().ignoreExceptions().until(() -> {
            Set<String> existing = admin.listTopics().names().get();
            admin.createTopics(topics.stream()
                            .filter(topic -> !existing.contains(topic.name()))
                            .toList())
                    .all()
                    .get();
            return true;
        });
        return outputs()
                .flatMap(topic ->
                        IntStream.range(0, PARTITIONS).mapToObj(partition -> new TopicPartition(topic, partition)))
                .toList();
    }

    private void startApplications(String address, String hangAt) throws Exception {
        ProcessBuilder python = ClientProcesses.python("confluent_kafka", "copy_exactly_once.py");
        python.command().addAll(List.of(address, hangAt));
        running.add(RunningProgram.start(python, folder.resolve("librdkafka.log")));
        for (Class<?> main : List.of(StreamsBankProgram.class, SpringCopyProgram.class)) {
            ProcessBuilder java = ClientProcesses.java(
                    ClientProcesses.CLASS_PATH,
                    main.getName(),
                    List.of(address, hangAt, folder.resolve("state").toString()));
            // A killed process does not delete the library that RocksDB has unpacked.
            java.command().add(1, "-Djava.io.tmpdir=" + folder);
            running.add(RunningProgram.start(java, folder.resolve(main.getSimpleName() + ".log")));
        }
    }

    private void killApplications() {
        running.forEach(RunningProgram::close);
        running.clear();
    }

    /** Keeps the applications busy until each has committed records that were sent during this call. */
    private void transferUntilAllProgress(
            KafkaProducer<String, String> producer, KafkaConsumer<String, String> consumer) {
        int wanted = sent.size() + 20;
        int start = received.size();
        waiting().untilAsserted(() -> {
            consumer.poll(Duration.ZERO).forEach(received::add);
            for (int i = 0; i < PARTITIONS; i++) {
                transfer(producer, Integer.toString(sent.size()));
            }
            APPLICATIONS.forEach(
                    copy -> assertThat(keys(received, copy).size()).as(copy).isGreaterThan(wanted));
            assertThat(keys(received.subList(start, received.size()), BALANCES))
                    .as(BALANCES)
                    .isNotEmpty();
        });
    }

    private void transfer(KafkaProducer<String, String> producer, String key) {
        String from = "account-" + random.nextInt(ACCOUNTS);
        String to = "account-" + random.nextInt(ACCOUNTS);
        long amount = random.nextLong(1, 1_000_000);
        expectedBalances.merge(from, -amount, Long::sum);
        expectedBalances.merge(to, amount, Long::sum);
        sent.add(key);
        var _ = producer.send(new ProducerRecord<>(INPUT, key, from + " " + to + " " + amount));
    }

    private ServerProcess transactionCoordinator(List<ServerProcess> nodes) throws IOException {
        var request = new FindCoordinatorRequestData()
                .setKeyType(CoordinatorType.TRANSACTION.id())
                .setKey("librdkafka");
        try (var session = new WireSession(nodes.get(0).kafkaAddress())) {
            String port = waiting()
                    .until(
                            () -> session.call(request, 2),
                            response -> response.get("errorCode").equals("0"))
                    .get("port");
            return nodes.stream()
                    .filter(node -> node.kafkaAddress().endsWith(":" + port))
                    .findAny()
                    .orElseThrow();
        }
    }

    private static long committedCount(Admin admin, String group) throws Exception {
        return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().entrySet().stream()
                .filter(committed -> committed.getKey().topic().equals(INPUT) && committed.getValue() != null)
                .mapToLong(committed -> committed.getValue().offset())
                .sum();
    }

    private void assertProcessedOnce(List<ConsumerRecord<String, String>> records) {
        for (String copy : APPLICATIONS) {
            assertThat(keys(records, copy).stream().sorted())
                    .as(copy)
                    .isEqualTo(sent.stream().sorted().toList());
        }
        Map<String, Long> balances = new HashMap<>();
        records.stream()
                .filter(record -> record.topic().equals(BALANCES))
                .forEach(record -> balances.put(record.key(), Long.valueOf(record.value())));
        assertThat(balances).isEqualTo(expectedBalances);
    }

    private static List<String> keys(List<ConsumerRecord<String, String>> records, String topic) {
        return records.stream()
                .filter(record -> record.topic().equals(topic))
                .map(ConsumerRecord::key)
                .toList();
    }

    private ConditionFactory waiting() {
        return Waiting.within(Duration.ofMinutes(4)).pollInSameThread().failFast(() -> {
            for (RunningProgram application : running) {
                application.assertAlive();
            }
        });
    }
}

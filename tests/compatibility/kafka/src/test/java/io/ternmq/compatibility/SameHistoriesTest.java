package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Six clients get the same records, positions, committed offsets and lag from Apache Kafka and from TernMQ, after the
 * same random histories. {@code -Dternmq.seed} and {@code -Dternmq.seeds} give others. No seed starts after
 * {@code -Dternmq.minutes}, by default 20.
 *
 * <p>A client's program takes the address, the group, the isolation level and the topics. It prints
 * {@code read TOPIC OFFSET KEY VALUE} for each record, in hexadecimal, and {@code view TOPIC NAME VALUE} for its state.
 */
@Tag("soak")
@Execution(ExecutionMode.SAME_THREAD)
class SameHistoriesTest {

    private static final String UNCOMMITTED = "read_uncommitted";
    private static final Pattern RECORD = Pattern.compile("read (\\S+ \\d+) .*\n");
    private static final Pattern MARKER = Pattern.compile("( 0000000[01]) \\w+$");
    private static final List<String> BOTH = List.of("read_committed", UNCOMMITTED);

    /** kafka-python and kafka-go do not filter aborted records. */
    private static final List<Client> CLIENTS = List.of(
            new Client(
                    "java",
                    BOTH,
                    () -> ClientProcesses.java(ClientProcesses.CLASS_PATH, JavaViewProgram.class.getName(), List.of())),
            new Client("librdkafka", BOTH, () -> ClientProcesses.python("confluent_kafka", "views/of_librdkafka.py")),
            new Client("kafkajs", BOTH, () -> ClientProcesses.node("views/of_kafkajs.js")),
            new Client("sarama", BOTH, () -> ClientProcesses.sarama("views/of_sarama.go")),
            new Client(
                    "kafka-python",
                    List.of(UNCOMMITTED),
                    () -> ClientProcesses.python("kafka", "views/of_kafka_python.py")),
            new Client("kafka-go", List.of(UNCOMMITTED), () -> ClientProcesses.kafkaGo("views/of_kafka_go.go")));

    private final List<RandomHistory> onKafka = new ArrayList<>();
    private final List<RandomHistory> onTern = new ArrayList<>();
    private boolean isWritten;
    private RealKafka kafka;
    private ServerProcess tern;

    @TempDir
    Path folder;

    private record Client(String name, List<String> isolations, Callable<ProcessBuilder> program) {}

    @TestFactory
    Stream<DynamicTest> everyClientSeesTheSame() throws Exception {
        tern = ServerProcess.start(Map.of("server.shards", "2"));
        kafka = RealKafka.start(folder);
        long endNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.getLong("ternmq.minutes", 20));
        long first = Long.getLong("ternmq.seed", 1);
        return LongStream.range(first, first + Long.getLong("ternmq.seeds", 2))
                .boxed()
                .takeWhile(seed -> endNs - System.nanoTime() > 0)
                .flatMap(this::testsOf);
    }

    private Stream<DynamicTest> testsOf(long seed) {
        List<DynamicTest> tests = new ArrayList<>();
        tests.add(DynamicTest.dynamicTest("write-seed-" + seed, () -> write(seed)));
        for (Client client : CLIENTS) {
            for (String isolation : client.isolations) {
                String group = client.name + "-" + isolation + "-seed-" + seed;
                tests.add(DynamicTest.dynamicTest(group, () -> compare(client, isolation, group)));
            }
        }
        return tests.stream();
    }

    @AfterEach
    void stop() {
        try {
            closeHistories();
        } finally {
            tern.close();
            kafka.close();
        }
    }

    private void closeHistories() {
        for (List<RandomHistory> histories : List.of(onKafka, onTern)) {
            histories.forEach(RandomHistory::close);
            histories.clear();
        }
    }

    private void write(long seed) throws Exception {
        isWritten = false;
        closeHistories();
        for (RandomHistory.Aging aging : RandomHistory.Aging.values()) {
            onKafka.add(new RandomHistory(new KafkaClients(kafka.address()), aging, seed));
            onTern.add(new RandomHistory(new KafkaClients(tern.kafkaAddress()), aging, seed));
        }
        List<RandomHistory> all =
                Stream.concat(onKafka.stream(), onTern.stream()).toList();
        writeOlderParts(all);
        kafka = kafka.restart(folder);
        if (seed % 2 == 0) {
            tern.stop();
        } else {
            tern.kill();
        }
        tern.startAgain();
        for (RandomHistory history : all) {
            history.writeNewerPart();
        }
        onTern.forEach(System.out::println);
        isWritten = true;
    }

    /** Writes them at once, because they mostly wait for retention and compaction. */
    private static void writeOlderParts(List<RandomHistory> histories) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Future<?>> writes = new ArrayList<>();
            for (RandomHistory history : histories) {
                writes.add(threads.submit(() -> {
                    history.writeOlderPart();
                    return null;
                }));
            }
            for (Future<?> write : writes) {
                write.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private void compare(Client client, String isolation, String group) throws Exception {
        assertThat(isWritten).as("the histories are complete").isTrue();
        List<String> lastRecords = new ArrayList<>();
        Set<String> aborted = new HashSet<>();
        for (RandomHistory history : onKafka) {
            var records = new KafkaClients(kafka.address()).readAll(history.topic(), isolation);
            if (client.name.equals("kafkajs")) {
                // From Kafka, it delivers the records of an aborted transaction that encloses another.
                new KafkaClients(kafka.address())
                        .readAll(history.topic())
                        .forEach(record -> aborted.add(record.topic() + " " + record.offset()));
                records.forEach(record -> aborted.remove(record.topic() + " " + record.offset()));
            }
            lastRecords.add("read " + history.topic() + " "
                    + records.get(records.size() - 1).offset() + " ");
        }
        try (var expected = start(client, kafka.address(), group, isolation);
                var actual = start(client, tern.kafkaAddress(), group, isolation)) {
            for (RunningProgram reader : List.of(expected, actual)) {
                Waiting.within(Duration.ofMinutes(3))
                        .alias("the last records in " + reader.log())
                        .pollInterval(Duration.ofSeconds(1))
                        .failFast(reader::assertAlive)
                        .until(() -> lastRecords.stream().allMatch(reader.output()::contains));
            }
            Waiting.within(Duration.ofSeconds(30))
                    .pollInterval(Duration.ofSeconds(1))
                    .during(Duration.ofSeconds(3))
                    .untilAsserted(() -> assertThat(
                                    differences(without(aborted, expected.output()), actual.output(), group))
                            .as(group)
                            .isEmpty());
        }
    }

    /** @param records each as its topic and offset */
    private static String without(Set<String> records, String output) {
        return RECORD.matcher(output).replaceAll(line -> records.contains(line.group(1)) ? "" : "$0");
    }

    private RunningProgram start(Client client, String address, String group, String isolation) throws Exception {
        ProcessBuilder program = client.program.call();
        program.command().addAll(List.of(address, group, isolation));
        onKafka.forEach(history -> program.command().add(history.topic()));
        return RunningProgram.start(
                program, folder.resolve(group + (address.equals(kafka.address()) ? ".kafka" : ".tern")));
    }

    /** Returns the first difference in each history. */
    private List<String> differences(String fromKafka, String fromTern, String group) throws Exception {
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < onKafka.size(); i++) {
            List<String> expected = view(onKafka.get(i), fromKafka, group);
            List<String> actual = view(onTern.get(i), fromTern, group);
            // Each server decides for itself when compaction drops a marker.
            long compactedEnd = onKafka.get(i).compactedEnd();
            expected.removeIf(line -> isMarkerBefore(compactedEnd, line) && !actual.contains(line));
            int at = Arrays.mismatch(expected.toArray(), actual.toArray());
            if (at >= 0) {
                differences.add("Kafka: " + expected.get(at) + "; TernMQ: " + actual.get(at));
            }
        }
        return differences;
    }

    private static boolean isMarkerBefore(long offset, String line) {
        String[] words = line.split(" ", -1);
        return words.length == 5 && words[3].startsWith("0000000") && Long.parseLong(words[2]) < offset;
    }

    /** Returns the records, and then one line with the offsets. */
    private static List<String> view(RandomHistory history, String output, String group) throws Exception {
        List<String> view = new ArrayList<>();
        Map<String, Object> offsets = new TreeMap<>(Map.of(
                "start", history.offset(OffsetSpec.earliest()),
                "end", history.offset(OffsetSpec.latest()),
                "committed", history.committedOffset(group)));
        output.substring(0, output.lastIndexOf('\n') + 1).lines().forEach(line -> {
            if (line.startsWith("read " + history.topic() + " ")) {
                // A marker's value is the epoch of its server's coordinator.
                view.add(MARKER.matcher(line).replaceFirst("$1 marker"));
            } else if (line.startsWith("view " + history.topic() + " ")) {
                String[] words = line.split(" ", -1);
                offsets.put(words[2], words[3]);
            }
        });
        view.add(history.topic() + " " + offsets);
        return view;
    }
}

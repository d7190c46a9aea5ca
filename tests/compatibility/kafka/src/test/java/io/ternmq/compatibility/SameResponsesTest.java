package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends one seeded script of requests to Apache Kafka and to TernMQ, and compares the responses field by field. */
@Tag("slow")
class SameResponsesTest {
    private static final long SEED = Long.getLong("ternmq.seed", 53);
    private static final long EARLIEST_TIMESTAMP = -2;
    private static final long MAX_TIMESTAMP = -3;
    private static final String BARRIER = "barrier";
    private static final Path PAGE = Path.of("..", "..", "..", "docs", "internals", "testing.md");

    /** Kafka's broker applies these changes shortly after its controller has confirmed them. */
    private static final Set<ApiKeys> ASYNCHRONOUS = Set.of(
            ApiKeys.CREATE_TOPICS, ApiKeys.DELETE_TOPICS, ApiKeys.CREATE_PARTITIONS, ApiKeys.INCREMENTAL_ALTER_CONFIGS);

    @TempDir
    Path folder;

    private int barrierCount;

    @Test
    @Tag("short-form")
    void everyFieldThatDiffersIsInTheManual() throws Exception {
        run(1_000);
    }

    @Test
    @Tag("soak")
    void aLongScriptFindsNoOtherDifference() throws Exception {
        run(10_000);
    }

    private void run(int steps) throws Exception {
        Map<String, String> differences = new TreeMap<>();
        var script = new RequestScript(SEED);
        long records = 0;
        try (RealKafka kafka = RealKafka.start(folder);
                ServerProcess tern = ServerProcess.start(Map.of("log.retention-time", "7d"));
                Admin theirAdmin = new KafkaClients(kafka.address()).admin();
                Admin ourAdmin = new KafkaClients(tern.kafkaAddress()).admin()) {
            prepare(theirAdmin);
            prepare(ourAdmin);
            try (var theirs = new WireSession(kafka.address());
                    var ours = new WireSession(tern.kafkaAddress())) {
                for (int i = 0; i < steps; i++) {
                    RequestScript.Step step = script.next();
                    Map<String, String> expected = theirs.call(step.request(), step.version());
                    Map<String, String> actual = ours.call(step.request(), step.version());
                    if (!returnsDeletedRecord(theirs, step, expected)) {
                        compare(i, step, expected, actual, differences);
                    }
                    assertThat(returnsDeletedRecord(ours, step, actual))
                            .as("step %d", i)
                            .isFalse();
                    records += actual.keySet().stream()
                            .filter(path -> path.startsWith("record["))
                            .count();
                    if (isSuccess(expected)) {
                        script.confirm();
                        if (ASYNCHRONOUS.contains(ApiKeys.forId(step.request().apiKey()))) {
                            awaitApplied(theirAdmin);
                        }
                    }
                }
                compareTransactions(theirs, ours, steps / 5, differences);
            }
        }

        String manual = Files.readString(PAGE);
        assertThat(records).isGreaterThan(steps / 3);
        assertThat(differences)
                .allSatisfy((field, example) -> assertThat(manual.contains("`" + field + "`"))
                        .as(example)
                        .isTrue());
    }

    /** Kafka's search for the greatest timestamp includes deleted records whose segment still exists. */
    private static boolean returnsDeletedRecord(
            WireSession session, RequestScript.Step step, Map<String, String> response) throws Exception {
        if (!(step.request() instanceof ListOffsetsRequestData request)
                || request.topics().get(0).partitions().get(0).timestamp() != MAX_TIMESTAMP) {
            return false;
        }
        ListOffsetsRequestData earliest = request.duplicate();
        earliest.topics().get(0).partitions().get(0).setTimestamp(EARLIEST_TIMESTAMP);
        return offset(response) >= 0 && offset(response) < offset(session.call(earliest, step.version()));
    }

    private static long offset(Map<String, String> response) {
        return response.entrySet().stream()
                .filter(field -> field.getKey().endsWith(".offset"))
                .mapToLong(field -> Long.parseLong(field.getValue()))
                .findFirst()
                .orElseThrow();
    }

    private static void compareTransactions(
            WireSession theirs, WireSession ours, int steps, Map<String, String> differences) {
        long nowMs = System.currentTimeMillis();
        List<TransactionScript.Exchange> expected = new TransactionScript(theirs, SEED, nowMs).run(steps);
        List<TransactionScript.Exchange> actual = new TransactionScript(ours, SEED, nowMs).run(steps);
        for (int i = 0; i < expected.size(); i++) {
            compare(
                    i,
                    actual.get(i).step(),
                    expected.get(i).response(),
                    actual.get(i).response(),
                    differences);
        }
        assertThat(actual.stream()
                        .flatMap(exchange -> exchange.response().keySet().stream())
                        .filter(path -> path.startsWith("record["))
                        .count())
                .isGreaterThan(steps);
    }

    private static boolean isSuccess(Map<String, String> response) {
        return response.entrySet().stream()
                .anyMatch(field ->
                        field.getKey().endsWith("errorCode") && field.getValue().equals("0"));
    }

    private void prepare(Admin admin) throws Exception {
        admin.createTopics(List.of(
                        new NewTopic(BARRIER, 1, (short) 1),
                        new NewTopic(TransactionScript.TOPIC, 2, (short) 1),
                        new NewTopic(RequestScript.PIPELINED, 2, (short) 1),
                        new NewTopic(RequestScript.COMPACTED, 2, (short) 1)
                                .configs(Map.of("cleanup.policy", "compact", "min.compaction.lag.ms", "3600000"))))
                .all()
                .get();
        awaitApplied(admin);
    }

    /**
     * A broker shows a change before all its parts have applied it, but only after they have applied the one before. The
     * commit then waits for the group coordinator's writes.
     */
    private void awaitApplied(Admin admin) throws Exception {
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, BARRIER);
        for (int i = 0; i < 2; i++) {
            var entry = new ConfigEntry("retention.ms", Integer.toString(1_000_000 + barrierCount++));
            admin.incrementalAlterConfigs(Map.of(topic, List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            Waiting.soon()
                    .pollInterval(Duration.ofMillis(5))
                    .ignoreExceptions()
                    .until(() -> admin.describeConfigs(List.of(topic))
                            .all()
                            .get()
                            .get(topic)
                            .get(entry.name())
                            .value()
                            .equals(entry.value()));
        }
        admin.alterConsumerGroupOffsets(BARRIER, Map.of(new TopicPartition(BARRIER, 0), new OffsetAndMetadata(0)))
                .all()
                .get();
    }

    /** Of two responses with different errors, only the errors are compared. */
    private static void compare(
            int number,
            RequestScript.Step step,
            Map<String, String> expected,
            Map<String, String> actual,
            Map<String, String> differences) {
        if (step.request() instanceof FetchRequestData fetch) {
            // A batch may begin before the fetch offset, and the client skips those records.
            LongStream.range(0, fetch.topics().get(0).partitions().get(0).fetchOffset())
                    .mapToObj(offset -> "record[" + offset + "]")
                    .forEach(path -> {
                        expected.remove(path);
                        actual.remove(path);
                    });
        }
        String api = ApiKeys.forId(step.request().apiKey()).name;
        List<String> paths = Stream.concat(expected.keySet().stream(), actual.keySet().stream())
                .filter(path -> !Objects.equals(expected.get(path), actual.get(path)))
                .toList();
        List<String> errors = paths.stream()
                .filter(path -> WireSession.isErrorCode(path) && expected.containsKey(path) && actual.containsKey(path))
                .toList();
        for (String path : errors.isEmpty() ? paths : errors) {
            boolean isUnlisted = path.contains("configs[") && !actual.containsKey(path);
            String field =
                    isUnlisted ? "configs" : path.replaceAll("\\[[^]]*]", "").replaceAll(".*\\.", "");
            String name = api + " " + (errors.isEmpty() ? field : expected.get(path) + "/" + actual.get(path));
            differences.putIfAbsent(
                    name,
                    "step %d, %s: Kafka %s, TernMQ %s, for %.500s"
                            .formatted(number, path, expected.get(path), actual.get(path), step.request()));
        }
    }
}

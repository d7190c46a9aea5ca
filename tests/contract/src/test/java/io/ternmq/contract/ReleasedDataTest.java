package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.ternmq.Credentials;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.fixtures.SearchPath;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The data directory of a release opens whole, and REST, the command line and the metrics report on it what the release
 * reported, also once it is finalized and opened again. They may report more. The script {@code write-released} makes the fixtures.
 */
class ReleasedDataTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String OLDEST = "83decbb4";

    /** The soak opens their data. CI opens that of the oldest release, and of every release that is not listed. */
    private static final List<String> INTERMEDIATE =
            List.of("d2330f2a", "172e93246", "46f16c1f5", "736af1fd0", "084f3c196", "e82c97455");

    /** Fields whose value depends on when the test runs. They only have to be present. */
    private static final Set<String> TIME_DEPENDENT =
            Set.of("lagSeconds", "sentPerSecond", "givenPerSecond", "sentLastHour", "checks", "nextCheck");

    private static final Pattern LABEL_VALUE = Pattern.compile("=\"(?:[^\"\\\\]|\\\\.)*+\"");

    private final SoftAssertions softly = new SoftAssertions();

    @ParameterizedTest
    @ValueSource(strings = {OLDEST + "-server", OLDEST + "-cluster"})
    void theOldestDataOpensWhole(String fixture, @TempDir Path directory) throws Exception {
        assertOpensWhole(fixture, directory, List.of());
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("laterFixtures")
    void laterDataOpensWhole(String fixture, @TempDir Path directory) throws Exception {
        assumeTrue(SearchPath.find("faketime").isPresent(), "faketime is not installed");
        assertOpensWhole(fixture, directory, ReleasedServer.onTheDayAfter(fixture));
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource("intermediateFixtures")
    void intermediateDataOpensWhole(String fixture, @TempDir Path directory) throws Exception {
        laterDataOpensWhole(fixture, directory);
    }

    static Stream<String> intermediateFixtures() {
        return INTERMEDIATE.stream().flatMap(release -> Stream.of(release + "-server", release + "-cluster"));
    }

    static List<String> laterFixtures() throws IOException {
        try (Stream<Path> files = Files.list(ReleasedServer.FIXTURES)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".txt") && !name.startsWith(OLDEST))
                    .filter(name -> INTERMEDIATE.stream().noneMatch(name::startsWith))
                    .map(name -> name.replace(".txt", ""))
                    .sorted()
                    .toList();
        }
    }

    private void assertOpensWhole(String fixture, Path directory, List<String> launcher) throws Exception {
        List<String> recorded = Files.readAllLines(ReleasedServer.FIXTURES.resolve(fixture + ".txt"));
        boolean hasMosquitto = ReleasedServer.isMosquittoInstalled();
        try (ReleasedServer server = new ReleasedServer(fixture, directory, launcher)) {
            server.logIn();
            responsesAreAsRecorded(server, fixture, recorded);
            server.runTern("upgrade finalize");
            responsesAreAsRecorded(server, fixture, recorded);
            server.killAndRestart();
            assertThat(JSON.readTree(server.request("GET", "cluster/upgrade", ""))
                            .path("level")
                            .asInt())
                    .isEqualTo(FeatureLevel.NEWEST.number());
            responsesAreAsRecorded(server, fixture, recorded);
            groupsResumeAtTheirOffsets(server);
            orderingKeysKeepTheirPartition(server);
            secretsAndGrantsApply();
            if (hasMosquitto) {
                mqttSessionsAndRetainedMessagesSurvive(server);
            }
            metricsKeepTheirNamesAndLabels(server, recorded);
            pendingMessagesCanBeDelivered(server);
        } catch (AssertionError failure) {
            softly.collectAssertionError(failure);
        }
        softly.assertAll();
        assumeTrue(hasMosquitto, "mosquitto_sub is not installed");
    }

    private void responsesAreAsRecorded(ReleasedServer server, String fixture, List<String> recorded) throws Exception {
        for (String line : recorded) {
            String[] parts = line.split("\t", 2);
            String[] request = parts[0].split(" ", 2);
            if (parts[0].equals("GET definitions")) { // an export has other names now, but applying it shows the same
                // The releases exported no more retry delays than retriesMax.
                String whole = parts[1].replace("\"retryDelaysMs\":[10000]", "\"retryDelaysMs\":[10000,60000]");
                JsonNode plan = JSON.readTree(server.request("POST", "definitions/apply?preview", whole));
                softly.assertThat(plan.get("changes").toString() + plan.get("unlisted"))
                        .as("%s: %s", fixture, parts[0])
                        .isEqualTo("[][]");
            } else if (request.length == 2) {
                String response = request[0].equals("tern")
                        ? server.runTern(request[1] + " --json")
                        : server.request(request[0], request[1], "");
                JsonNode expected =
                        fixture.startsWith(OLDEST) ? corrected(parts[0], values(parts[1])) : values(parts[1]);
                softly.assertThat(differences("", expected, values(response)))
                        .as("%s: %s", fixture, parts[0])
                        .isEmpty();
            }
        }
    }

    /** Applies the deliberate changes since the release to a recorded response. */
    private static JsonNode corrected(String request, JsonNode recorded) {
        if (request.equals("tern topic list")) {
            // The release listed MQTT's internal topics without --all.
            ((ArrayNode) recorded.get(0))
                    .removeIf(topic -> topic.get("topic").asText().startsWith("TERN_MQTT_"));
        } else if (request.startsWith("GET groups")) {
            // With several shards, the release listed a group's topics by shard instead of by name.
            for (JsonNode topics : recorded.findValues("topics")) {
                List<JsonNode> sorted = topics.valueStream()
                        .sorted(Comparator.comparing(topic -> topic.get("topic").asText()))
                        .toList();
                ((ArrayNode) topics).removeAll().addAll(sorted);
            }
            // The release listed at most five retry delays, and no more than retriesMax.
            for (JsonNode group : recorded.findParents("retryDelays")) {
                ArrayNode delays = (ArrayNode) group.get("retryDelays");
                String rest = delays.isEmpty() ? "10S 1M" : "4M 5M 6M 7M 8M 9M 10M 20M 30M 1H 2H";
                List.of(rest.split(" ")).forEach(delay -> delays.add("PT" + delay));
            }
        }
        return recorded;
    }

    private static void groupsResumeAtTheirOffsets(ReleasedServer server) throws Exception {
        assertThat(consume(server, "billing", "orders", 6))
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(6, 12).mapToObj(i -> "order " + i).toList());
    }

    private static void orderingKeysKeepTheirPartition(ReleasedServer server) throws Exception {
        for (JsonNode old : items(server, "GET", "topics/orders/messages")) {
            String key = old.at("/properties/__SHARDINGKEY").asText();
            JsonNode receipt = JSON.readTree(
                    server.request("POST", "topics/orders/messages?ordering-key=" + key, "{\"body\": \"later\"}"));
            assertThat(List.of(receipt.path("broker"), receipt.path("partition")))
                    .as(key)
                    .containsExactly(old.path("broker"), old.path("partition"));
        }
    }

    private static void secretsAndGrantsApply() {
        try (TernMQ shop = TernMQ.at("tern://" + ReleasedServer.ADDRESS)
                .credentials(new Credentials("shop", "secret-of-shop"))
                .set("request.timeout", "30s")
                .open()) {
            assertThat(PatientSends.of(shop)
                            .send(Message.to("orders").body("granted"))
                            .id())
                    .isNotEmpty();
            assertThatThrownBy(() ->
                            PatientSends.of(shop).send(Message.to("payments").body("not granted")))
                    .isInstanceOf(TernMQException.class)
                    .hasMessageContaining("shop");
        }
    }

    private static void mqttSessionsAndRetainedMessagesSurvive(ReleasedServer server) throws Exception {
        assertThat(server.runMosquittoSub("-i display -c -t unrelated -C 2").lines())
                .containsExactlyInAnyOrder("21.5", "19.0");
        assertThat(server.runMosquittoSub("-t sensors/+/name -C 2").lines())
                .containsExactlyInAnyOrder("kitchen", "cellar");
    }

    private static void pendingMessagesCanBeDelivered(ReleasedServer server) throws Exception {
        JsonNode half = items(server, "GET", "transactions").get(0);
        String shard = half.has("broker") ? "?broker=" + half.get("broker").asText() : "";
        server.request("POST", "transactions/" + half.get("id").asText() + "/commit" + shard, "");
        assertThat(consume(server, "auditors", "receipts", 1)).containsExactly("paid");

        String handle = items(server, "GET", "timed-messages").at("/0/handle").asText();
        server.request("POST", "timed-messages/" + handle + "/move", "{}");
        server.request("POST", "schedules/report/run", "");
        assertThat(consume(server, "auditors", "reminders", 2)).containsExactlyInAnyOrder("in ten years", "report");

        server.request("POST", "groups/ledger/dead-letters/redrive", "{}");
        assertThat(consume(server, "ledger", "payments", 2)).containsExactlyInAnyOrder("unreadable", "garbled");
    }

    private static void metricsKeepTheirNamesAndLabels(ReleasedServer server, List<String> recorded) {
        List<Set<String>> released = recorded.stream()
                .filter(line -> line.startsWith("metric\t"))
                .map(line -> nameAndLabels(line.substring("metric\t".length())))
                .toList();
        Awaitility.await().atMost(ReleasedServer.TIMEOUT).untilAsserted(() -> {
            Set<Set<String>> missing = new HashSet<>(released);
            server.request("GET", "/metrics", "").lines().forEach(line -> missing.remove(nameAndLabels(line)));
            assertThat(missing).as("missing series").isEmpty();
        });
    }

    private static Set<String> nameAndLabels(String series) {
        String bare = LABEL_VALUE.matcher(series).replaceAll("").split(" ", 2)[0];
        return Set.copyOf(List.of(bare.split("[{},]")));
    }

    /** Takes and acknowledges at least {@code count} messages, and returns their bodies. */
    private static List<String> consume(ReleasedServer server, String group, String topic, int count) {
        List<String> bodies = new ArrayList<>();
        Awaitility.await(count + " messages of " + topic)
                .atMost(ReleasedServer.TIMEOUT)
                .until(() -> {
                    for (JsonNode taken : items(server, "POST", "groups/" + group + "/take?count=32&topic=" + topic)) {
                        bodies.add(taken.at("/message/body").asText());
                        server.request("POST", "leases/" + taken.get("lease").asText() + "/acknowledge", "");
                    }
                    return bodies.size() >= count;
                });
        return bodies;
    }

    private static JsonNode items(ReleasedServer server, String method, String path) throws Exception {
        return JSON.readTree(server.request(method, path, "")).get("items");
    }

    /** Commands print one JSON value, or one for each message. */
    private static JsonNode values(String text) throws IOException {
        return JSON.createArrayNode()
                .addAll(JSON.readerFor(JsonNode.class)
                        .<JsonNode>readValues(JSON.createParser(text))
                        .readAll());
    }

    /** Lists where {@code actual} lacks or contradicts a part of {@code expected}. */
    private static List<String> differences(String path, JsonNode expected, JsonNode actual) {
        List<String> found = new ArrayList<>();
        if (expected.isObject() && actual.isObject()) {
            for (Map.Entry<String, JsonNode> field : expected.properties()) {
                if (!TIME_DEPENDENT.contains(field.getKey()) || !actual.has(field.getKey())) {
                    found.addAll(
                            differences(path + "/" + field.getKey(), field.getValue(), actual.path(field.getKey())));
                }
            }
        } else if (path.endsWith("/alertRules") && actual.isArray()) { // later versions add built-in rules
            for (JsonNode rule : expected) {
                JsonNode same = actual.valueStream()
                        .filter(other -> other.path("name").equals(rule.path("name")))
                        .findFirst()
                        .orElse(actual.path("missing"));
                found.addAll(differences(path + "/" + rule.path("name").asText(), rule, same));
            }
        } else if (path.endsWith("/partitions") && expected.isArray() && actual.size() > expected.size()) {
            // The release left out the shards in which a group has no offset.
            for (int i = 0; i < actual.size(); i++) {
                if (i < expected.size()) {
                    found.addAll(differences(path + "/" + i, expected.get(i), actual.get(i)));
                } else if (actual.get(i).has("offset")) {
                    found.add(path + ": unexpected " + actual.get(i));
                }
            }
        } else if (expected.isArray() && actual.isArray() && expected.size() == actual.size()) {
            for (int i = 0; i < expected.size(); i++) {
                found.addAll(differences(path + "/" + i, expected.get(i), actual.get(i)));
            }
        } else if (!expected.equals(actual)) {
            found.add(path + ": expected " + expected + " but was " + (actual.isMissingNode() ? "missing" : actual));
        }
        return found;
    }
}

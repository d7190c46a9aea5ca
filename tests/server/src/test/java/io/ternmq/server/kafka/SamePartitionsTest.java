package io.ternmq.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.client.json.JsonObject;
import io.ternmq.server.NodePorts;
import io.ternmq.server.PatientClient;
import io.ternmq.server.cli.CommandRun;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's producer writes to five partitions on three shards, and each record's body names its partition and offset. */
@Tag("slow")
class SamePartitionsTest {
    private static final String TOPIC = "shop.orders";
    private static final String MESSAGES = "topics/" + TOPIC + "/messages";
    private static final List<Integer> NUMBERS = List.of(0, 1, 2, 3, 4);
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static KafkaSetup server;
    private static TernMQ mq;
    private static String httpUrl;

    /** Partition {@code p} gets {@code p + 1} records, so its end offset identifies it too. */
    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        int httpPort = NodePorts.find(1).get(0);
        httpUrl = "http://127.0.0.1:" + httpPort;
        server = KafkaSetup.server(folder, 3, "http.enabled=true", "http.port=" + httpPort);
        mq = PatientClient.open(server.url());
        for (String topic : List.of(TOPIC, "sent")) {
            tern("topic create " + topic + " --partitions 5");
        }
        try (var producer = server.producer()) {
            for (int partition : NUMBERS) {
                for (int offset = 0; offset <= partition; offset++) {
                    byte[] body = place(partition, offset).getBytes(StandardCharsets.UTF_8);
                    producer.send(new ProducerRecord<>(TOPIC, partition, new byte[] {'k'}, body))
                            .get();
                }
            }
        }
        for (String group : List.of("billing", "moved", "rest")) {
            tern("group create " + group);
            tern("group reset " + group + " --topic " + TOPIC + " --to earliest");
        }
    }

    @AfterAll
    static void stop() {
        mq.close();
        server.close();
    }

    private static String place(long partition, long offset) {
        return partition + ":" + offset;
    }

    private static Named<Supplier<Stream<String>>> view(String name, Supplier<Stream<String>> places) {
        return Named.of(name, places);
    }

    static Stream<Named<Supplier<Stream<String>>>> ends() {
        return Stream.of(
                view(
                        "topic describe",
                        () -> places(tern("topic describe " + TOPIC).get(0), "queues", "partition", "end")),
                view(
                        "group describe",
                        () -> places(tern("group describe billing").get(0), "queues", "partition", "end")),
                view(
                        "group reset",
                        () -> places(
                                tern("group reset moved --to latest --topic " + TOPIC)
                                        .get(0),
                                "queues",
                                "partition",
                                "offset")),
                view(
                        "REST partitions",
                        () -> places(
                                rest("topics/" + TOPIC + "/partitions", ""), "items", "partitionNumber", "endOffset")),
                view(
                        "REST group",
                        () -> places(
                                rest("groups/billing", "").objects("topics").get(0),
                                "partitions",
                                "partitionNumber",
                                "endOffset")),
                view("Admin", () -> {
                    try (Reader reader =
                            mq.reader(TOPIC).startAt(StartAt.LATEST).open()) {
                        return mq.admin().topic(TOPIC).orElseThrow().partitions().stream()
                                .map(each -> place(number(each), reader.position(each)))
                                .toList()
                                .stream();
                    }
                }));
    }

    private static Stream<String> places(JsonObject json, String list, String number, String offset) {
        return json.objects(list).stream().map(row -> place(row.number(number, -1), row.number(offset, -1)));
    }

    @ParameterizedTest
    @MethodSource("ends")
    void everyInterfaceListsTheSamePartitions(Supplier<Stream<String>> ends) {
        assertThat(ends.get()).containsExactlyInAnyOrder("0:1", "1:2", "2:3", "3:4", "4:5");
    }

    @Test
    void everyInterfaceCountsFive() {
        try (var consumer = server.consumer()) {
            assertThat(consumer.partitionsFor(TOPIC)).hasSize(5);
        }
        assertThat(rest("topics/" + TOPIC, "").number("totalPartitions", 0)).isEqualTo(5);
        assertThat(run("topic create five --partitions 5", server.url(), 0).out())
                .contains("has 5 partitions");
        assertThat(run("topic list", server.url(), 0).out()).containsPattern(TOPIC + " +5 ");
    }

    static Stream<Named<Supplier<Stream<String>>>> messages() {
        return Stream.of(
                view("list", () -> printed(tern("list " + TOPIC))),
                view("list by key", () -> printed(tern("list --key k " + TOPIC))),
                view(
                        "list over HTTP",
                        () -> printed(run("list --json " + TOPIC, httpUrl, 0)
                                .out()
                                .lines()
                                .map(JsonObject::read)
                                .toList())),
                view("sub", () -> printed(tern("sub --group cli --from earliest --count 15 " + TOPIC))),
                view(
                        "REST browse",
                        () -> rest(MESSAGES, "").objects("items").stream()
                                .map(each -> checked(each, "partitionNumber"))),
                view(
                        "Admin",
                        () -> mq.admin().messages(TOPIC).withKey("k", 100).stream()
                                .map(SamePartitionsTest::checked)),
                view("Reader", () -> {
                    try (Reader reader =
                            mq.reader(TOPIC).startAt(StartAt.EARLIEST).open()) {
                        return reader.read(100, WAIT).stream().map(SamePartitionsTest::checked);
                    }
                }),
                view("consumer", () -> {
                    List<ReceivedMessage> handled = new CopyOnWriteArrayList<>();
                    Subscription consumer = mq.consumer("java")
                            .startAt(StartAt.EARLIEST)
                            .on(TOPIC, handled::add)
                            .start();
                    try (consumer) {
                        await().atMost(WAIT).until(() -> handled.size() == 15);
                    }
                    return handled.stream().map(SamePartitionsTest::checked);
                }));
    }

    private static Stream<String> printed(List<JsonObject> lines) {
        return lines.stream().map(line -> checked(line, "partition"));
    }

    private static String checked(JsonObject message, String number) {
        return assertThat(place(message.number(number, -1), message.number("offset", -1)))
                .isEqualTo(message.text("body", ""))
                .actual();
    }

    private static String checked(ReceivedMessage message) {
        return assertThat(place(number(message.partition()), message.offset()))
                .isEqualTo(message.text())
                .actual();
    }

    @ParameterizedTest
    @MethodSource("messages")
    void everyMessageTellsItsPartition(Supplier<Stream<String>> places) {
        assertThat(places.get()).hasSize(15).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void aMessageIsFoundByItsPartitionAndOffset(int number) {
        String last = place(number, number);

        assertThat(printed(tern("list " + TOPIC + " --partition " + number + " --from-offset " + number)))
                .containsExactly(last);
        assertThat(places(
                        rest(MESSAGES + "?partition-number=" + number + "&offset=" + number, ""),
                        "items",
                        "partitionNumber",
                        "offset"))
                .containsExactly(last);
        assertThat(mq.admin().messages(TOPIC).find(number, number).map(ReceivedMessage::text))
                .contains(last);
        assertThat(mq.admin().messages(TOPIC).find(number, number + 1L)).isEmpty();
    }

    @Test
    void offsetsAreMovedByPartition() {
        tern("group reset rest --partition 4 --offset 2 --topic " + TOPIC);
        tern("group skip rest --partition 4 --offset 2 --topic " + TOPIC);
        String body = "{\"topic\": \"" + TOPIC + "\", \"partitionNumber\": 3, \"offset\": 3}";
        rest("groups/rest/reset", body);
        rest("groups/rest/skip", body);
        mq.admin()
                .reset(
                        "rest",
                        mq.admin().partitionNumbers(TOPIC).keySet().stream()
                                .filter(each -> number(each) == 2)
                                .findFirst()
                                .orElseThrow(),
                        1);

        try (var consumer = server.consumer("group.id=rest")) {
            assertThat(NUMBERS.stream()
                            .map(number -> new TopicPartition(TOPIC, number))
                            .map(each ->
                                    consumer.committed(Set.of(each)).get(each).offset()))
                    .containsExactly(0L, 0L, 1L, 4L, 3L);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"sent", "auto-created"})
    void aReceiptTellsThePartition(String topic) {
        for (int i = 0; i < 6; i++) {
            var receipt = mq.send(Message.to(topic).key("k" + i).body("java"));
            assertStored(topic, number(receipt.partition()), receipt.offset(), receipt.id());
            JsonObject printed =
                    tern("pub " + topic + " --body cli --key k" + i).get(0);
            assertStored(topic, printed.number("partition", -1), printed.number("offset", -1), printed.text("id", ""));
            for (String query : List.of("", "?ordering-key=k" + i)) {
                JsonObject posted = rest("topics/" + topic + "/messages" + query, "rest");
                assertStored(
                        topic,
                        posted.number("partitionNumber", -1),
                        posted.number("offset", -1),
                        posted.text("id", ""));
            }
        }
    }

    private static int number(Partition partition) {
        return mq.admin().partitionNumbers(partition.topic()).getOrDefault(partition, -1);
    }

    private static void assertStored(String topic, long partition, long offset, String id) {
        assertThat(mq.admin().messages(topic).find((int) partition, offset).map(ReceivedMessage::id))
                .contains(id);
    }

    @Test
    void anUnknownPartitionIsRejectedWithTheValidOnes() {
        assertThat(run("list --partition 5 " + TOPIC, server.url(), 2).err()).contains("'5' (expected: 0..4)");
        assertThat(rest(MESSAGES + "?partition-number=5", "").text("detail", ""))
                .contains("5 (expected: 0..4)");
        assertThatThrownBy(() -> mq.admin().messages(TOPIC).find(-1, 0)).hasMessageContaining("-1 (expected: 0..4)");
    }

    private static List<JsonObject> tern(String command) {
        return run(command + " --json", server.url(), 0)
                .out()
                .lines()
                .map(JsonObject::read)
                .toList();
    }

    private static CommandRun run(String command, String url, int status) {
        var tern = new CommandRun();
        assertThat(tern.run((command + " --connect " + url).split(" ")))
                .as(tern::err)
                .isEqualTo(status);
        return tern;
    }

    /** @param body empty for a GET */
    private static JsonObject rest(String path, String body) {
        var request =
                HttpRequest.newBuilder(URI.create(httpUrl + "/api/v1/" + path)).version(HttpClient.Version.HTTP_1_1);
        if (!body.isEmpty()) {
            request.POST(HttpRequest.BodyPublishers.ofString(body));
        }
        String response = HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
        return JsonObject.read(response.isEmpty() ? "{}" : response);
    }
}

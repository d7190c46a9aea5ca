package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.AllocationStrategies;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.QueueSelectors;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import io.ternmq.server.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server's retention time deletes only what nobody is owed, whichever client is owed it. */
@Tag("slow")
class OwedMessagesTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(50);

    @TempDir
    private Path folder;

    private final AtomicLong aheadMs = new AtomicLong();
    private int port;
    private TernServer server;
    private TernMQ mq;
    private HttpApi api;
    private int round;

    private void start(String... settings) throws IOException {
        port = port == 0 ? NodePorts.find(1).get(0) : port;
        String[] all = Stream.concat(
                        Stream.of(
                                "broker.port=" + port,
                                "http.port=" + (port - 3),
                                "server.shards=2",
                                "grpc.enabled=false",
                                "mqtt.enabled=false",
                                "log.segment-size=64KiB"),
                        Stream.of(settings))
                .toArray(String[]::new);
        server = TernServer.start(
                ServerFixture.settings(folder, all),
                () -> SystemEpochClock.INSTANCE.time() + aheadMs.get(),
                () -> SystemNanoClock.INSTANCE.nanoTime() + TimeUnit.MILLISECONDS.toNanos(aheadMs.get()));
        api = new HttpApi(port - 3, "");
        mq = TernMQ.open("tern://127.0.0.1:" + port);
    }

    @AfterEach
    void stop() {
        mq.close();
        server.close();
    }

    @Test
    void groupsHoldFromTheirSubscriptionAndOthersHoldNothing() throws Exception {
        start("log.retention-time=1s");
        List<String> held = List.of("by.kafka", "by-offset");
        Stream.concat(held.stream(), Stream.of("broadcast", "read"))
                .forEach(topic -> mq.admin().putTopic(topic, 1));
        try (var consumer = kafka("billing", "classic", "earliest")) {
            consumer.subscribe(List.of("by.kafka"));
            eventually(() -> {
                consumer.poll(POLL);
                assertThat(consumer.assignment()).hasSize(2);
            });
        }
        mq.consumer("shipping")
                .allocate(AllocationStrategies.average())
                .on("by-offset", message -> {})
                .start()
                .close();
        mq.consumer("caches").broadcast().on("broadcast", message -> {}).start().close();
        Stream.concat(held.stream(), Stream.of("broadcast", "read")).forEach(topic -> send(topic, 4));
        peek("read", 4);

        outliveRetention();
        eventually(() -> assertThat(count("broadcast") + count("read")).isZero());
        for (String topic : held) {
            assertThat(count(topic)).as(topic).isEqualTo(4);
        }
        eventually(() -> assertThat(problems("backlog-overdue"))
                .map(problem -> problem.get("subject").asText() + " " + problem.at("/waiting/messages"))
                .containsExactlyInAnyOrder("billing 4", "shipping 4"));
        assertThat(problems("backlog-overdue").get(0).toString()).contains("KiB", "tern group remove-topic");

        tern("group", "remove-topic", "billing", "by.kafka");
        tern("group", "delete", "shipping");
        eventually(() -> assertThat(count("by.kafka") + count("by-offset")).isZero());
        eventually(() -> assertThat(problems("backlog-overdue")).isEmpty());
    }

    @Test
    void deadLettersStayUntilTheyAreRetried() throws Exception {
        start("log.retention-time=1s");
        mq.admin().putTopicWithTotal("payments", 1, Map.of());
        String letters = mq.admin().deadLetterTopic("ledger");
        try (Receiver receiver = mq.receiver("ledger", "payments").open()) {
            send("payments", 2);
            eventually(() -> {
                receiver.receive(2, Duration.ofMinutes(9), POLL).forEach(Lease::deadLetter);
                assertThat(mq.admin().unresolvedDeadLetters()).containsEntry("ledger", 2L);
            });
        }
        outliveRetention();
        eventually(() -> assertThat(count("payments")).isZero());

        assertThat(mq.admin().deadLetters("ledger").retryAll()).isEqualTo(2);
        assertThat(api.get("groups/ledger").get("lagMessages").asInt()).isEqualTo(2);
        eventually(() -> assertThat(count(letters.replace("%", "%25"))).isZero());

        outliveRetention();
        try (Receiver receiver = mq.receiver("ledger", "payments").open()) {
            List<Lease> retries = new ArrayList<>();
            eventually(() -> {
                retries.addAll(receiver.receive(2, Duration.ofHours(1), POLL));
                assertThat(retries).hasSize(2);
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aKafkaGroupConsumesOnlyWhatItHasRead(String protocol) throws Exception {
        start();
        for (String start : List.of("latest", "earliest")) {
            mq.admin().putTopic(start, 1, Map.of("retention.time", "consumed"));
            send(start, 4);
            peek(start, 4);
            try (var consumer = kafka(start, protocol, start)) {
                consumer.subscribe(List.of(start));
                await().atMost(PATIENCE).pollInSameThread().until(() -> {
                    consumer.poll(POLL);
                    return consumer.assignment().size() == 2
                            && consumer.assignment().stream()
                                            .mapToLong(consumer::position)
                                            .sum()
                                    == 4;
                });
                consumer.commitSync();
            }
        }
        eventually(() -> assertThat(count("earliest")).isZero());
        assertThat(count("latest")).isEqualTo(4);

        tern("group", "reset", "latest", "--topic", "latest", "--to", "earliest");
        tern("group", "reset", "latest", "--topic", "latest", "--to", "latest");
        eventually(() -> assertThat(count("latest")).isZero());
    }

    @Test
    void theRetentionTimeIsStoredWithTheDataAndALossStaysAProblem() throws Exception {
        start("log.retention-time=90d");
        mq.admin().putTopic("quotes", 1, Map.of("retention.time", "1s"));
        mq.admin().configureGroup("pricing", settings -> settings);
        tern("group", "reset", "pricing", "--topic", "quotes", "--to", "earliest");
        send("quotes", 4);
        eventually(() -> assertThat(count("quotes")).isZero());
        stop();

        start();
        assertThat(tern("settings", "list")).containsPattern("log.retention-time +90d");
        assertThat(problems("messages-expired"))
                .map(problem -> problem.get("detail").asText())
                .singleElement()
                .asString()
                .contains("4 messages that pricing had not consumed");
        stop();

        start("log.retention-time=30d");
        eventually(() -> assertThat(tern("settings", "list")).containsPattern("log.retention-time +30d"));
        stop();
        start();
        assertThat(tern("settings", "list")).containsPattern("log.retention-time +30d");
    }

    private KafkaConsumer<String, String> kafka(String group, String protocol, String start) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers", "127.0.0.1:" + server.kafkaPort(),
                        "group.id", group,
                        "group.protocol", protocol,
                        "auto.offset.reset", start,
                        "enable.auto.commit", false),
                new StringDeserializer(),
                new StringDeserializer());
    }

    /** Reads a topic as Kafka's tools do, without a group. */
    private void peek(String topic, int count) {
        Map<String, Object> settings = Map.of("bootstrap.servers", "127.0.0.1:" + server.kafkaPort());
        try (var reader = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            reader.assign(List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1)));
            reader.seekToBeginning(reader.assignment());
            var readCount = new AtomicLong();
            await().atMost(PATIENCE)
                    .pollInSameThread()
                    .until(() -> readCount.addAndGet(reader.poll(POLL).count()) == count);
        }
    }

    private void send(String topic, int count) {
        var producer = mq.producer().selector(QueueSelectors.inTurn()).open();
        for (int i = 0; i < count; i++) {
            byte[] body = new byte[topic.startsWith("clicks") ? 30_000 : 10];
            new Random(i).nextBytes(body); // so that compression does not keep it from filling segments
            producer.send(Message.to(topic).body(body));
        }
    }

    /** Waits until retention has deleted newer messages than the present ones in both shards. */
    private void outliveRetention() {
        String topic = "clicks-" + round++;
        mq.admin().putTopic(topic, 1);
        send(topic, 16);
        eventually(() -> assertThat(count(topic)).isLessThan(8));
    }

    private int count(String topic) throws Exception {
        return api.get("topics/" + topic).get("messages").intValue();
    }

    private List<JsonNode> problems(String kind) throws Exception {
        List<JsonNode> found = new ArrayList<>();
        api.get("problems").get("items").forEach(found::add);
        found.removeIf(problem -> !problem.get("kind").asText().equals(kind));
        return found;
    }

    private String tern(String... words) {
        var run = new CommandRun();
        String[] arguments = Stream.concat(Stream.of(words), Stream.of("--connect", "127.0.0.1:" + port))
                .toArray(String[]::new);
        assertThat(run.run(arguments)).as(run::err).isZero();
        return run.out();
    }

    /** Lets time pass faster, and wakes the shards so that they see it. */
    private void eventually(ThrowingRunnable check) {
        await().atMost(PATIENCE).pollInSameThread().untilAsserted(() -> {
            try {
                check.run();
            } catch (AssertionError notYet) {
                aheadMs.addAndGet(1_000);
                api.get("groups");
                throw notYet;
            }
        });
    }
}

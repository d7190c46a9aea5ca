package io.ternmq.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.server.ClusteredServer;
import io.ternmq.server.Clusters;
import io.ternmq.server.NodePorts;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.TernServer;
import io.ternmq.server.cli.CommandRun;
import io.ternmq.server.settings.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Consumers read messages that the server then loses, and come back only after new ones have taken their offsets. */
@Tag("soak")
class ReusedOffsetsTest {
    private static final String TOPIC = "orders";
    private static final Duration POLL = Duration.ofMillis(50);

    private final CommandRun tern = new CommandRun();
    private final List<Integer> ports;
    private final String url;
    private final Map<String, Supplier<Stream<String>>> consumers = new TreeMap<>();
    private final Deque<AutoCloseable> clients = new ArrayDeque<>();
    private AutoCloseable server = () -> {};

    @TempDir
    private Path folder;

    enum Loss {
        RESTORE,
        RESCUE,
        RECREATION
    }

    ReusedOffsetsTest() throws IOException {
        ports = NodePorts.find(2);
        url = "tern://127.0.0.1:" + ports.get(0);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
        server.close();
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    void everyConsumerGetsExactlyTheNewMessages(Loss loss) throws Exception {
        start("data", loss);
        run("topic", "create", TOPIC, "--queues", "1", "--connect", url);
        List<String> kept = send("kept", 10);
        if (loss == Loss.RESCUE) {
            server.close();
            copy("data", "data1");
            start("data", loss);
        } else {
            run("backup", path("backup"), "--connect", url);
        }
        TernMQ mq = keep(PatientClient.open(url));
        Reader late =
                keep(mq.reader(TOPIC).group("late").startAt(StartAt.EARLIEST).open());
        addConsumers(mq);
        expect(kept);
        expect(send("lost", 10));
        assertThat(late.read(100, POLL)).hasSize(20);

        for (int round = 1; round <= (loss == Loss.RESCUE ? 1 : 2); round++) {
            lose(loss, "data" + round);
            expect(send("new" + round, 25 * round));
        }

        late.commit();
        try (Reader next = mq.reader(TOPIC).group("late").open()) {
            assertThat(next.position(next.partitions().get(0))).isEqualTo(loss == Loss.RECREATION ? 0 : kept.size());
        }
    }

    @Test
    void aRestoreRemovesTheMembersOfGroups() throws Exception {
        start("data", Loss.RESTORE);
        run("topic", "create", TOPIC, "--queues", "1", "--connect", url);
        KafkaConsumer<String, String> member = kafka(Map.of("group.id", "billing"));
        member.subscribe(List.of(TOPIC));
        expect(send("kept", 10));
        member.commitSync();
        run("backup", path("backup"), "--connect", url);
        expect(send("lost", 10));
        // Without an epoch, as older clients commit.
        var beyond = Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(20));

        lose(Loss.RESTORE, "restored");
        List<String> sent = send("new", 25);

        assertThatThrownBy(() -> member.commitSync(beyond)).isInstanceOf(CommitFailedException.class);
        expect(sent);
    }

    @Test
    void aConsumerResumesAtAnOffsetThatWasCommittedWithTheEpochOfAnotherCluster() throws Exception {
        start("data", Loss.RESTORE);
        run("topic", "create", TOPIC, "--queues", "1", "--connect", url);
        List<String> sent = send("kept", 10);
        var partition = new TopicPartition(TOPIC, 0);
        kafka(Map.of("group.id", "moved")).commitSync(Map.of(partition, new OffsetAndMetadata(4, Optional.of(7), "")));

        kafka(Map.of("group.id", "moved")).assign(List.of(partition));

        expect(sent.subList(4, 10));
    }

    private void lose(Loss loss, String data) throws Exception {
        if (loss == Loss.RECREATION) {
            run("topic", "delete", TOPIC, "--yes", "--connect", url);
            run("topic", "create", TOPIC, "--queues", "1", "--connect", url);
            return;
        }
        long second = Instant.now().getEpochSecond();
        server.close();
        if (loss == Loss.RESCUE) {
            run("cluster", "rescue", "--data", path(data), "--yes");
        } else {
            run("restore", path("backup"), "--data", path(data));
        }
        await().until(() -> Instant.now().getEpochSecond() > second); // the resolution of epochs
        start(data, loss);
    }

    private void addConsumers(TernMQ mq) {
        kafka(Map.of()).assign(List.of(new TopicPartition(TOPIC, 0)));
        Reader reader = keep(mq.reader(TOPIC).startAt(StartAt.EARLIEST).open());
        consumers.put("reader", () -> reader.read(100, POLL).stream().map(ReceivedMessage::text));
        consumers.put("offsets file", () -> {
            try (Reader once = mq.reader(TOPIC)
                    .offsetsIn(folder.resolve("reader"))
                    .startAt(StartAt.EARLIEST)
                    .open()) {
                List<ReceivedMessage> read = once.read(100, POLL);
                once.commit();
                return read.stream().map(ReceivedMessage::text);
            }
        });
        consumers.put("broadcast", () -> {
            List<String> handled = new CopyOnWriteArrayList<>();
            Subscription once = mq.consumer("all")
                    .broadcast()
                    .concurrency(1)
                    .offsetsIn(folder.resolve("broadcast"))
                    .startAt(StartAt.EARLIEST)
                    .on(TOPIC, message -> handled.add(message.text()))
                    .start();
            try (once) {
                await().atMost(Duration.ofMinutes(1)).until(() -> !handled.isEmpty());
            }
            return handled.stream();
        });
    }

    private KafkaConsumer<String, String> kafka(Map<String, Object> own) {
        Map<String, Object> settings = new TreeMap<>(own);
        settings.putAll(Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + ports.get(1),
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false));
        var consumer = keep(new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer()));
        consumers.put(
                "Kafka",
                () -> consumer.poll(POLL).records(new TopicPartition(TOPIC, 0)).stream()
                        .map(record -> record.value()));
        return consumer;
    }

    private void expect(List<String> sent) {
        consumers.forEach((name, consumer) -> {
            List<String> received = new ArrayList<>();
            await(name)
                    .atMost(Duration.ofMinutes(1))
                    .pollInSameThread()
                    .ignoreException(UnavailableException.class)
                    .until(() -> {
                        consumer.get().forEach(received::add);
                        return received.contains(sent.get(sent.size() - 1));
                    });
            assertThat(received).as(name).isEqualTo(sent);
        });
    }

    private List<String> send(String prefix, int count) {
        List<String> bodies =
                IntStream.range(0, count).mapToObj(i -> prefix + "-" + i).toList();
        try (TernMQ mq = PatientClient.open(url)) {
            bodies.forEach(body -> mq.send(Message.to(TOPIC).body(body)));
        }
        return bodies;
    }

    private void start(String data, Loss loss, String... more) throws IOException {
        List<String> settings = new ArrayList<>(List.of(more));
        settings.addAll(List.of(
                "broker.port=" + ports.get(0),
                "kafka.port=" + ports.get(1),
                "log.segment-size=16MiB",
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "http.enabled=false"));
        if (loss == Loss.RESCUE) {
            settings.add("cluster.nodes=127.0.0.1:" + ports.get(0));
            settings.add("cluster.shards=1");
            settings.add("cluster.election-timeout=5s");
        }
        ServerConfig config = ServerFixture.settings(folder.resolve(data), settings.toArray(String[]::new));
        server = loss == Loss.RESCUE ? ClusteredServer.start(config) : TernServer.start(config);
        Clusters.awaitLeaders(List.of(server));
        await().atMost(Duration.ofMinutes(1)).until(() -> tern.run("topic", "list", "--connect", url) == 0);
    }

    /** Makes the directory of a node that has fallen behind. */
    private void copy(String from, String to) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve(from))) {
            for (Path file : files.toList()) {
                Files.copy(file, folder.resolve(to).resolve(folder.resolve(from).relativize(file)));
            }
        }
    }

    private <T extends AutoCloseable> T keep(T client) {
        clients.push(client);
        return client;
    }

    private String path(String name) {
        return folder.resolve(name).toString();
    }

    private void run(String... arguments) {
        assertThat(tern.run(arguments)).as(() -> tern.out() + tern.err()).isZero();
    }
}

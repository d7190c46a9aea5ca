package io.ternmq.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.backup.BackupPacer;
import io.ternmq.backup.BackupStore;
import io.ternmq.backup.BackupWriter;
import io.ternmq.kafka.api.AddOffsetsToTxnApi;
import io.ternmq.kafka.api.EndTxnApi;
import io.ternmq.kafka.api.InitProducerIdApi;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.server.NodePorts;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.TernServer;
import io.ternmq.server.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's producers move money between accounts in three shards while backups run. */
@Tag("soak")
class TransactionBackupTest {
    private static final String TOPIC = "accounts";
    private static final List<String> TELLERS = List.of("ann", "bob");
    private static final List<String> AMOUNTS = List.of("-3", "1", "2");
    private static final List<TopicPartition> ACCOUNTS = IntStream.range(0, 3)
            .mapToObj(number -> new TopicPartition(TOPIC, number))
            .toList();
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final CommandRun tern = new CommandRun();
    private final Set<String> committed = ConcurrentHashMap.newKeySet();
    private final List<KafkaProducer<String, String>> producers = new ArrayList<>();
    private final List<Integer> ports;
    private final String url;
    private volatile boolean isTransferring = true;
    private TernServer server;

    @TempDir
    private Path folder;

    TransactionBackupTest() throws IOException {
        ports = NodePorts.find(2);
        url = "tern://127.0.0.1:" + ports.get(0);
    }

    @AfterEach
    void close() throws Exception {
        producers.forEach(producer -> producer.close(Duration.ZERO));
        server.close();
    }

    @Test
    void aRestoreHasEachTransferWithItsOffsetsInAllShardsOrInNone() throws Exception {
        start("data", 3);
        run("topic", "create", TOPIC, "--partitions", "3", "--connect", url);
        var tellers =
                CompletableFuture.allOf(TELLERS.stream().map(this::startTeller).toArray(CompletableFuture<?>[]::new));
        Set<String> early;
        Set<String> late;
        Instant until;
        try {
            awaitTransfers(tellers);
            run("backup", path("backup"), "--connect", url);
            early = Set.copyOf(committed);
            awaitTransfers(tellers);
            until = Instant.now().truncatedTo(ChronoUnit.MILLIS);
            awaitTransfers(tellers);
            late = Set.copyOf(committed);
            run("backup", path("backup"), "--connect", url);
        } finally {
            isTransferring = false;
            tellers.join();
        }

        run("restore", path("backup"), "--data", path("whole"));
        assertThat(wholeTransfers("whole")).containsAll(late).isSubsetOf(committed);
        run("restore", path("backup"), "--data", path("earlier"), "--until", until.toString());
        assertThat(wholeTransfers("earlier"))
                .containsAll(early)
                .isSubsetOf(committed)
                .hasSizeLessThan(committed.size());
    }

    @Test
    void aTransferBetweenThePinsOfTwoShardsIsRolledForward() throws Exception {
        start("data", 3);
        run("topic", "create", TOPIC, "--partitions", "3", "--connect", url);
        var store = BackupStore.of(path("backup"), System::currentTimeMillis);
        try (TernMQ mq = PatientClient.open(url);
                var consumer = consumer("ann")) {
            new BackupWriter(
                            EngineMQ.engineOf(mq).serverAdmin(),
                            store,
                            new BackupPacer(0, System::currentTimeMillis),
                            progress -> {
                                if (committed.isEmpty()) {
                                    transfer(producer("ann"), consumer.groupMetadata(), 0);
                                }
                            })
                    .run(0);
        }

        run("restore", path("backup"), "--data", path("restored"));

        assertThat(wholeTransfers("restored")).containsExactly("ann0");
    }

    @Test
    void aRestoreAbortsOpenTransactionsAndFencesTheirProducers() throws Exception {
        start("data", 1);
        run("topic", "create", TOPIC, "--partitions", "1", "--connect", url);
        KafkaProducer<String, String> open = producer("ann");
        KafkaProducer<String, String> idle = producer("bob");
        open.beginTransaction();
        send(open, 0, "key", "undecided");
        idle.beginTransaction();
        send(idle, 0, "key", "committed");
        idle.commitTransaction();
        run("backup", path("backup"), "--connect", url);
        send(open, 0, "key", "lost");
        idle.beginTransaction();
        send(idle, 0, "key", "lost");
        server.close();

        run("restore", path("backup"), "--data", path("restored"));

        try (TernMQ embedded = TernMQ.open("file:" + path("restored"));
                Reader reader = embedded.reader(TOPIC).startAt(StartAt.EARLIEST).open()) {
            assertThat(reader.read(10, PATIENCE)).map(ReceivedMessage::text).containsExactly("committed");
        }
        run("log", "dump", path("restored"));
        assertThat(tern.out()).contains("Marker[queueNo=", "TransactionEnded[").doesNotContain("does not read");
        start("restored", 1);
        KafkaProducer<String, String> successor = producer("ann");
        successor.beginTransaction();
        send(successor, 0, "key", "new");
        for (var survivor : List.of(open, idle)) {
            assertThatThrownBy(survivor::commitTransaction)
                    .isInstanceOf(KafkaException.class)
                    .isNotInstanceOf(TimeoutException.class);
        }
        successor.commitTransaction();
    }

    @Test
    void aCommitCanBeRepeatedAfterARestoreUnlessItMayBeALaterOne() throws Exception {
        start("data", 1);
        run("topic", "create", TOPIC, "--partitions", "1", "--connect", url);
        EndTxnApi.Request onlyCommit = commit("sink-0-17", 1, 3);
        EndTxnApi.Request firstOfMany = commit("billing-1", 1, 3);
        EndTxnApi.Request ownEpoch = commit("own-epoch", 1, 5);
        EndTxnApi.Request sharedEpoch = commit("shared-epoch", 2, 3);
        run("backup", path("backup"), "--connect", url);
        server.close();
        run("restore", path("backup"), "--data", path("restored"));
        start("restored", 1);

        try (var client = new WireClient(ports.get(1))) {
            assertThat(client.call(EndTxnApi.API, 3, onlyCommit).errorCode()).isEqualTo(KafkaError.NONE);
            assertThat(client.call(EndTxnApi.API, 3, ownEpoch).errorCode()).isEqualTo(KafkaError.NONE);
            for (var perhapsLater : List.of(firstOfMany, sharedEpoch)) {
                assertThat(client.call(EndTxnApi.API, 3, perhapsLater).errorCode())
                        .isEqualTo(KafkaError.INVALID_PRODUCER_ID_MAPPING);
            }
            assertThat(begin(client, onlyCommit)).isEqualTo(KafkaError.PRODUCER_FENCED);
        }
    }

    private EndTxnApi.Request commit(String id, int count, int version) throws IOException {
        try (var client = new WireClient(ports.get(1))) {
            var own = client.call(InitProducerIdApi.API, 4, new InitProducerIdApi.Request(id, 600_000, -1, (short) -1));
            var commit = new EndTxnApi.Request(id, own.producerId(), own.producerEpoch(), true);
            for (int i = 0; i < count; i++) {
                assertThat(begin(client, commit)).isEqualTo(KafkaError.NONE);
                assertThat(client.call(EndTxnApi.API, version, commit).errorCode())
                        .isEqualTo(KafkaError.NONE);
            }
            return commit;
        }
    }

    private static KafkaError begin(WireClient client, EndTxnApi.Request of) throws IOException {
        var request =
                new AddOffsetsToTxnApi.Request(of.transactionalId(), of.producerId(), of.producerEpoch(), "group");
        return client.call(AddOffsetsToTxnApi.API, 3, request).errorCode();
    }

    private CompletableFuture<Void> startTeller(String name) {
        KafkaProducer<String, String> producer = producer(name);
        try (var consumer = consumer(name)) {
            ConsumerGroupMetadata group = consumer.groupMetadata();
            return CompletableFuture.runAsync(
                    () -> {
                        for (int i = 0; isTransferring; i++) {
                            transfer(producer, group, i);
                        }
                    },
                    work -> new Thread(work).start());
        }
    }

    private void transfer(KafkaProducer<String, String> producer, ConsumerGroupMetadata group, int i) {
        String id = group.groupId() + i;
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        producer.beginTransaction();
        for (int account = 0; account < ACCOUNTS.size(); account++) {
            offsets.put(
                    ACCOUNTS.get(account),
                    new OffsetAndMetadata(send(producer, account, id, AMOUNTS.get(account)), id));
        }
        producer.sendOffsetsToTransaction(offsets, group);
        if (i % 4 == 3) {
            producer.abortTransaction();
        } else {
            producer.commitTransaction();
            committed.add(id);
        }
    }

    private static long send(KafkaProducer<String, String> producer, int partition, String key, String value) {
        try {
            return producer.send(new ProducerRecord<>(TOPIC, partition, key, value))
                    .get()
                    .offset();
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private void awaitTransfers(CompletableFuture<Void> tellers) {
        int wanted = committed.size() + 8;
        await().atMost(PATIENCE).until(() -> tellers.isDone() || committed.size() >= wanted);
    }

    /** Returns the ids of a directory's transfers, after checking that each is whole and that the offsets agree. */
    private Set<String> wholeTransfers(String data) throws Exception {
        server.close();
        start(data, 3);
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = consumer("auditor")) {
            consumer.assign(ACCOUNTS);
            consumer.seekToBeginning(ACCOUNTS);
            Map<TopicPartition, Long> ends = consumer.endOffsets(ACCOUNTS);
            await().atMost(PATIENCE).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(50)).forEach(records::add);
                return ACCOUNTS.stream().allMatch(account -> consumer.position(account) >= ends.get(account));
            });
        }
        Map<String, List<String>> transfers = new HashMap<>();
        records.forEach(record ->
                transfers.computeIfAbsent(record.key(), id -> new ArrayList<>()).add(record.value()));
        transfers.forEach((id, amounts) -> assertThat(amounts).as(id).containsExactlyInAnyOrderElementsOf(AMOUNTS));
        for (String teller : TELLERS) {
            Map<TopicPartition, OffsetAndMetadata> last = new HashMap<>();
            records.stream()
                    .filter(record -> record.key().startsWith(teller))
                    .forEach(record -> last.put(
                            ACCOUNTS.get(record.partition()), new OffsetAndMetadata(record.offset(), record.key())));
            try (var consumer = consumer(teller)) {
                var offsets = consumer.committed(Set.copyOf(ACCOUNTS));
                ACCOUNTS.forEach(account -> assertThat(offsets.get(account)).isEqualTo(last.get(account)));
            }
        }
        return transfers.keySet();
    }

    private KafkaProducer<String, String> producer(String transactionalId) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + ports.get(1),
                "transactional.id",
                transactionalId,
                "transaction.timeout.ms",
                600_000,
                "linger.ms",
                0);
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        producers.add(producer);
        producer.initTransactions();
        return producer;
    }

    private KafkaConsumer<String, String> consumer(String group) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + ports.get(1),
                "group.id",
                group,
                "isolation.level",
                "read_committed",
                "enable.auto.commit",
                false,
                "fetch.max.wait.ms",
                50);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private void start(String data, int shards) throws IOException {
        server = TernServer.start(ServerFixture.settings(
                folder.resolve(data),
                "broker.port=" + ports.get(0),
                "kafka.port=" + ports.get(1),
                "server.shards=" + shards,
                "log.segment-size=16MiB",
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "http.enabled=false"));
    }

    private void run(String... arguments) {
        assertThat(tern.run(arguments)).as(tern::err).isZero();
    }

    private String path(String name) {
        return folder.resolve(name).toString();
    }
}

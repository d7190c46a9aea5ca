package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.broker.request.LoopCallback;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.send.ProducerTransaction;
import io.ternmq.protocol.send.TransactionalId;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.participant.Participant;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Interrupts the coordinator between its steps. */
class KafkaTransactionRecoveryTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String NAME = "payments";
    private static final Map<TopicPartition, OffsetAndMetadata> OFFSETS = Map.of(
            new TopicPartition(NAME, 0),
            new OffsetAndMetadata(7),
            new TopicPartition(NAME, 1),
            new OffsetAndMetadata(7));

    @TempDir
    Path folder;

    private ServerFixture server;
    private Node node;

    private void start(String... settings) throws IOException {
        Stream<String> usual = Stream.of(
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "http.enabled=false",
                "server.shards=2",
                "broker.port=" + NodePorts.find(1).get(0));
        server = ServerFixture.start(
                folder, Stream.concat(usual, Stream.of(settings)).toArray(String[]::new));
        node = server.server().node();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private Map<String, Object> settings() {
        return Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + server.server().kafkaPort(),
                "transactional.id",
                NAME,
                "transaction.timeout.ms",
                3_600_000,
                "group.id",
                NAME,
                "group.protocol",
                "consumer",
                "enable.auto.commit",
                false);
    }

    private KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(settings(), new StringSerializer(), new StringSerializer());
    }

    private KafkaConsumer<String, String> consumer() {
        return new KafkaConsumer<>(settings(), new StringDeserializer(), new StringDeserializer());
    }

    private static void begin(Admin admin, KafkaProducer<String, String> producer) throws Exception {
        admin.createTopics(List.of(new NewTopic(NAME, 2, (short) 1))).all().get();
        producer.initTransactions();
        producer.beginTransaction();
    }

    private static TransactionState state(Admin admin) throws Exception {
        return admin.describeTransactions(List.of(NAME)).description(NAME).get().state();
    }

    private <T> T inShard(int number, Function<Decision, T> rule) {
        ShardRequest<T> request = (shard, client, callback) ->
                client.submit(StateCommand.write(new LoopCallback<>(client, callback), rule), callback);
        return node.callAsync(node.router().shard(number), node.internalCaller(), request)
                .join();
    }

    private void awaitInShard(int number, Function<Decision, Boolean> condition) {
        await().atMost(PATIENCE).until(() -> inShard(number, condition));
    }

    @Test
    void aCommitIsRolledForwardAndItsIdExpiresAfterARestartWithoutTheListener() throws Exception {
        start();
        try (Admin admin = Admin.create(settings());
                var producer = producer();
                var consumer = consumer()) {
            begin(admin, producer);
            for (TopicPartition partition : OFFSETS.keySet()) {
                producer.send(new ProducerRecord<>(NAME, partition.partition(), null, "paid"))
                        .get();
            }
            producer.sendOffsetsToTransaction(OFFSETS, consumer.groupMetadata());
            ShardHandle second = node.router().shard(1);
            second.resign(second.local());
            producer.commitTransaction();
            assertThat(state(admin)).isEqualTo(TransactionState.PREPARE_COMMIT);
        }
        server.close();

        start("kafka.enabled=false", "kafka.transactional-id-retention=1s");
        awaitInShard(
                1, decision -> decision.state().producerTransactions().all().isEmpty());
        long offset = inShard(1, decision -> decision.progress().get(NAME, NAME, 0));
        assertThat(offset).isEqualTo(7);
        awaitInShard(0, decision -> decision.state().table().count(TransactionalId.STORED) == 0);
    }

    @Test
    void anIdKeepsItsOwnerThroughARestart() throws Exception {
        start();
        try (Admin admin = Admin.create(settings());
                var producer = producer()) {
            begin(admin, producer);
            producer.commitTransaction();
        }
        server.close();

        start();
        Map<StateKey<TransactionalId>, TransactionalId> ids =
                inShard(0, decision -> decision.state().table().all(TransactionalId.STORED));
        assertThat(ids.values()).extracting(TransactionalId::owner).containsExactly("127.0.0.1");
    }

    @Test
    void anExhaustedMemoryBudgetDoesNotBlockACommit() throws Exception {
        start();
        try (Admin admin = Admin.create(settings());
                var producer = producer();
                var consumer = consumer()) {
            begin(admin, producer);
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(NAME, 1), new OffsetAndMetadata(7, "metadata")),
                    consumer.groupMetadata());
            node.memory().charge(MemoryUse.METADATA, node.memory().availableWithHeadroom(MemoryUse.METADATA) + 10_000);

            producer.commitTransaction();

            awaitInShard(1, decision -> decision.progress().get(NAME, NAME, 0) == 7);
        }
    }

    @Test
    void aTransactionThatOnlyAShardKnowsIsAborted() throws Exception {
        start();
        inShard(1, decision -> {
            Participant.begin(decision, new ProducerTransaction(NAME, 1, 0, 1, 0));
            return true;
        });
        server.close();

        start();
        awaitInShard(
                1, decision -> decision.state().producerTransactions().all().isEmpty());
    }

    @Test
    void offsetsThatARebalanceOvertakesAreRejected() throws Exception {
        start();
        try (Admin admin = Admin.create(settings());
                var producer = producer();
                var consumer = consumer()) {
            begin(admin, producer);
            consumer.subscribe(List.of(NAME));
            await().pollInSameThread()
                    .atMost(PATIENCE)
                    .until(() -> consumer.poll(Duration.ofMillis(50)).isEmpty()
                            && !consumer.assignment().isEmpty());
            var member = consumer.groupMetadata();
            var rebalanced = new CompletableFuture<Boolean>();
            // The coordinator reaches the second shard through this loop.
            node.internalCaller().callerLoop().execute(rebalanced::join);
            var sent = CompletableFuture.runAsync(
                    () -> producer.sendOffsetsToTransaction(OFFSETS, member), work -> new Thread(work).start());
            try {
                await().atMost(PATIENCE).until(() -> state(admin) == TransactionState.ONGOING);
                consumer.unsubscribe();
                await().atMost(PATIENCE)
                        .until(() -> admin.describeConsumerGroups(List.of(NAME))
                                .all()
                                .get()
                                .get(NAME)
                                .members()
                                .isEmpty());
            } finally {
                rebalanced.complete(true);
            }
            assertThatThrownBy(sent::join).hasCauseInstanceOf(CommitFailedException.class);
            producer.abortTransaction();
            assertThat(consumer.committed(OFFSETS.keySet()).values()).allMatch(Objects::isNull);
        }
    }
}

package io.ternmq.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.kafka.api.AddPartitionsToTxnApi;
import io.ternmq.kafka.api.EndTxnApi;
import io.ternmq.kafka.api.InitProducerIdApi;
import io.ternmq.kafka.api.OffsetCommitApi;
import io.ternmq.kafka.api.OffsetFetchApi;
import io.ternmq.kafka.api.ProduceApi;
import io.ternmq.kafka.api.TxnOffsetCommitApi;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.protocol.send.ProducerEpoch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaTransactionCoordinatorTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int HOUR_MS = 3_600_000;

    private static KafkaSetup setup;
    private static Admin admin;
    private static int testCount;

    /** Of the test's topic, which has a partition in each shard, and also of its group and its transactional id. */
    private final String name = "txn." + testCount++;

    private final List<TopicPartition> partitions = List.of(new TopicPartition(name, 0), new TopicPartition(name, 1));
    private WireClient wire;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        setup = KafkaSetup.server(folder, 2);
        admin = Admin.create(setup.clientSettings());
    }

    @AfterAll
    static void stop() {
        admin.close();
        setup.close();
    }

    @BeforeEach
    void connect() throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 2, (short) 1))).all().get();
        wire = new WireClient(setup.kafkaPorts().get(0));
    }

    @AfterEach
    void disconnect() throws IOException {
        wire.close();
    }

    private KafkaProducer<byte[], byte[]> producer() {
        var producer = setup.producer("transactional.id=" + name, "transaction.timeout.ms=" + HOUR_MS, "batch.size=1");
        producer.initTransactions();
        return producer;
    }

    private ProducerRecord<byte[], byte[]> record(int partition, String value) {
        return new ProducerRecord<>(name, partition, null, value.getBytes(StandardCharsets.UTF_8));
    }

    private void begin(KafkaProducer<byte[], byte[]> producer, String... values) {
        producer.beginTransaction();
        for (String value : values) {
            partitions.forEach(partition -> {
                var _ = producer.send(record(partition.partition(), value));
            });
        }
        producer.flush();
    }

    /** Reads each partition up to a record that it appends, which no open transaction may hold back. */
    private void assertCommitted(String... values) throws Exception {
        try (var plain = setup.producer();
                var consumer = setup.consumer(
                        "isolation.level=read_committed", "auto.offset.reset=earliest", "fetch.max.wait.ms=20")) {
            for (TopicPartition partition : partitions) {
                plain.send(record(partition.partition(), "end")).get();
                consumer.assign(List.of(partition));
                List<String> read = new ArrayList<>();
                await().pollInSameThread()
                        .pollInterval(Duration.ofMillis(1))
                        .atMost(PATIENCE)
                        .until(() -> {
                            consumer.poll(Duration.ofMillis(100))
                                    .forEach(each -> read.add(new String(each.value(), StandardCharsets.UTF_8)));
                            return read.remove("end");
                        });
                assertThat(read).containsExactly(values);
            }
        }
    }

    private void awaitState(TransactionState expected) {
        await().pollDelay(Duration.ZERO)
                .atMost(PATIENCE)
                .until(() -> admin.describeTransactions(List.of(name))
                                .description(name)
                                .get()
                                .state()
                        == expected);
    }

    private ProducerEpoch init(String id, int timeoutMs) throws IOException {
        var response =
                wire.call(InitProducerIdApi.API, 4, new InitProducerIdApi.Request(id, timeoutMs, -1, (short) -1));
        assertThat(response.errorCode()).isEqualTo(KafkaError.NONE);
        return new ProducerEpoch(response.producerId(), response.producerEpoch());
    }

    private List<KafkaError> add(ProducerEpoch producer, Integer... indexes) throws IOException {
        var request = new AddPartitionsToTxnApi.Request(
                name,
                producer.id(),
                (short) producer.epoch(),
                List.of(new AddPartitionsToTxnApi.WantedTopic(name, List.of(indexes))));
        return wire
                .call(AddPartitionsToTxnApi.API, 3, request)
                .resultsByTopicV3AndBelow()
                .get(0)
                .resultsByPartition()
                .stream()
                .map(AddPartitionsToTxnApi.PartitionResult::partitionErrorCode)
                .toList();
    }

    private List<KafkaError> produce(int version, String id, ProducerEpoch producer, int sequence, String value)
            throws IOException {
        ByteBuffer batch = MemoryRecords.withTransactionalRecords(
                        Compression.NONE,
                        producer.id(),
                        (short) producer.epoch(),
                        sequence,
                        new SimpleRecord(1, value.getBytes(StandardCharsets.UTF_8)))
                .buffer();
        var data = new ProduceApi.TopicData(
                name,
                List.of(new ProduceApi.PartitionData(0, batch.duplicate()), new ProduceApi.PartitionData(1, batch)));
        return wire
                .call(ProduceApi.API, version, new ProduceApi.Request(id, (short) -1, HOUR_MS, List.of(data)))
                .responses()
                .get(0)
                .partitionResponses()
                .stream()
                .map(ProduceApi.PartitionResponse::errorCode)
                .toList();
    }

    private List<KafkaError> addOffsets(int version, ProducerEpoch producer, String member, int generation)
            throws IOException {
        var topic = new TxnOffsetCommitApi.TopicCommit(
                name,
                partitions.stream()
                        .map(each -> new TxnOffsetCommitApi.PartitionCommit(each.partition(), 7, -1, ""))
                        .toList());
        var request = new TxnOffsetCommitApi.Request(
                name, name, producer.id(), (short) producer.epoch(), generation, member, null, List.of(topic));
        return wire.call(TxnOffsetCommitApi.API, version, request).topics().get(0).partitions().stream()
                .map(OffsetCommitApi.PartitionResult::errorCode)
                .toList();
    }

    /** Returns each partition's offset or error. */
    private List<Object> offsets(boolean requiresStable) throws IOException {
        var request = new OffsetFetchApi.Request(
                name, List.of(new OffsetFetchApi.WantedTopic(name, List.of(0, 1))), List.of(), requiresStable);
        return wire.call(OffsetFetchApi.API, 7, request).topics().get(0).partitions().stream()
                .<Object>map(each -> each.errorCode() == KafkaError.NONE ? each.committedOffset() : each.errorCode())
                .toList();
    }

    private KafkaError end(int version, ProducerEpoch producer, boolean isCommit) throws IOException {
        try (var other = new WireClient(setup.kafkaPorts().get(0))) {
            return other.call(
                            EndTxnApi.API,
                            version,
                            new EndTxnApi.Request(name, producer.id(), (short) producer.epoch(), isCommit))
                    .errorCode();
        }
    }

    @Test
    void recordsAndOffsetsAreCommittedOrAbortedTogether() throws Exception {
        try (var producer = producer();
                var consumer =
                        setup.consumer("group.id=" + name, "enable.auto.commit=false", "group.protocol=consumer")) {
            consumer.subscribe(List.of(name));
            await().pollInSameThread()
                    .atMost(PATIENCE)
                    .until(() -> consumer.poll(Duration.ofMillis(50)).isEmpty()
                            && !consumer.assignment().isEmpty());
            for (int round = 0; round < 4; round++) {
                begin(producer, round + "a", round + "b", round + "c");
                var offset = new OffsetAndMetadata(round, "round " + round);
                producer.sendOffsetsToTransaction(
                        Map.of(partitions.get(0), offset, partitions.get(1), offset), consumer.groupMetadata());
                assertThat(offsets(true)).containsOnly(KafkaError.UNSTABLE_OFFSET_COMMIT);
                assertThat(offsets(false)).containsOnly(List.of(-1L, 0L, 0L, 2L).get(round));
                if (round % 2 == 0) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
            assertThat(consumer.committed(Set.copyOf(partitions)).values())
                    .containsOnly(new OffsetAndMetadata(2, "round 2"));
            assertThat(admin.describeTransactions(List.of(name))
                            .description(name)
                            .get()
                            .producerEpoch())
                    .as("an epoch for each transaction")
                    .isEqualTo(4);
        }
        assertCommitted("0a", "0b", "0c", "2a", "2b", "2c");
    }

    @Test
    void aNewProducerAbortsTheOpenTransactionAndFencesTheOldOne() throws Exception {
        try (var old = producer()) {
            begin(old, "old");
            try (var next = producer()) {
                assertThatThrownBy(() -> old.send(record(1, "late")).get())
                        .hasCauseInstanceOf(InvalidProducerEpochException.class);
                begin(next, "new");
                next.commitTransaction();
            }
        }
        assertCommitted("new");
    }

    @Test
    void anOlderClientMustAddItsPartitionsFirst() throws Exception {
        ProducerEpoch producer = init(name, HOUR_MS);
        assertThat(producer.epoch()).isZero();
        assertThat(add(producer, 0, 2))
                .containsExactly(KafkaError.OPERATION_NOT_ATTEMPTED, KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(produce(9, name, producer, 0, "early")).containsOnly(KafkaError.INVALID_TXN_STATE);
        assertThat(addOffsets(3, producer, "", -1)).containsOnly(KafkaError.INVALID_TXN_STATE);
        assertThat(add(producer, 0, 1)).containsOnly(KafkaError.NONE);
        assertThat(produce(9, name, producer, 0, "added")).containsOnly(KafkaError.NONE);
        assertThat(addOffsets(3, producer, "stranger", 1)).containsOnly(KafkaError.UNKNOWN_MEMBER_ID);
        assertThat(List.of(end(3, producer, true), end(3, producer, true), end(3, producer, false)))
                .containsExactly(KafkaError.NONE, KafkaError.NONE, KafkaError.INVALID_TXN_STATE);
        awaitState(TransactionState.COMPLETE_COMMIT);
        assertThat(produce(11, name, producer, 1, "late")).containsOnly(KafkaError.TRANSACTION_ABORTABLE);
        assertThat(offsets(true)).containsOnly(-1L);
        assertCommitted("added");
    }

    @Test
    void delayedRequestsCannotReachTheNextTransaction() throws Exception {
        ProducerEpoch first = init(name, HOUR_MS);
        assertThat(produce(12, name, first, 0, "first")).containsOnly(KafkaError.NONE);
        assertThat(List.of(end(5, first, true), end(5, first, true), end(4, first, true)))
                .containsOnly(KafkaError.NONE);
        awaitState(TransactionState.COMPLETE_COMMIT);
        assertThat(produce(12, name, first, 1, "late")).containsOnly(KafkaError.INVALID_PRODUCER_EPOCH);
        var second = new ProducerEpoch(first.id(), 1);
        assertThat(produce(12, name, second, 0, "second")).containsOnly(KafkaError.NONE);
        assertThat(end(5, first, true)).isEqualTo(KafkaError.PRODUCER_FENCED);
        assertThat(end(5, second, false)).isEqualTo(KafkaError.NONE);
        assertCommitted("first");
    }

    @Test
    void aBatchNeedsTheTransactionalIdOfItsProducer() throws Exception {
        ProducerEpoch producer = init(name, HOUR_MS);
        init("other", HOUR_MS);
        assertThat(produce(12, name, producer, 0, "own")).containsOnly(KafkaError.NONE);
        assertThat(produce(9, "other", producer, 1, "foreign")).containsOnly(KafkaError.INVALID_PRODUCER_ID_MAPPING);
        assertThat(produce(12, "other", producer, 1, "foreign")).containsOnly(KafkaError.INVALID_PRODUCER_ID_MAPPING);
        assertThat(produce(12, null, producer, 1, "foreign"))
                .containsOnly(KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        assertThat(end(5, producer, true)).isEqualTo(KafkaError.NONE);
        assertCommitted("own");
    }

    @Test
    void aTransactionIsAbortedAfterItsTimeout() throws Exception {
        assertThat(wire.call(InitProducerIdApi.API, 4, new InitProducerIdApi.Request(name, HOUR_MS + 1, -1, (short) -1))
                        .errorCode())
                .isEqualTo(KafkaError.INVALID_TRANSACTION_TIMEOUT);
        ProducerEpoch producer = init(name, 200);
        produce(12, name, producer, 0, "slow");
        awaitState(TransactionState.COMPLETE_ABORT);
        assertThat(end(5, producer, true)).isEqualTo(KafkaError.PRODUCER_FENCED);
        assertCommitted();
    }

    @Test
    void aTransactionOutlivesTheDeletionOfItsGroupAndItsTopic() throws Exception {
        ProducerEpoch producer = init(name, HOUR_MS);
        assertThat(addOffsets(5, producer, "", -1)).containsOnly(KafkaError.NONE);
        admin.deleteConsumerGroups(List.of(name)).all().get();
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(offsets(true)).containsOnly(-1L));
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(addOffsets(5, producer, "", -1)).containsOnly(KafkaError.NONE));
        assertThat(produce(12, name, producer, 0, "deleted")).containsOnly(KafkaError.NONE);
        admin.deleteTopics(List.of(name)).all().get();
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> admin.createTopics(List.of(new NewTopic(name, 2, (short) 1)))
                        .all()
                        .get());
        assertThat(end(5, producer, true)).isEqualTo(KafkaError.NONE);
        awaitState(TransactionState.COMPLETE_COMMIT);
        assertThat(offsets(true)).containsOnly(-1L);
        assertCommitted();
    }

    @Test
    void anOperatorFindsATransactionByOnePartitionAndAbortsAllOfIt() throws Exception {
        try (var producer = producer()) {
            begin(producer, "a", "b");
            TopicPartition partition = partitions.get(1);
            var active = admin.describeProducers(partitions)
                    .partitionResult(partition)
                    .get()
                    .activeProducers()
                    .get(0);
            assertThat(active.currentTransactionStartOffset()).hasValue(0);
            assertThat(active.lastSequence()).isOne();
            var filter = new ListTransactionsOptions()
                    .filterProducerIds(List.of(active.producerId()))
                    .filterStates(List.of(TransactionState.ONGOING))
                    .filterOnTransactionalIdPattern("txn.*");
            assertThat(admin.listTransactions(filter).all().get())
                    .extracting(TransactionListing::transactionalId)
                    .containsExactly(name);
            assertThat(admin.listTransactions(filter.filterOnDuration(HOUR_MS))
                            .all()
                            .get())
                    .isEmpty();
            assertThat(admin.describeTransactions(List.of(name))
                            .description(name)
                            .get()
                            .topicPartitions())
                    .hasSameElementsAs(partitions);
            assertThatThrownBy(() ->
                            admin.describeTransactions(List.of("none")).all().get())
                    .hasCauseInstanceOf(TransactionalIdNotFoundException.class);

            admin.abortTransaction(
                            new AbortTransactionSpec(partition, active.producerId(), (short) active.producerEpoch(), 0))
                    .all()
                    .get();
            assertThatThrownBy(producer::commitTransaction).isInstanceOf(ProducerFencedException.class);
        }
        assertCommitted();
    }

    @Test
    void aDelayedRecordIsRejectedWithTheReason() throws Exception {
        try (var producer = producer()) {
            begin(producer, "aborted");
            var delayed = record(1, "delayed");
            delayed.headers().add("tern-delay-ms", "1000".getBytes(StandardCharsets.UTF_8));

            assertThatThrownBy(producer.send(delayed)::get)
                    .hasMessageContaining("delay header cannot be part of a transaction");

            producer.abortTransaction();
            begin(producer, "next");
            producer.commitTransaction();
        }
        assertCommitted("next");
    }

    @Test
    void anAbortedRecordDoesNotSuppressItsRetry() throws Exception {
        var window = new AlterConfigOp(new ConfigEntry("deduplication.window", "1h"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, name), List.of(window)))
                .all()
                .get();
        try (var producer = producer()) {
            beginWithIds(producer, "aborted");
            producer.abortTransaction();
            beginWithIds(producer, "retried");
            producer.commitTransaction();
        }
        assertCommitted("retried");
    }

    private void beginWithIds(KafkaProducer<byte[], byte[]> producer, String value) throws Exception {
        producer.beginTransaction();
        for (TopicPartition partition : partitions) {
            var record = record(partition.partition(), value);
            record.headers().add("tern-id", ("order-" + partition.partition()).getBytes(StandardCharsets.UTF_8));
            producer.send(record).get();
        }
    }
}

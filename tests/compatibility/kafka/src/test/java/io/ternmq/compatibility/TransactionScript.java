package io.ternmq.compatibility;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.utils.Utils;

/**
 * Runs valid and invalid requests of a few transactional producers against one server. They depend only on the seed,
 * except for the producer ids and epochs that the server assigns.
 */
final class TransactionScript {
    /** Must exist with two partitions. */
    static final String TOPIC = "script-transactions";

    private static final int TIMEOUT_MS = 600_000;
    private static final Set<Errors> RETRIED = Set.of(
            Errors.CONCURRENT_TRANSACTIONS,
            Errors.COORDINATOR_LOAD_IN_PROGRESS,
            Errors.COORDINATOR_NOT_AVAILABLE,
            Errors.NOT_COORDINATOR);

    private final WireSession session;
    private final Random random;
    private final long timestampMs;
    private final List<Exchange> exchanges = new ArrayList<>();
    private final int[] recordCounts = new int[2];

    record Exchange(RequestScript.Step step, Map<String, String> response) {}

    /** Its name is its transactional id and its group. */
    private static final class Producer {
        final String name;
        final long id;
        short epoch;
        int[] sequences = new int[2];
        boolean isOpen;

        Producer(String name, long id, short epoch) {
            this.name = name;
            this.id = id;
            this.epoch = epoch;
        }

        /** In version 2 (KIP-890), the server adds the partitions, and each transaction has its own epoch. */
        boolean usesVersion2() {
            return name.startsWith("v2");
        }
    }

    TransactionScript(WireSession session, long seed, long timestampMs) {
        this.session = session;
        this.random = new Random(seed);
        this.timestampMs = timestampMs;
    }

    List<Exchange> run(int steps) {
        // Makes Kafka create its transaction log.
        retry(
                new FindCoordinatorRequestData()
                        .setKeyType(CoordinatorType.TRANSACTION.id())
                        .setKey("a"),
                2);
        call(new InitProducerIdRequestData().setTransactionalId("").setTransactionTimeoutMs(TIMEOUT_MS), 4);
        for (int timeoutMs : List.of(0, Integer.MAX_VALUE)) {
            call(new InitProducerIdRequestData().setTransactionalId("a").setTransactionTimeoutMs(timeoutMs), 4);
        }
        Producer[] producers = {init("v1-a"), init("v1-b"), init("v2-a"), init("v2-b")};
        for (int i = 0; i < steps; i++) {
            int index = random.nextInt(producers.length);
            Producer producer = producers[index];
            int partition = random.nextInt(2);
            switch (random.nextInt(12)) {
                case 0, 1, 2, 3 -> end(producer);
                case 4, 5 -> {
                    addOffsets(producer);
                    commitOffset(producer, partition, random.nextInt(5) == 0);
                    producer.isOpen = true;
                }
                case 6 -> {
                    producers[index] = init(producer.name);
                    attemptAll(producer, partition);
                }
                case 7 -> misuse(producer, partition);
                default -> send(producer, partition);
            }
            read(producer.name, partition);
        }
        return exchanges;
    }

    private Producer init(String name) {
        Map<String, String> response = call(
                new InitProducerIdRequestData().setTransactionalId(name).setTransactionTimeoutMs(TIMEOUT_MS),
                random.nextInt(5));
        awaitMarkers(name);
        return new Producer(
                name, Long.parseLong(response.get("producerId")), Short.parseShort(response.get("producerEpoch")));
    }

    private void send(Producer producer, int partition) {
        addPartitions(producer, partition);
        producer.isOpen = true;
        int count = random.nextInt(1, 4);
        produce(producer, partition, count);
        if (random.nextInt(6) == 0) {
            produce(producer, partition, count);
        }
        producer.sequences[partition] += count;
        recordCounts[partition] += count;
    }

    private void misuse(Producer producer, int partition) {
        addPartitions(producer, partition, 7);
        attemptAll(
                new Producer(random.nextBoolean() ? producer.name : "unknown", 987_654_321, producer.epoch), partition);
        if (!producer.isOpen && !producer.usesVersion2()) {
            produce(producer, partition, 1);
            commitOffset(producer, partition, false);
        }
    }

    /** Sends each kind of request for a producer that is fenced or unknown. */
    private void attemptAll(Producer producer, int partition) {
        addPartitions(producer, partition);
        produce(producer, partition, 1);
        addOffsets(producer);
        commitOffset(producer, partition, false);
        end(producer);
    }

    private void addPartitions(Producer producer, Integer... partitions) {
        if (producer.usesVersion2()) {
            return;
        }
        var request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(producer.name)
                .setV3AndBelowProducerId(producer.id)
                .setV3AndBelowProducerEpoch(producer.epoch);
        request.v3AndBelowTopics()
                .add(new AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic()
                        .setName(TOPIC)
                        .setPartitions(List.of(partitions)));
        call(request, random.nextInt(4));
    }

    private void produce(Producer producer, int partition, int count) {
        int sequence = producer.sequences[partition];
        SimpleRecord[] records = IntStream.range(sequence, sequence + count)
                .mapToObj(number -> new SimpleRecord(timestampMs, Utils.utf8(producer.name + number)))
                .toArray(SimpleRecord[]::new);
        Compression codec =
                Compression.of(random.nextBoolean() ? "none" : "gzip").build();
        var batch = new ProduceRequestData.PartitionProduceData()
                .setIndex(partition)
                .setRecords(
                        MemoryRecords.withTransactionalRecords(codec, producer.id, producer.epoch, sequence, records));
        var request = new ProduceRequestData()
                .setTransactionalId(producer.name)
                .setAcks((short) -1)
                .setTimeoutMs(30_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData().setName(TOPIC).setPartitionData(List.of(batch)));
        call(request, producer.usesVersion2() ? 12 : random.nextInt(7, 10));
    }

    private void addOffsets(Producer producer) {
        if (producer.usesVersion2()) {
            return;
        }
        call(
                new AddOffsetsToTxnRequestData()
                        .setTransactionalId(producer.name)
                        .setProducerId(producer.id)
                        .setProducerEpoch(producer.epoch)
                        .setGroupId(producer.name),
                random.nextInt(4));
    }

    private void commitOffset(Producer producer, int partition, boolean isUnknownMember) {
        var offset = new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition()
                .setPartitionIndex(partition)
                .setCommittedOffset(random.nextInt(recordCounts[partition] + 1))
                .setCommittedMetadata(producer.name);
        var request = new TxnOffsetCommitRequestData()
                .setTransactionalId(producer.name)
                .setProducerId(producer.id)
                .setProducerEpoch(producer.epoch)
                .setGroupId(producer.name)
                .setMemberId(isUnknownMember ? "stranger" : "")
                .setTopics(List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                        .setName(TOPIC)
                        .setPartitions(List.of(offset))));
        call(request, producer.usesVersion2() ? 5 : random.nextInt(isUnknownMember ? 3 : 0, 4));
    }

    /** Without an open transaction, this repeats or contradicts the last outcome. */
    private void end(Producer producer) {
        var request = new EndTxnRequestData()
                .setTransactionalId(producer.name)
                .setProducerId(producer.id)
                .setProducerEpoch(producer.epoch)
                .setCommitted(random.nextInt(3) > 0);
        int version = producer.usesVersion2() ? 5 : random.nextInt(4);
        Map<String, String> response = call(request, version);
        if (random.nextInt(4) == 0) {
            call(request, version);
        }
        if (producer.usesVersion2() && response.get("errorCode").equals("0")) {
            producer.epoch = Short.parseShort(response.get("producerEpoch"));
            producer.sequences = new int[2];
        }
        producer.isOpen = false;
        awaitMarkers(producer.name);
    }

    /** A server may respond once it has stored the decision. */
    private void awaitMarkers(String name) {
        var request = new DescribeTransactionsRequestData().setTransactionalIds(List.of(name));
        Waiting.soon()
                .pollInSameThread()
                .until(() ->
                        session.call(request, 0).values().stream().noneMatch(value -> value.startsWith("Prepare")));
    }

    private void read(String group, int partition) {
        byte isolation = (byte) random.nextInt(2);
        var from = new FetchRequestData.FetchPartition()
                .setPartition(partition)
                .setFetchOffset(Math.max(0, recordCounts[partition] - random.nextInt(20)))
                .setPartitionMaxBytes(1 << 20);
        call(
                new FetchRequestData()
                        .setIsolationLevel(isolation)
                        .setTopics(List.of(new FetchRequestData.FetchTopic()
                                .setTopic(TOPIC)
                                .setPartitions(List.of(from)))),
                random.nextInt(4, 13));
        var end = new ListOffsetsRequestData.ListOffsetsPartition()
                .setPartitionIndex(partition)
                .setTimestamp(-1);
        call(
                new ListOffsetsRequestData()
                        .setReplicaId(-1)
                        .setIsolationLevel(isolation)
                        .setTopics(List.of(new ListOffsetsRequestData.ListOffsetsTopic()
                                .setName(TOPIC)
                                .setPartitions(List.of(end)))),
                7);
        call(
                new OffsetFetchRequestData()
                        .setGroupId(group)
                        .setRequireStable(random.nextBoolean())
                        .setTopics(List.of(new OffsetFetchRequestData.OffsetFetchRequestTopic()
                                .setName(TOPIC)
                                .setPartitionIndexes(List.of(partition)))),
                7);
    }

    private Map<String, String> call(ApiMessage request, int version) {
        Map<String, String> response = retry(request, version);
        exchanges.add(new Exchange(new RequestScript.Step(request, version), response));
        return response;
    }

    private Map<String, String> retry(ApiMessage request, int version) {
        return Waiting.soon()
                .pollInSameThread()
                .until(
                        () -> session.call(request, version),
                        response -> response.entrySet().stream()
                                .filter(field -> WireSession.isErrorCode(field.getKey()))
                                .noneMatch(
                                        field -> RETRIED.contains(Errors.forCode(Short.parseShort(field.getValue())))));
    }
}

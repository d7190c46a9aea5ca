package io.ternmq.compatibility;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Generates valid and invalid requests over a few topics, producers and groups. */
final class RequestScript {
    /** Must exist with two partitions. It gets batches without acknowledgements, for which an error ends the connection. */
    static final String PIPELINED = "script-pipelined";

    /** Must exist with the policy {@code compact}. */
    static final String COMPACTED = "script-compacted";

    private static final List<String> TOPICS = List.of("script.a", "script_b", "script-c");
    private static final List<List<String>> CONFIGS = List.of(
            List.of("retention.ms", "86400000"),
            List.of("retention.ms", "-1"),
            List.of("retention.ms", "soon"),
            List.of("retention.bytes", "1073741824"),
            List.of("cleanup.policy", "delete"),
            List.of("cleanup.policy", "keep"),
            List.of("no.such.setting", "1"));
    private static final byte TOPIC_RESOURCE = 2;

    private final Random random;
    private final long startMs = System.currentTimeMillis();
    private final Map<String, Integer> nextSequences = new HashMap<>();
    private final Map<String, Integer> unconfirmed = new HashMap<>();
    private final Queue<Step> planned = new ArrayDeque<>();
    private short epoch;
    private int recordCount;

    record Step(ApiMessage request, int version) {}

    RequestScript(long seed) {
        this.random = new Random(seed);
    }

    /** Call if the latest request has succeeded. */
    void confirm() {
        nextSequences.putAll(unconfirmed);
    }

    Step next() {
        unconfirmed.clear();
        if (!planned.isEmpty()) {
            return planned.remove();
        }
        String topic = random.nextInt(40) == 0 ? "script-absent" : pick(TOPICS);
        int partition = random.nextInt(10) == 0 ? random.nextInt(2, 7) : random.nextInt(2);
        String group = "script-" + random.nextInt(2);
        return switch (random.nextInt(35)) {
            case 0, 1, 2, 3, 4, 5 -> new Step(fetch(topic, partition), random.nextInt(10, 13));
            case 6, 7, 8 -> new Step(listOffsets(topic, partition), 7);
            case 9, 10 -> new Step(commit(group, topic, partition), random.nextInt(2, 9));
            case 11, 12 ->
                new Step(
                        new OffsetFetchRequestData()
                                .setGroupId(group)
                                .setTopics(List.of(new OffsetFetchRequestTopic()
                                        .setName(topic)
                                        .setPartitionIndexes(List.of(partition)))),
                        random.nextInt(2, 8));
            case 13 ->
                new Step(
                        new HeartbeatRequestData()
                                .setGroupId(group)
                                .setMemberId("stranger")
                                .setGenerationId(1),
                        random.nextInt(5));
            case 14 ->
                new Step(
                        new MetadataRequestData()
                                .setAllowAutoTopicCreation(false)
                                .setTopics(List.of(new MetadataRequestTopic().setName(topic))),
                        random.nextInt(4, 13));
            case 15 -> new Step(createTopic(pick(TOPICS)), random.nextInt(2, 8));
            case 16 -> new Step(alterConfig(topic), random.nextInt(2));
            case 17 ->
                new Step(
                        new DescribeConfigsRequestData()
                                .setResources(List.of(new DescribeConfigsResource()
                                        .setResourceType(TOPIC_RESOURCE)
                                        .setResourceName(topic)
                                        .setConfigurationKeys(
                                                List.of("cleanup.policy", "retention.ms", "retention.bytes")))),
                        random.nextInt(1, 5));
            case 18 -> new Step(deleteRecords(topic, partition), random.nextInt(3));
            case 19 -> rare(group, topic);
            case 20, 21 -> compacted(partition);
            case 22 -> burst();
            case 23 -> membership();
            case 24 -> new Step(deleteOffset(group, topic, partition), 0);
            default -> new Step(produce(topic, partition), random.nextInt(7, 10));
        };
    }

    private ApiMessage deleteRecords(String topic, int partition) {
        List<DeleteRecordsPartition> partitions = IntStream.rangeClosed(partition, partition + random.nextInt(2))
                .mapToObj(index ->
                        new DeleteRecordsPartition().setPartitionIndex(index).setOffset(random.nextInt(-1, 30)))
                .toList();
        return new DeleteRecordsRequestData()
                .setTimeoutMs(30_000)
                .setTopics(List.of(new DeleteRecordsTopic().setName(topic).setPartitions(partitions)));
    }

    private static ApiMessage deleteOffset(String group, String topic, int partition) {
        var request = new OffsetDeleteRequestData().setGroupId(group);
        request.topics()
                .add(new OffsetDeleteRequestData.OffsetDeleteRequestTopic()
                        .setName(topic)
                        .setPartitions(List.of(new OffsetDeleteRequestData.OffsetDeleteRequestPartition()
                                .setPartitionIndex(partition))));
        return request;
    }

    private Step compacted(int partition) {
        return switch (random.nextInt(8)) {
            case 0 -> new Step(listOffsets(COMPACTED, partition), 7);
            case 1 -> new Step(deleteRecords(COMPACTED, partition), 2);
            case 2, 3 -> new Step(fetch(COMPACTED, partition), 12);
            default -> new Step(produce(COMPACTED, partition), 9);
        };
    }

    /** Requests that wait for no response, then one whose offsets count them, and a fetch that shows their order. */
    private Step burst() {
        for (int remaining = random.nextInt(8); remaining >= 0; remaining--) {
            var request = new ProduceRequestData()
                    .setAcks((short) (remaining == 0 ? -1 : 0))
                    .setTimeoutMs(30_000);
            request.topicData()
                    .add(new TopicProduceData()
                            .setName(PIPELINED)
                            .setPartitionData(IntStream.range(0, 2)
                                    .mapToObj(index -> new PartitionProduceData()
                                            .setIndex(index)
                                            .setRecords(MemoryRecords.withRecords(Compression.NONE, record())))
                                    .toList()));
            planned.add(new Step(request, 9));
        }
        planned.add(new Step(fetch(PIPELINED, random.nextInt(2)), 12));
        return planned.remove();
    }

    /** A member joins a new group, is fenced or taken for a stranger, and leaves. */
    private Step membership() {
        var member = new ConsumerGroupHeartbeatRequestData()
                .setGroupId("members-" + random.nextLong())
                .setMemberId("member");
        planned.add(new Step(
                member.duplicate()
                        .setMemberId(pick(List.of("member", "stranger")))
                        .setMemberEpoch(99),
                1));
        planned.add(new Step(new DeleteGroupsRequestData().setGroupsNames(List.of(member.groupId())), 2));
        planned.add(new Step(member.duplicate().setMemberEpoch(-1), 1));
        return new Step(
                member.setRebalanceTimeoutMs(60_000)
                        .setSubscribedTopicNames(List.of("script-absent"))
                        .setTopicPartitions(List.of()),
                1);
    }

    private Step rare(String group, String topic) {
        return switch (random.nextInt(5)) {
            case 0 -> {
                nextSequences.keySet().removeIf(key -> key.startsWith(topic));
                yield new Step(
                        new DeleteTopicsRequestData().setTimeoutMs(30_000).setTopicNames(List.of(topic)),
                        random.nextInt(1, 6));
            }
            case 1 -> new Step(new DeleteGroupsRequestData().setGroupsNames(List.of(group)), random.nextInt(3));
            case 2 -> new Step(new DescribeGroupsRequestData().setGroups(List.of(group)), random.nextInt(6));
            default -> {
                var request = new CreatePartitionsRequestData().setTimeoutMs(30_000);
                request.topics()
                        .add(new CreatePartitionsTopic()
                                .setName(topic)
                                .setCount(random.nextInt(1, 6))
                                .setAssignments(null));
                yield new Step(request, random.nextInt(4));
            }
        };
    }

    private ApiMessage createTopic(String name) {
        var topic = new CreatableTopic().setName(name).setNumPartitions(2).setReplicationFactor((short) 1);
        switch (random.nextInt(8)) {
            case 0 -> topic.setName("no spaces");
            case 1 -> topic.setNumPartitions(0);
            case 2, 3 -> {
                List<String> config = pick(CONFIGS);
                topic.configs()
                        .add(new CreatableTopicConfig().setName(config.get(0)).setValue(config.get(1)));
            }
            default -> {}
        }
        var request = new CreateTopicsRequestData().setValidateOnly(random.nextInt(8) == 0);
        request.topics().add(topic);
        return request;
    }

    private ApiMessage alterConfig(String topic) {
        List<String> config = pick(CONFIGS);
        var resource =
                new AlterConfigsResource().setResourceType(TOPIC_RESOURCE).setResourceName(topic);
        resource.configs()
                .add(new AlterableConfig()
                        .setName(config.get(0))
                        .setValue(config.get(1))
                        .setConfigOperation((byte) (random.nextInt(4) / 3)));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        return request;
    }

    /** Half of the batches are idempotent. Some are repeated, skip a sequence number, are stale or corrupt. */
    private ApiMessage produce(String topic, int partition) {
        SimpleRecord[] records = Stream.generate(this::record).limit(2).toArray(SimpleRecord[]::new);
        Compression codec = Compression.of(pick(List.of("none", "gzip", "snappy", "lz4", "zstd")))
                .build();
        int fault = random.nextInt(16);
        MemoryRecords batch;
        if (random.nextBoolean()) {
            batch = MemoryRecords.withRecords(codec, records);
        } else {
            if (random.nextInt(50) == 0) {
                epoch++;
                nextSequences.clear();
            }
            int next = nextSequences.getOrDefault(topic + partition, 0);
            int sequence = fault == 0 ? Math.max(0, next - 2) : fault == 1 && next > 0 ? next + 7 : next;
            unconfirmed.put(topic + partition, sequence + records.length);
            batch = MemoryRecords.withIdempotentRecords(
                    codec, 1_000, fault == 4 && next > 0 ? (short) Math.max(0, epoch - 1) : epoch, sequence, records);
        }
        if (fault == 2) {
            ByteBuffer bytes = batch.buffer();
            bytes.put(bytes.limit() - 1, (byte) ~bytes.get(bytes.limit() - 1));
        }
        var request =
                new ProduceRequestData().setAcks((short) (fault == 3 ? 2 : -1)).setTimeoutMs(30_000);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(
                                new PartitionProduceData().setIndex(partition).setRecords(batch))));
        return request;
    }

    private SimpleRecord record() {
        Header[] headers = Stream.generate(() -> new RecordHeader(pick(List.of("a", "TAGS", "größe")), bytes()))
                .limit(random.nextInt(3))
                .toArray(Header[]::new);
        return new SimpleRecord(startMs + recordCount++ + random.nextInt(20), bytes(), bytes(), headers);
    }

    private byte[] bytes() {
        byte[] bytes = new byte[random.nextInt(4)];
        random.nextBytes(bytes);
        return random.nextInt(5) == 0 ? null : bytes;
    }

    private ApiMessage fetch(String topic, int partition) {
        var wanted = new FetchPartition()
                .setPartition(partition)
                .setFetchOffset(random.nextInt(40))
                .setPartitionMaxBytes(1 << 20);
        return new FetchRequestData()
                .setTopics(List.of(new FetchTopic().setTopic(topic).setPartitions(List.of(wanted))));
    }

    private ApiMessage listOffsets(String topic, int partition) {
        long timestamp = random.nextBoolean() ? random.nextInt(-3, 0) : startMs + random.nextInt(recordCount + 30);
        var wanted = new ListOffsetsPartition().setPartitionIndex(partition).setTimestamp(timestamp);
        return new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new ListOffsetsTopic().setName(topic).setPartitions(List.of(wanted))));
    }

    private ApiMessage commit(String group, String topic, int partition) {
        var offset = new OffsetCommitRequestPartition()
                .setPartitionIndex(partition)
                .setCommittedOffset(random.nextInt(40))
                .setCommittedMetadata(pick(List.of("", "note", "x".repeat(5_000))));
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestTopic().setName(topic).setPartitions(List.of(offset))));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}

package io.ternmq.server.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.FairKey;
import io.ternmq.TernMQ;
import io.ternmq.kafka.api.ShareAcknowledgeApi;
import io.ternmq.kafka.api.ShareFetchApi;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.server.PatientClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test has a group and a topic of the same name. */
@Tag("slow")
class KafkaShareGroupTest {
    private static final String EARLIEST = "share.auto.offset.reset=earliest";
    private static final String EXPLICIT = "share.acknowledgement.mode=explicit";
    private static final Duration POLL = Duration.ofMillis(100);
    private static KafkaSetup server;
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        server = KafkaSetup.server(folder, 2);
        admin = Admin.create(server.clientSettings());
    }

    @AfterAll
    static void stop() {
        admin.close();
        server.close();
    }

    private static void create(Admin in, String name, int partitions, String... groupSettings) throws Exception {
        in.createTopics(List.of(new NewTopic(name, partitions, (short) 1)))
                .all()
                .get();
        configure(in, name, groupSettings);
    }

    private static void configure(Admin in, String group, String... settings) throws Exception {
        List<AlterConfigOp> changes = Stream.of(settings)
                .map(setting -> setting.split("=", 2))
                .map(pair -> new AlterConfigOp(new ConfigEntry(pair[0], pair[1]), AlterConfigOp.OpType.SET))
                .toList();
        in.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes))
                .all()
                .get();
    }

    private static void send(KafkaSetup to, String topic, List<String> values) {
        try (var producer = to.producer()) {
            int partitions = producer.partitionsFor(topic).size();
            for (int i = 0; i < values.size(); i++) {
                var _ = producer.send(new ProducerRecord<>(
                        topic, i % partitions, null, values.get(i).getBytes(UTF_8)));
            }
        }
    }

    private static KafkaShareConsumer<String, String> consumer(KafkaSetup of, String name, String... settings) {
        Map<String, Object> all = of.clientSettings(settings);
        all.put("group.id", name);
        all.put("fetch.max.wait.ms", "100");
        var consumer = new KafkaShareConsumer<>(all, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(name));
        return consumer;
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(90))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(condition);
    }

    /** Polls until there are records. */
    private static List<ConsumerRecord<String, String>> next(KafkaShareConsumer<String, String> consumer) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        until(() -> {
            consumer.poll(POLL).forEach(records::add);
            return !records.isEmpty();
        });
        return records;
    }

    private static String text(ConsumerRecord<String, String> record) {
        return record.value() + "@" + record.offset() + "#"
                + record.deliveryCount().orElseThrow();
    }

    private static List<String> numbers(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    @Test
    void aGroupThatStartsAtTheEndDuringItsPauseGetsTheMessagesOfThatPause() throws Exception {
        create(admin, "paused", 2, "share.auto.offset.reset=latest");
        send(server, "paused", numbers("before", 2));
        try (TernMQ mq = TernMQ.open(server.url())) {
            mq.admin().pauseGroup("paused");
            try (var consumer = consumer(server, "paused")) {
                until(() -> {
                    assertThat(consumer.poll(POLL)).isEmpty();
                    return lags(admin, "paused").size() == 2;
                });
                send(server, "paused", numbers("during", 4));
                assertThat(consumer.poll(POLL)).isEmpty();

                mq.admin().resumeGroup("paused");

                List<String> values = new ArrayList<>();
                while (values.size() < 4) {
                    next(consumer).forEach(record -> values.add(record.value()));
                }
                assertThat(values).containsExactlyInAnyOrderElementsOf(numbers("during", 4));
            }
        }
    }

    private static Map<TopicPartition, Long> lags(Admin of, String group) throws Exception {
        Map<TopicPartition, Long> lags = new HashMap<>();
        of.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(group)
                .get()
                .forEach((partition, info) -> lags.put(partition, info.lag().orElseThrow()));
        return lags;
    }

    @Test
    void membersShareTheRecordsOfSeveralTopicsAndShards() throws Exception {
        create(admin, "work.a", 4, EARLIEST);
        create(admin, "work.b", 1);
        send(server, "work.a", numbers("a", 2_000));
        send(server, "work.b", numbers("b", 500));
        List<String> values = new ArrayList<>();
        try (var one = consumer(server, "work.a", "max.poll.records=70", "share.acquire.mode=record_limit");
                var other = consumer(server, "work.a")) {
            one.subscribe(List.of("work.a", "work.b"));
            next(other).forEach(record -> values.add(record.value()));
            List<ConsumerRecord<String, String>> limited = next(one);
            assertThat(limited).hasSizeLessThanOrEqualTo(70);
            limited.forEach(record -> values.add(record.value()));
            until(() -> {
                Stream.of(one, other)
                        .forEach(member ->
                                member.poll(Duration.ofMillis(10)).forEach(record -> values.add(record.value())));
                return values.size() >= 2_500;
            });
            one.commitSync();
            other.commitSync();
        }

        assertThat(values).doesNotHaveDuplicates().hasSize(2_500);
        until(() -> List.copyOf(lags(admin, "work.a").values()).equals(Collections.nCopies(5, 0L)));
    }

    @Test
    void newGroupStartsAtTheEnd() throws Exception {
        admin.createTopics(List.of(new NewTopic("late", 1, (short) 1))).all().get();
        send(server, "late", List.of("old"));
        try (var consumer = consumer(server, "late")) {
            until(() -> {
                assertThat(consumer.poll(POLL)).isEmpty();
                return !lags(admin, "late").isEmpty();
            });
            send(server, "late", List.of("new"));

            assertThat(next(consumer)).map(KafkaShareGroupTest::text).containsExactly("new@1#1");
        }
    }

    @Test
    void releasedRecordKeepsItsOffsetUntilItIsDeadLettered() throws Exception {
        create(admin, "failing", 1, EARLIEST, "share.delivery.count.limit=3");
        send(server, "failing", List.of("accept", "release", "reject"));
        List<String> seen = new ArrayList<>();
        try (TernMQ tern = PatientClient.open(server.url());
                var consumer = consumer(server, "failing", EXPLICIT)) {
            tern.admin().configureGroup("failing", group -> group.retryDelays(List.of(Duration.ofMillis(50))));
            while (seen.size() < 5) {
                for (var record : next(consumer)) {
                    seen.add(text(record));
                    consumer.acknowledge(
                            record, AcknowledgeType.valueOf(record.value().toUpperCase(Locale.ROOT)));
                }
                assertThat(consumer.commitSync().values()).containsOnly(Optional.empty());
            }
            assertThat(seen).containsExactly("accept@0#1", "release@1#1", "reject@2#1", "release@1#2", "release@1#3");

            until(() -> tern.admin().deadLetters("failing").unresolved() == 2);
            tern.admin().deadLetters("failing").retryAll();
            List<String> retried = new ArrayList<>();
            while (retried.size() < 2) {
                for (var record : next(consumer)) {
                    retried.add(record.value());
                    consumer.acknowledge(record);
                }
                assertThat(consumer.commitSync().values()).containsOnly(Optional.empty());
            }
            assertThat(retried).containsExactlyInAnyOrder("release", "reject");
        }
    }

    @Test
    void renewedRecordCanStillBeAcceptedAndClosingReleasesTheOthers() throws Exception {
        create(admin, "slow", 1, EARLIEST, "share.record.lock.duration.ms=600000");
        send(server, "slow", List.of("a", "b"));
        try (var consumer = consumer(server, "slow", EXPLICIT)) {
            assertThat(next(consumer))
                    .hasSize(2)
                    .allSatisfy(record -> consumer.acknowledge(record, AcknowledgeType.RENEW));
            assertThat(consumer.commitSync().values()).containsOnly(Optional.empty());
            consumer.acknowledge(next(consumer).get(0));
            assertThat(consumer.commitSync().values()).containsOnly(Optional.empty());
            assertThat(consumer.acquisitionLockTimeoutMs()).contains(600_000);
        }

        try (var consumer = consumer(server, "slow")) {
            assertThat(next(consumer)).map(KafkaShareGroupTest::text).containsExactly("b@1#2");
        }
    }

    @Test
    void onlyTheFirstRecordMayExceedTheFetchSize() throws Exception {
        create(admin, "sized", 1, EARLIEST);
        send(server, "sized", List.of("x".repeat(30_000), "x".repeat(10_000), "x".repeat(10_000), "x".repeat(10_000)));

        try (var consumer = consumer(server, "sized", "fetch.max.bytes=25000")) {
            assertThat(next(consumer)).hasSize(1);
            assertThat(next(consumer)).hasSizeLessThan(3);
        }
    }

    @Test
    void existingGroupReadsNewPartitionsFromTheirBeginning() throws Exception {
        create(admin, "growing", 1);
        admin.alterShareGroupOffsets("growing", Map.of(new TopicPartition("growing", 0), 0L))
                .all()
                .get();
        admin.createPartitions(Map.of("growing", NewPartitions.increaseTo(4)))
                .all()
                .get();
        send(server, "growing", List.of("a", "b", "c", "d"));

        List<String> values = new ArrayList<>();
        try (var consumer = consumer(server, "growing")) {
            while (values.size() < 4) {
                next(consumer).forEach(record -> values.add(record.value()));
            }
        }
        assertThat(values).containsExactlyInAnyOrder("a", "b", "c", "d");
    }

    @Test
    void expiredRecordGoesToAnotherMember() throws Exception {
        create(admin, "expiring", 1, EARLIEST, "share.record.lock.duration.ms=1000");
        send(server, "expiring", List.of("a"));
        try (var stuck = consumer(server, "expiring", EXPLICIT);
                var other = consumer(server, "expiring", EXPLICIT)) {
            var record = next(stuck).get(0);
            configure(admin, "expiring", "share.record.lock.duration.ms=600000");
            assertThat(next(other))
                    .singleElement()
                    .satisfies(again ->
                            assertThat(again.deliveryCount().orElseThrow()).isGreaterThan((short) 1));

            stuck.acknowledge(record);

            assertThat(stuck.commitSync().values())
                    .singleElement()
                    .satisfies(error -> assertThat(error).containsInstanceOf(InvalidRecordStateException.class));
        }
    }

    @Test
    void invalidRequestsChangeNothingAndADisconnectCountsAsAnAttempt() throws Exception {
        create(admin, "crashing", 1, EARLIEST, "share.record.lock.duration.ms=600000");
        send(server, "crashing", List.of("a", "b"));
        UUID topic = id("crashing");
        try (var client = new WireClient(server.kafkaPorts().get(0))) {
            assertThat(acknowledge(client, 1, topic, 0, 0, 1).errorCode())
                    .isEqualTo(KafkaError.SHARE_SESSION_NOT_FOUND);
            var fetch = new ShareFetchApi.Request(
                    "crashing",
                    "m",
                    0,
                    30_000,
                    1,
                    1 << 20,
                    10,
                    10,
                    (byte) 0,
                    false,
                    partition(topic, List.of()),
                    List.of());
            assertThat(client.call(ShareFetchApi.API, 2, fetch)
                            .responses()
                            .get(0)
                            .partitions()
                            .get(0)
                            .acquiredRecords())
                    .containsExactly(new ShareFetchApi.AcquiredRecords(0, 1, (short) 1));

            assertThat(acknowledge(client, 2, topic, 0, 0, 1).errorCode())
                    .isEqualTo(KafkaError.INVALID_SHARE_SESSION_EPOCH);
            assertThat(List.of(
                            acknowledge(client, 1, topic, 0, Long.MAX_VALUE, 1),
                            acknowledge(client, 2, topic, 0, 1, 9),
                            acknowledge(client, 3, topic, 1, 0, 1)))
                    .map(response ->
                            response.responses().get(0).partitions().get(0).errorCode())
                    .containsExactly(
                            KafkaError.INVALID_RECORD_STATE, KafkaError.INVALID_REQUEST, KafkaError.INVALID_REQUEST);
        }

        try (var consumer = consumer(server, "crashing")) {
            List<String> seen = new ArrayList<>();
            while (seen.size() < 2) {
                next(consumer).forEach(record -> seen.add(text(record)));
            }
            assertThat(seen).containsExactlyInAnyOrder("a@0#2", "b@1#2");
        }
    }

    private static UUID id(String topic) throws Exception {
        Uuid id = admin.describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .get(topic)
                .topicId();
        return new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    /** Asks for one record. */
    private static List<ShareFetchApi.TopicData> fetch(
            WireClient client, String group, int epoch, List<ShareAcknowledgeApi.AcknowledgedTopic> topics)
            throws IOException {
        var request = new ShareFetchApi.Request(
                group, "m", epoch, 30_000, 1, 1 << 20, 1, 1, (byte) 0, false, topics, List.of());
        return client.call(ShareFetchApi.API, 2, request).responses();
    }

    @Test
    void topicsWithRecordsTakeTurnsAmongIdleOnes() throws Exception {
        List<ShareAcknowledgeApi.AcknowledgedTopic> topics = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            create(admin, "turns" + i, 1, EARLIEST);
            topics.addAll(partition(id("turns" + i), List.of()));
        }
        send(server, "turns0", Collections.nCopies(6, "a"));
        send(server, "turns1", Collections.nCopies(6, "b"));

        try (var client = new WireClient(server.kafkaPorts().get(0))) {
            UUID last = null;
            for (int epoch = 0; epoch < 6; epoch++) {
                UUID served = fetch(client, "turns0", epoch, topics).get(0).topicId();
                assertThat(served).isNotEqualTo(last);
                last = served;
            }
        }
    }

    @Test
    void acknowledgingRecordsOfADeletedTopicNamesTheTopic() throws Exception {
        create(admin, "deleted", 1, EARLIEST);
        send(server, "deleted", List.of("a"));
        UUID topic = id("deleted");
        var acknowledged =
                partition(topic, List.of(new ShareAcknowledgeApi.AcknowledgementBatch(0, 0, List.of((byte) 1))));
        try (var client = new WireClient(server.kafkaPorts().get(0))) {
            assertThat(fetch(client, "deleted", 0, partition(topic, List.of()))).hasSize(1);
            admin.deleteTopics(List.of("deleted")).all().get();

            var alone = client.call(
                    ShareAcknowledgeApi.API,
                    2,
                    new ShareAcknowledgeApi.Request("deleted", "m", 1, false, acknowledged));
            create(admin, "deleted", 1);
            var withFetch = fetch(client, "deleted", 2, acknowledged);

            assertThat(alone.responses().get(0).partitions().get(0).errorCode()).isEqualTo(KafkaError.UNKNOWN_TOPIC_ID);
            assertThat(withFetch.get(0).partitions().get(0).acknowledgeErrorCode())
                    .isEqualTo(KafkaError.UNKNOWN_TOPIC_ID);
        }
    }

    private static List<ShareAcknowledgeApi.AcknowledgedTopic> partition(
            UUID topic, List<ShareAcknowledgeApi.AcknowledgementBatch> batches) {
        return List.of(new ShareAcknowledgeApi.AcknowledgedTopic(
                topic, List.of(new ShareAcknowledgeApi.AcknowledgedPartition(0, batches))));
    }

    private static ShareAcknowledgeApi.Response acknowledge(
            WireClient client, int epoch, UUID topic, long first, long last, int type) throws IOException {
        var batch = new ShareAcknowledgeApi.AcknowledgementBatch(first, last, List.of((byte) type));
        return client.call(
                ShareAcknowledgeApi.API,
                2,
                new ShareAcknowledgeApi.Request("crashing", "m", epoch, false, partition(topic, List.of(batch))));
    }

    @Test
    void readUncommittedDeliversOpenAndAbortedTransactions() throws Exception {
        create(admin, "dirty", 1, EARLIEST, "share.isolation.level=read_uncommitted");
        assertThatThrownBy(() -> configure(admin, "dirty", "share.isolation.level=serializable"))
                .hasCauseInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("serializable (expected: read_committed or read_uncommitted)");
        try (var producer = server.producer("transactional.id=dirty");
                var consumer = consumer(server, "dirty")) {
            producer.initTransactions();
            for (String value : List.of("aborted", "open")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("dirty", value.getBytes(UTF_8)))
                        .get();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                }
            }
            assertThat(next(consumer)).map(KafkaShareGroupTest::text).containsExactly("aborted@0#1", "open@2#1");
            consumer.commitSync();
            until(() -> Set.copyOf(lags(admin, "dirty").values()).equals(Set.of(0L)));

            configure(admin, "dirty", "share.isolation.level=read_committed");
            producer.send(new ProducerRecord<>("dirty", "hidden".getBytes(UTF_8)))
                    .get();
            producer.abortTransaction();
            send(server, "dirty", List.of("plain"));
            assertThat(next(consumer)).map(KafkaShareGroupTest::text).containsExactly("plain@5#1");
        }
    }

    @Test
    void fairKeysComeFromTheHeadersOfCompressedBatches() throws Exception {
        create(admin, "fair", 1);
        try (var producer = server.producer("compression.type=lz4", "linger.ms=100")) {
            for (int i = 0; i < 700; i++) {
                String tenant = i % 100 == 99 ? "small" : "big";
                var record = new ProducerRecord<byte[], byte[]>("fair", (tenant + i).getBytes(UTF_8));
                record.headers().add("schema", new byte[] {0, -1}).add("tenant", tenant.getBytes(UTF_8));
                var _ = producer.send(record);
            }
        }
        try (TernMQ tern = PatientClient.open(server.url());
                var consumer = consumer(server, "fair")) {
            tern.admin()
                    .configureGroup(
                            "fair",
                            group -> group.fairBy("tenant")
                                    .keyConcurrency("small", 2)
                                    .keyPaused("big", true));
            configure(admin, "fair", EARLIEST); // Kafka's tools must keep the fair keys
            List<String> values = new ArrayList<>();
            while (values.size() < 7) {
                List<String> polled =
                        next(consumer).stream().map(ConsumerRecord::value).toList();
                assertThat(polled).hasSizeLessThanOrEqualTo(2).allMatch(value -> value.startsWith("small"));
                values.addAll(polled);
            }
            assertThat(tern.admin().fairKeys("fair")).contains(new FairKey("big", 693, 0));

            tern.admin().configureGroup("fair", group -> group.keyPaused("big", false));
            while (values.size() < 700) {
                next(consumer).forEach(record -> values.add(record.value()));
            }
            assertThat(values).hasSize(700).doesNotHaveDuplicates();
        }
    }

    @Test
    void recordsThatTakeTurnsAllArriveAtTheirFirstAttempt() throws Exception {
        create(admin, "turns", 1, EARLIEST);
        try (var producer = server.producer()) {
            for (int i = 0; i < 900; i++) {
                var record = new ProducerRecord<byte[], byte[]>("turns", new byte[1]);
                record.headers().add("tenant", ("t" + i / 300).getBytes(UTF_8));
                var _ = producer.send(record);
            }
        }
        try (TernMQ tern = PatientClient.open(server.url());
                var consumer = consumer(server, "turns", "max.poll.records=30")) {
            tern.admin().configureGroup("turns", group -> group.fairBy("tenant"));
            List<ConsumerRecord<String, String>> records = new ArrayList<>();
            while (records.size() < 900) {
                records.addAll(next(consumer));
            }
            assertThat(records)
                    .allMatch(record -> record.deliveryCount().orElseThrow() == 1)
                    .map(ConsumerRecord::offset)
                    .doesNotHaveDuplicates()
                    .containsSubsequence(600L, 299L);
        }
    }

    @Test
    void groupIsDescribedResetAndDeleted() throws Exception {
        var partition = new TopicPartition("managed", 0);
        create(admin, "managed", 1, EARLIEST);
        assertThatThrownBy(() -> configure(admin, "managed", "share.auto.offset.reset=never"))
                .hasCauseInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("latest or earliest");
        send(server, "managed", List.of("a", "b"));
        try (var consumer = consumer(server, "managed", "client.id=worker")) {
            assertThat(next(consumer)).hasSize(2);
            consumer.commitSync();

            assertThat(admin.describeShareGroups(List.of("managed"))
                            .all()
                            .get()
                            .get("managed")
                            .members())
                    .singleElement()
                    .satisfies(member -> {
                        assertThat(member.clientId()).isEqualTo("worker");
                        assertThat(member.assignment().topicPartitions()).containsExactly(partition);
                    });
            assertThat(admin.listGroups(ListGroupsOptions.forShareGroups())
                            .all()
                            .get())
                    .map(GroupListing::groupId)
                    .contains("managed");
            assertThatThrownBy(() -> admin.alterShareGroupOffsets("managed", Map.of(partition, 0L))
                            .all()
                            .get())
                    .hasCauseInstanceOf(GroupNotEmptyException.class);
        }

        admin.alterShareGroupOffsets("managed", Map.of(partition, 0L)).all().get();
        try (var consumer = consumer(server, "managed")) {
            assertThat(next(consumer)).map(KafkaShareGroupTest::text).containsExactly("a@0#1", "b@1#1");
        }
        admin.deleteShareGroupOffsets("managed", Set.of("managed")).all().get();
        assertThat(lags(admin, "managed")).isEmpty();
        until(() -> admin.deleteShareGroups(List.of("managed"))
                .all()
                .toCompletionStage()
                .handle((done, failure) -> failure == null)
                .toCompletableFuture()
                .get());
    }

    @Test
    @Tag("soak")
    void failoverLosesNoRecord(@TempDir Path folder) throws Exception {
        List<String> sent = numbers("", 2_000);
        Set<String> values = new HashSet<>();
        try (KafkaSetup cluster = KafkaSetup.cluster(folder, 2);
                Admin clusterAdmin = Admin.create(cluster.clientSettings())) {
            create(clusterAdmin, "failover", 4, EARLIEST, "share.record.lock.duration.ms=2000");
            send(cluster, "failover", sent);
            try (var consumer = consumer(cluster, "failover", "max.poll.records=100")) {
                next(consumer).forEach(record -> values.add(record.value()));
                cluster.stop(clusterAdmin.describeCluster().controller().get().port());
                until(() -> {
                    consumer.poll(POLL).forEach(record -> values.add(record.value()));
                    return values.size() == sent.size()
                            && Set.copyOf(lags(clusterAdmin, "failover").values())
                                    .equals(Set.of(0L));
                });
            }
        }

        assertThat(values).isEqualTo(Set.copyOf(sent));
    }
}

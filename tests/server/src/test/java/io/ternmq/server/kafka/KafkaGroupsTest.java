package io.ternmq.server.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.MemberView;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.server.PatientClient;
import io.ternmq.server.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.errors.OffsetMetadataTooLarge;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's consumer groups, on one shard, on two, and in a cluster. */
@Tag("slow")
class KafkaGroupsTest {
    private static final int PARTITIONS = 4;
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static final List<Installation> BY_SHARDS = new ArrayList<>();

    private final String topic = "orders." + NAMES.incrementAndGet();
    private final String group = "billing." + NAMES.get();
    private final String storedTopic = NameEscaping.escape(topic);
    private final String storedGroup = NameEscaping.escape(group);

    enum Protocol {
        EAGER,
        COOPERATIVE,
        UNIFORM,
        RANGE;

        String[] settings(String group, String... more) {
            String assignor = "partition.assignment.strategy=org.apache.kafka.clients.consumer.";
            Stream<String> own = switch (this) {
                case EAGER -> Stream.of("heartbeat.interval.ms=100", assignor + "RangeAssignor");
                case COOPERATIVE -> Stream.of("heartbeat.interval.ms=100", assignor + "CooperativeStickyAssignor");
                case UNIFORM -> Stream.of("group.protocol=consumer");
                case RANGE -> Stream.of("group.protocol=consumer", "group.remote.assignor=range");
            };
            return Stream.concat(Stream.concat(own, Stream.of("group.id=" + group)), Stream.of(more))
                    .toArray(String[]::new);
        }
    }

    private record Installation(KafkaSetup setup, TernMQ mq, Admin kafka) implements AutoCloseable {
        static Installation of(KafkaSetup setup) {
            return new Installation(setup, PatientClient.open(setup.url()), Admin.create(setup.clientSettings()));
        }

        ServerAdmin tern() {
            return EngineMQ.engineOf(mq).serverAdmin();
        }

        Map<TopicPartition, OffsetAndMetadata> offsets(String group) throws Exception {
            return kafka.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get();
        }

        ConsumerGroupDescription describe(String group) throws Exception {
            return kafka.describeConsumerGroups(List.of(group)).all().get().get(group);
        }

        @Override
        public void close() {
            kafka.close();
            mq.close();
            setup.close();
        }
    }

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        BY_SHARDS.add(Installation.of(KafkaSetup.server(folder, 1)));
        BY_SHARDS.add(Installation.of(KafkaSetup.server(folder, 2)));
    }

    @AfterAll
    static void stop() {
        BY_SHARDS.forEach(Installation::close);
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(50));
    }

    private Installation withTopic(int shards) {
        Installation at = BY_SHARDS.get(shards - 1);
        at.mq.admin().putTopic(topic, PARTITIONS / shards);
        return at;
    }

    private List<String> send(KafkaSetup setup, int from, int to) throws Exception {
        List<String> values = IntStream.range(from, to).mapToObj(i -> "v" + i).toList();
        try (var producer = setup.producer()) {
            var sent = IntStream.range(from, to)
                    .mapToObj(i ->
                            producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, ("v" + i).getBytes(UTF_8))))
                    .toList();
            for (var result : sent) {
                result.get();
            }
        }
        return values;
    }

    private static void awaitOwners(GroupConsumer... members) {
        await().until(() -> Stream.of(members).allMatch(member -> member.owned().size() == PARTITIONS / members.length)
                && Stream.of(members)
                                .flatMap(member -> member.owned().stream())
                                .distinct()
                                .count()
                        == PARTITIONS);
    }

    private static List<String> values(GroupConsumer... members) {
        return Stream.of(members).flatMap(member -> member.values.stream()).toList();
    }

    private Map<TopicPartition, OffsetAndMetadata> annotatedOffsets() {
        return IntStream.range(0, PARTITIONS)
                .boxed()
                .collect(Collectors.toMap(
                        partition -> new TopicPartition(topic, partition),
                        partition -> new OffsetAndMetadata(0, Optional.of(0), "état " + partition)));
    }

    @ParameterizedTest
    @CsvSource({"1,EAGER", "2,COOPERATIVE", "2,UNIFORM", "1,RANGE"})
    void membersShareThePartitionsAndContinueAtTheCommittedOffsets(int shards, Protocol protocol) throws Exception {
        Installation at = withTopic(shards);
        List<String> sent = new ArrayList<>(send(at.setup, 0, 20));
        try (var first = GroupConsumer.of(at.setup, topic, protocol.settings(group))) {
            await().until(() -> first.values.size() == 20);
            var second = GroupConsumer.of(at.setup, topic, protocol.settings(group));
            try (second) {
                awaitOwners(first, second);
                assertThat(first.revocations).hasValue(protocol == Protocol.EAGER ? PARTITIONS : PARTITIONS / 2);
                sent.addAll(send(at.setup, 20, 40));
                await().untilAsserted(
                                () -> assertThat(values(first, second)).containsExactlyInAnyOrderElementsOf(sent));
                assertThat(second.values).hasSize(10);
                await().untilAsserted(() -> assertShownWithTwoMembers(at));
            }
            awaitOwners(first);
            sent.addAll(send(at.setup, 40, 60));
            await().untilAsserted(() -> assertThat(values(first, second)).containsExactlyInAnyOrderElementsOf(sent));
        }
        assertThat(at.offsets(group).values())
                .extracting(OffsetAndMetadata::offset)
                .containsExactly(15L, 15L, 15L, 15L);
        await().until(() -> at.tern().groups().get(storedGroup).members() == 0);
    }

    @ParameterizedTest
    @EnumSource(names = {"EAGER", "COOPERATIVE"})
    void aGroupChangesItsProtocolAndBackWhileAMemberRuns(Protocol classic) throws Exception {
        Installation at = withTopic(2);
        List<String> sent = new ArrayList<>(send(at.setup, 0, 20));
        try (var first = GroupConsumer.of(at.setup, topic, classic.settings(group))) {
            await().until(() -> first.values.size() == 20
                    && at.tern().groups().get(storedGroup).lagMessages() == 0);
            var upgraded = GroupConsumer.of(at.setup, topic, Protocol.UNIFORM.settings(group));
            try (upgraded) {
                awaitOwners(first, upgraded);
                assertThat(at.describe(group).members())
                        .extracting(member -> member.upgraded().orElseThrow())
                        .containsExactlyInAnyOrder(false, true);
                sent.addAll(send(at.setup, 20, 40));
                await().until(() -> values(first, upgraded).size() >= sent.size()
                        && at.tern().groups().get(storedGroup).lagMessages() == 0);
            }
            try (var downgraded = GroupConsumer.of(at.setup, topic, classic.settings(group))) {
                await().ignoreExceptions()
                        .untilAsserted(() -> assertThat(
                                        at.tern().groups().get(storedGroup).kafka())
                                .isEqualTo(new GroupView.KafkaGroup(
                                        "Stable",
                                        "classic",
                                        classic == Protocol.EAGER ? "range" : "cooperative-sticky",
                                        2)));
                awaitOwners(first, downgraded);
                sent.addAll(send(at.setup, 40, 60));
                await().untilAsserted(() ->
                        assertThat(values(first, upgraded, downgraded)).containsExactlyInAnyOrderElementsOf(sent));
            }
        }
    }

    /** The other group's consumer has the same host, client id and partitions, so only the coordinator can tell. */
    @ParameterizedTest
    @EnumSource(names = {"EAGER", "COOPERATIVE", "UNIFORM"})
    void aPauseStopsItsOwnGroupAndNoOther(Protocol protocol) throws Exception {
        Installation at = withTopic(2);
        List<String> sent = new ArrayList<>(send(at.setup, 0, 8));
        try (var member = GroupConsumer.of(at.setup, topic, protocol.settings(group, "client.id=same"));
                var twin =
                        GroupConsumer.of(at.setup, topic, Protocol.EAGER.settings(group + "-twin", "client.id=same"))) {
            await().until(() -> member.values.size() == 8 && twin.values.size() == 8);

            at.mq.admin().pauseGroup(group);
            sent.addAll(send(at.setup, 8, 16));

            await().until(() -> twin.values.size() == 16 && member.owned().isEmpty());
            assertThat(member.values).hasSize(8);
            at.mq.admin().resumeGroup(group);
            await().untilAsserted(() -> assertThat(member.values).containsExactlyInAnyOrderElementsOf(sent));
        }
    }

    /** The member starts at the end and never commits, so it would skip the messages of the pause after a rebalance. */
    @ParameterizedTest
    @CsvSource({"EAGER, other", "UNIFORM, other", "COOPERATIVE, same"})
    void aPauseMovesNoPosition(Protocol protocol, String otherClientId) throws Exception {
        Installation at = withTopic(2);
        String[] settings =
                protocol.settings(group, "client.id=same", "auto.offset.reset=latest", "enable.auto.commit=false");
        try (var member = GroupConsumer.of(at.setup, topic, settings);
                var other = GroupConsumer.of(
                        at.setup, topic, Protocol.EAGER.settings(group + "-other", "client.id=" + otherClientId))) {
            await().until(() -> member.hasPositions(PARTITIONS) && other.hasPositions(PARTITIONS));

            at.mq.admin().pauseGroup(group);
            List<String> sent = send(at.setup, 0, 8);

            await().during(Duration.ofMillis(1_200))
                    .until(() -> member.values.isEmpty()
                            && at.describe(group).members().stream()
                                    .allMatch(each -> each.targetAssignment()
                                                    .orElse(each.assignment())
                                                    .topicPartitions()
                                                    .size()
                                            == PARTITIONS));
            at.mq.admin().resumeGroup(group);
            await().untilAsserted(() -> assertThat(member.values).containsExactlyInAnyOrderElementsOf(sent));
            assertThat(member.revocations).hasValue(0);
        }
    }

    @Test
    void aPausedMemberGetsNothingBeforeItsNextHeartbeat() throws Exception {
        Installation at = withTopic(2);
        List<String> sent = new ArrayList<>(send(at.setup, 0, 8));
        String[] settings = {"group.id=" + group, "heartbeat.interval.ms=40000", "fetch.max.wait.ms=1500"};
        try (var member = GroupConsumer.of(at.setup, topic, settings);
                var other = GroupConsumer.of(at.setup, topic, Protocol.EAGER.settings(group + "-other"))) {
            await().until(() -> member.values.size() == 8);

            at.mq.admin().pauseGroup(group, Duration.ofHours(1));
            sent.addAll(send(at.setup, 8, 16));

            await().until(() -> other.values.size() == 16);
            await().during(Duration.ofMillis(300)).until(() -> member.values.size() == 8);
            at.mq.admin().pauseGroup(group, Duration.ofMillis(100));
            await().untilAsserted(() -> assertThat(member.values).containsExactlyInAnyOrderElementsOf(sent));
        }
    }

    @Test
    void aConsumerSeesTheIdOfAnotherProtocolsMessage() {
        Installation at = withTopic(1);
        at.mq.send(Message.to(topic).id("order-42").body("two books"));
        try (var consumer = at.setup.consumer("group.id=" + group, "auto.offset.reset=earliest")) {
            consumer.subscribe(List.of(topic));
            var records = await().pollInSameThread()
                    .until(() -> consumer.poll(Duration.ofMillis(100)), found -> !found.isEmpty());
            assertThat(records.iterator().next().headers().lastHeader("tern-id").value())
                    .asString()
                    .isEqualTo("order-42");
        }
    }

    private void assertShownWithTwoMembers(Installation at) throws Exception {
        List<MemberView> members = at.tern().members().ofGroup(storedGroup);
        assertThat(members).extracting(MemberView::language).containsExactly("KAFKA", "KAFKA");
        GroupView view = at.tern().groups().get(storedGroup);
        assertThat(view.members()).isEqualTo(2);
        for (String shard : at.tern().shards()) { // each shard evaluates the alert for missing consumers by itself
            assertThat(at.tern().shard(shard).groups().get(storedGroup).members())
                    .isEqualTo(2);
        }
        assertThat(view.lagMessages()).isZero();
        assertThat(view.topics().get(0).partitions())
                .extracting(GroupView.PartitionProgress::reader)
                .containsExactlyInAnyOrder(
                        members.get(0).address(),
                        members.get(0).address(),
                        members.get(1).address(),
                        members.get(1).address());
        var tern = new CommandRun();
        assertThat(tern.run(
                        "group",
                        "describe",
                        group,
                        "--connect",
                        "127.0.0.1:" + at.setup.clientPorts().get(0)))
                .isZero();
        assertThat(tern.out()
                        .lines()
                        .filter(line -> line.startsWith(topic)
                                && line.endsWith(members.get(0).address())))
                .hasSize(2);
        ConsumerGroupDescription described = at.describe(group);
        assertThat(described.groupState()).hasToString("Stable");
        assertThat(described.members())
                .hasSize(2)
                .allMatch(member -> member.assignment().topicPartitions().size() == 2);
        assertThat(at.kafka.listGroups().all().get())
                .extracting(GroupListing::groupId)
                .containsOnlyOnce(group);
    }

    @ParameterizedTest
    @EnumSource(names = {"EAGER", "UNIFORM"})
    void aStaticMemberRestartsWithoutARebalance(Protocol protocol) {
        Installation at = withTopic(2);
        try (var other = GroupConsumer.of(at.setup, topic, protocol.settings(group, "group.instance.id=other"))) {
            Set<TopicPartition> owned;
            int revocations;
            try (var before = GroupConsumer.of(at.setup, topic, protocol.settings(group, "group.instance.id=static"))) {
                awaitOwners(other, before);
                owned = before.owned();
                revocations = other.revocations.get();
            }
            try (var after = GroupConsumer.of(at.setup, topic, protocol.settings(group, "group.instance.id=static"))) {
                await().until(() -> after.owned().equals(owned));
                assertThat(other.revocations).hasValue(revocations);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    void metadataEndsWithTheOffsetItsGroupAndItsTopic(int shards) throws Exception {
        Installation at = withTopic(shards);
        Map<TopicPartition, OffsetAndMetadata> annotated = annotatedOffsets();
        var earliest = new OffsetAdmin.Target(storedTopic, null, OffsetAdmin.Edge.EARLIEST, null, null);
        Runnable reset = () -> at.tern().offsets().reset(storedGroup, earliest);
        Runnable deleteGroup = () -> {
            at.tern().groups().delete(storedGroup);
            at.tern().groups().put(storedGroup, GroupAdmin.Change.NONE);
        };
        Runnable deleteTopic = () -> {
            at.tern().topics().delete(storedTopic);
            at.mq.admin().putTopic(topic, PARTITIONS / shards);
        };
        for (Runnable change : List.of(reset, deleteGroup, deleteTopic)) {
            at.kafka.alterConsumerGroupOffsets(group, annotated).all().get();
            assertThat(at.offsets(group)).isEqualTo(annotated);
            await().ignoreExceptions()
                    .until(() -> at.tern()
                                    .offsets()
                                    .preview(storedGroup, earliest)
                                    .partitions()
                                    .size()
                            == PARTITIONS);
            change.run();
            assertThat(at.offsets(group).values())
                    .hasSize(change == reset ? PARTITIONS : 0)
                    .allMatch(new OffsetAndMetadata(0)::equals);
        }
    }

    @Test
    void offsetsAreDeletedOneByOneOrWithTheirGroup() throws Exception {
        Installation at = withTopic(2);
        Map<TopicPartition, OffsetAndMetadata> annotated = new HashMap<>(annotatedOffsets());
        at.kafka.alterConsumerGroupOffsets(group, annotated).all().get();
        Set<TopicPartition> deleted =
                Set.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1), new TopicPartition(topic, 2));
        at.kafka.deleteConsumerGroupOffsets(group, deleted).all().get();
        annotated.keySet().removeAll(deleted);
        assertThat(at.offsets(group)).isEqualTo(annotated);

        var tooLarge = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0, "x".repeat(4_097)));
        assertThatThrownBy(() -> at.kafka
                        .alterConsumerGroupOffsets(group, tooLarge)
                        .all()
                        .get())
                .hasCauseInstanceOf(OffsetMetadataTooLarge.class);

        at.kafka.deleteConsumerGroups(List.of(group)).all().get();
        assertThat(at.offsets(group)).isEmpty();
        assertThatThrownBy(() -> at.describe(group)).hasCauseInstanceOf(GroupIdNotFoundException.class);
        assertThatThrownBy(() ->
                        at.kafka.deleteConsumerGroups(List.of(group)).all().get())
                .hasCauseInstanceOf(GroupIdNotFoundException.class);
    }

    @ParameterizedTest
    @CsvSource({"2,EAGER", "1,UNIFORM"})
    void onlyItsMembersChangeTheOffsetsOfAnActiveGroup(int shards, Protocol protocol) throws Exception {
        Installation at = withTopic(shards);
        List<String> sent = send(at.setup, 0, 8);
        var earliest = new OffsetAdmin.Target(storedTopic, null, OffsetAdmin.Edge.EARLIEST, null, null);
        try (var member = GroupConsumer.of(at.setup, topic, protocol.settings(group))) {
            await().until(() -> member.values.size() == sent.size());
            for (String shard : at.tern().shards()) {
                await().untilAsserted(() -> assertThatThrownBy(
                                () -> at.tern().shard(shard).offsets().forceReset(storedGroup, earliest, true))
                        .hasMessageContaining("1 Kafka consumers are active"));
            }
            assertThatThrownBy(() -> at.kafka
                            .alterConsumerGroupOffsets(group, annotatedOffsets())
                            .all()
                            .get())
                    .hasCauseInstanceOf(UnknownMemberIdException.class);
            assertThatThrownBy(() -> at.kafka
                            .deleteConsumerGroupOffsets(group, member.owned())
                            .all()
                            .get())
                    .hasCauseInstanceOf(GroupSubscribedToTopicException.class);
            assertThatThrownBy(() ->
                            at.kafka.deleteConsumerGroups(List.of(group)).all().get())
                    .hasCauseInstanceOf(GroupNotEmptyException.class);
        }
        await().until(() -> at.tern().groups().get(storedGroup).members() == 0);
        at.tern().offsets().reset(storedGroup, earliest);
        assertThat(at.tern().groups().get(storedGroup).lagMessages()).isEqualTo(sent.size());
        try (var member = GroupConsumer.of(at.setup, topic, protocol.settings(group))) {
            await().untilAsserted(() -> assertThat(member.values).containsExactlyInAnyOrderElementsOf(sent));
        }
    }

    @Test
    @SuppressWarnings("try") // one consumer leaves early, and the other only has to run
    void aGroupMovesFromKafkaToTheJavaApiWithoutLoss() throws Exception {
        Installation at = withTopic(2);
        List<String> sent = new ArrayList<>(send(at.setup, 0, 20));
        Set<String> received = ConcurrentHashMap.newKeySet();
        try (var kafka = GroupConsumer.of(at.setup, topic, Protocol.EAGER.settings(group))) {
            await().until(() -> kafka.values.size() == 20
                    && at.offsets(group).values().stream()
                                    .mapToLong(OffsetAndMetadata::offset)
                                    .sum()
                            == 20);
            try (var _ = at.mq.consumer(group)
                    .on(topic, message -> received.add(new String(message.body(), UTF_8)))
                    .start()) {
                sent.addAll(send(at.setup, 20, 200));
                kafka.close();
                sent.addAll(send(at.setup, 200, 220));
                await().untilAsserted(() -> assertThat(Stream.concat(kafka.values.stream(), received.stream()))
                        .containsAll(sent));
            }
        }
        assertThat(received).doesNotContainAnyElementsOf(sent.subList(0, 20));
    }

    @Test
    void aRegularExpressionFollowsNewAndDeletedTopics() throws Exception {
        Installation at = withTopic(2);
        var pattern = new SubscriptionPattern(topic.replace(".", "\\.") + "(\\.eu)?");
        try (var member = new GroupConsumer(
                at.setup,
                (consumer, listener) -> consumer.subscribe(pattern, listener),
                Protocol.UNIFORM.settings(group, "enable.auto.commit=false"))) {
            awaitOwners(member);
            at.mq.admin().putTopic(topic + ".us", 1);
            at.mq.admin().putTopic(topic + ".eu", 1);
            await().until(() -> member.owned().size() == PARTITIONS + 2);
            at.tern().topics().delete(storedTopic);
            await().untilAsserted(() -> assertThat(member.owned())
                    .extracting(TopicPartition::topic)
                    .containsExactly(topic + ".eu", topic + ".eu"));
        }
    }

    @Test
    void membersKeepTheirGenerationAndPartitionsWhenTheCoordinatorStops(@TempDir Path folder) throws Exception {
        try (var at = Installation.of(KafkaSetup.cluster(folder, 2))) {
            await().ignoreExceptions().untilAsserted(() -> at.mq.admin().putTopic(topic, PARTITIONS / 2));
            List<String> sent = new ArrayList<>(send(at.setup, 0, 20));
            List<Protocol> protocols = List.of(Protocol.EAGER, Protocol.UNIFORM);
            try (var classic = GroupConsumer.of(at.setup, topic, Protocol.EAGER.settings("EAGER"));
                    var incremental = GroupConsumer.of(at.setup, topic, Protocol.UNIFORM.settings("UNIFORM"))) {
                List<GroupConsumer> members = List.of(classic, incremental);
                await().until(() ->
                        members.stream().allMatch(member -> member.values.size() == 20 && member.generation() > 0));
                List<Integer> generations =
                        members.stream().map(GroupConsumer::generation).toList();
                await().until(() -> at.kafka.listGroups().all().get().stream()
                                .filter(each -> each.protocol().equals("consumer"))
                                .count()
                        == 2);
                at.setup.stop(at.describe("EAGER").coordinator().port());

                sent.addAll(send(at.setup, 20, 40));
                for (int i = 0; i < members.size(); i++) {
                    GroupConsumer first = members.get(i);
                    Protocol protocol = protocols.get(i);
                    int generation = generations.get(i);
                    await().ignoreExceptions()
                            .until(() -> at.offsets(protocol.name()).values().stream()
                                            .mapToLong(OffsetAndMetadata::offset)
                                            .sum()
                                    == 40);
                    assertThat(at.describe(protocol.name()).members()).hasSize(1);
                    assertThat(first.generation()).isEqualTo(generation);
                    assertThat(first.revocations).hasValue(0);
                    try (var second = GroupConsumer.of(at.setup, topic, protocol.settings(protocol.name()))) {
                        awaitOwners(first, second);
                        await().until(() -> second.generation() > generation);
                        assertThat(values(first, second)).containsExactlyInAnyOrderElementsOf(sent);
                    }
                }
            }
        }
    }
}

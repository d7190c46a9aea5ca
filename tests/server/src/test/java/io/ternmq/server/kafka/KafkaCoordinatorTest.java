package io.ternmq.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.TernMQ;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.coordinator.CoordinatedGroups;
import io.ternmq.kafka.api.ConsumerGroupHeartbeatApi;
import io.ternmq.kafka.api.HeartbeatApi;
import io.ternmq.kafka.api.JoinGroupApi;
import io.ternmq.kafka.api.LeaveGroupApi;
import io.ternmq.kafka.api.OffsetCommitApi;
import io.ternmq.kafka.api.OffsetFetchApi;
import io.ternmq.kafka.api.SyncGroupApi;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The group coordinator, through requests of old versions and of another protocol type. */
class KafkaCoordinatorTest {
    private static final byte[] TASKS = {1, 2, 3};
    private static final int MINUTES_MS = 300_000;

    @TempDir
    Path folder;

    private ServerFixture server;
    private WireClient client;

    private void start(String... settings) throws IOException {
        server = ServerFixture.start(
                folder,
                Stream.concat(
                                Stream.of("grpc.enabled=false", "mqtt.enabled=false", "http.enabled=false"),
                                Stream.of(settings))
                        .toArray(String[]::new));
        client = new WireClient(server.server().kafkaPort());
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
    }

    private void administer(Consumer<ServerAdmin> operation) {
        try (TernMQ mq = PatientClient.open("tern://" + server.address())) {
            operation.accept(EngineMQ.engineOf(mq).serverAdmin());
        }
    }

    private JoinGroupApi.Response join(String group, int sessionMs) throws IOException {
        var protocols = List.of(new JoinGroupApi.Protocol("sessioned", TASKS));
        return client.call(
                JoinGroupApi.API,
                0,
                new JoinGroupApi.Request(group, sessionMs, -1, "", null, "connect", protocols, null));
    }

    private SyncGroupApi.Response sync(String group, JoinGroupApi.Response member, byte[] assignment)
            throws IOException {
        var all = List.of(new SyncGroupApi.Assignment(member.memberId(), assignment));
        return client.call(
                SyncGroupApi.API,
                0,
                new SyncGroupApi.Request(group, member.generationId(), member.memberId(), null, null, null, all));
    }

    private KafkaError heartbeat(String group, JoinGroupApi.Response member) throws IOException {
        return client.call(
                        HeartbeatApi.API,
                        0,
                        new HeartbeatApi.Request(group, member.generationId(), member.memberId(), null))
                .errorCode();
    }

    private KafkaError commit(String group, int generation, String memberId) throws IOException {
        var topic = new OffsetCommitApi.TopicCommit(
                "orders", List.of(new OffsetCommitApi.PartitionCommit(0, 5, -1, -1, "a note")));
        return client.call(
                        OffsetCommitApi.API,
                        2,
                        new OffsetCommitApi.Request(group, generation, memberId, null, -1, List.of(topic)))
                .topics()
                .get(0)
                .partitions()
                .get(0)
                .errorCode();
    }

    private ConsumerGroupHeartbeatApi.Response joinIncrementally(String group, String regex) throws IOException {
        return client.call(
                ConsumerGroupHeartbeatApi.API,
                1,
                new ConsumerGroupHeartbeatApi.Request(
                        group, "member", 0, null, null, MINUTES_MS, List.of(), regex, null, List.of()));
    }

    @Test
    void membersAndOffsetsSurviveARestartAndSilentMembersThenExpire() throws IOException {
        start();
        administer(admin -> admin.topics().put("orders", TopicAdmin.Change.NONE));
        JoinGroupApi.Response worker = join("workers", MINUTES_MS);
        assertThat(sync("workers", worker, TASKS).assignment()).isEqualTo(TASKS);
        assertThat(commit("workers", worker.generationId(), worker.memberId())).isEqualTo(KafkaError.NONE);
        JoinGroupApi.Response silent = join("silent", 2_000);

        stop();
        start();

        assertThat(heartbeat("workers", worker)).isEqualTo(KafkaError.NONE);
        assertThat(sync("workers", worker, new byte[0]).assignment()).isEqualTo(TASKS);
        assertThat(commit("workers", worker.generationId() + 1, worker.memberId()))
                .isEqualTo(KafkaError.ILLEGAL_GENERATION);
        var wanted = List.of(new OffsetFetchApi.WantedTopic("orders", List.of(0, 1, 99)));
        assertThat(client.call(OffsetFetchApi.API, 1, new OffsetFetchApi.Request("workers", wanted, List.of(), false))
                        .topics()
                        .get(0)
                        .partitions())
                .extracting(each -> each.committedOffset() + " " + each.metadata())
                .containsExactly("5 a note", "-1 ", "-1 ");
        administer(admin -> await().until(() -> admin.groups().get("silent").members() == 0));
        assertThat(heartbeat("silent", silent)).isEqualTo(KafkaError.UNKNOWN_MEMBER_ID);
        assertThat(join("silent", MINUTES_MS).generationId()).isGreaterThan(silent.generationId());
    }

    @Test
    void aCommitOfMinusTwoMovesAGroupToThePartitionsStart() throws IOException {
        start();
        administer(admin -> admin.topics().put("orders", TopicAdmin.Change.NONE));
        var topic = new OffsetCommitApi.TopicCommit(
                "orders", List.of(new OffsetCommitApi.PartitionCommit(0, -2, -1, -1, "")));

        client.call(OffsetCommitApi.API, 2, new OffsetCommitApi.Request("replay", -1, "", null, -1, List.of(topic)));

        var wanted = List.of(new OffsetFetchApi.WantedTopic("orders", List.of(0, 1)));
        assertThat(client.call(OffsetFetchApi.API, 1, new OffsetFetchApi.Request("replay", wanted, List.of(), false))
                        .topics()
                        .get(0)
                        .partitions())
                .extracting(OffsetFetchApi.PartitionOffset::committedOffset)
                .containsExactly(0L, -1L);
    }

    @Test
    void aGroupOfWorkersChangesItsProtocolOnlyWhileItIsEmpty() throws IOException {
        start();
        JoinGroupApi.Response classic = join("billing", MINUTES_MS);
        assertThat(joinIncrementally("billing", "orders").errorMessage())
                .contains("has members with group.protocol=classic");
        assertThat(client.call(
                                LeaveGroupApi.API,
                                0,
                                new LeaveGroupApi.Request("billing", classic.memberId(), List.of()))
                        .errorCode())
                .isEqualTo(KafkaError.NONE);

        assertThat(joinIncrementally("billing", "(").errorCode()).isEqualTo(KafkaError.INVALID_REGULAR_EXPRESSION);
        assertThat(joinIncrementally("billing", "orders").memberEpoch()).isGreaterThan(classic.generationId());
        assertThat(join("billing", MINUTES_MS).errorCode()).isEqualTo(KafkaError.INCONSISTENT_GROUP_PROTOCOL);
    }

    @Test
    void joinsWaitForAnAssignmentThatIsTooLargeForTheShardThread() throws IOException {
        start();
        administer(admin -> admin.topics().put("orders", TopicAdmin.Change.NONE.withPartitions(1_000)));
        ConsumerGroupHeartbeatApi.Response first = client.call(ConsumerGroupHeartbeatApi.API, 1, renewal("first", 0));
        assertThat(partitionsOf(first)).hasSize(1_000);

        List<WireClient> others = new ArrayList<>();
        for (int i = 0; i < 39; i++) {
            others.add(new WireClient(server.server().kafkaPort()));
            others.get(i).write(WireClient.frame(ConsumerGroupHeartbeatApi.API, 1, 0, renewal("other" + i, 0)));
        }
        for (WireClient other : others) {
            try (other) {
                ConsumerGroupHeartbeatApi.Response joined = other.read(ConsumerGroupHeartbeatApi.API, 1, 0);
                assertThat(joined.memberEpoch()).isGreaterThan(first.memberEpoch());
                assertThat(partitionsOf(joined))
                        .as("before the first member gives any up")
                        .isEmpty();
            }
        }

        assertThat(partitionsOf(client.call(ConsumerGroupHeartbeatApi.API, 1, renewal("first", first.memberEpoch()))))
                .hasSize(25);
    }

    private static ConsumerGroupHeartbeatApi.Request renewal(String memberId, int epoch) {
        return new ConsumerGroupHeartbeatApi.Request(
                "billing", memberId, epoch, null, null, MINUTES_MS, List.of("orders"), null, null, List.of());
    }

    private static List<Integer> partitionsOf(ConsumerGroupHeartbeatApi.Response response) {
        assertThat(response.errorCode()).isEqualTo(KafkaError.NONE);
        return Objects.requireNonNull(response.assignment()).topicPartitions().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    @Test
    void theRulesOfGroupsApply() throws IOException {
        start("group.auto-create=false");
        assertThat(join("g".repeat(1_018), MINUTES_MS).errorCode()).isEqualTo(KafkaError.INVALID_GROUP_ID);
        assertThat(join("billing", MINUTES_MS).errorCode()).isEqualTo(KafkaError.GROUP_ID_NOT_FOUND);
        assertThat(commit("billing", -1, "")).isEqualTo(KafkaError.GROUP_ID_NOT_FOUND);

        administer(admin -> admin.groups().put("billing", GroupAdmin.Change.NONE));
        JoinGroupApi.Response member = join("billing", MINUTES_MS);
        assertThat(heartbeat("billing", member)).isEqualTo(KafkaError.NONE);

        administer(admin -> admin.groups().put("billing", new GroupAdmin.Change(false, null, null, null, null, null)));
        assertThat(heartbeat("billing", member)).isEqualTo(KafkaError.NONE);

        administer(admin -> {
            admin.groups().delete("billing");
            assertThat(admin.groups().put("billing", GroupAdmin.Change.NONE).members())
                    .isZero();
        });
        assertThat(heartbeat("billing", member)).isEqualTo(KafkaError.UNKNOWN_MEMBER_ID);
    }

    @Test
    void anAssignmentOverTheLimitIsRejectedAndLeavesTheGroupUsable() throws IOException {
        start();
        JoinGroupApi.Response member = join("workers", MINUTES_MS);
        assertThat(sync("workers", member, new byte[CoordinatedGroups.METADATA_BYTES_MAX + 1])
                        .errorCode())
                .isEqualTo(KafkaError.GROUP_MAX_SIZE_REACHED);
        assertThat(sync("workers", member, new byte[CoordinatedGroups.METADATA_BYTES_MAX])
                        .errorCode())
                .isEqualTo(KafkaError.NONE);
    }
}

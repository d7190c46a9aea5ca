package io.ternmq.server.authorization;

import static io.ternmq.server.authorization.SecuredServer.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.TernMQ;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.remoting.PullRequest;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.server.ChildJvm;
import io.ternmq.server.authorization.Scene.Right;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two teams may receive their own topic in the group {@code *}. Neither can hold up or skip the other's messages. */
class AnyGroupGrantTest {
    private static final String OK = "code 0";

    private static SecuredServer server;

    private Scene own;
    private Scene other;
    private RemotingClient owner;
    private RemotingClient guest;
    private String retries;

    @BeforeAll
    static void startServer(@TempDir Path data) throws IOException {
        server = new SecuredServer(data);
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void createTeams() {
        own = new Scene(server, Right.GRANTED);
        other = new Scene(server, Right.GRANTED);
        owner = connect(own);
        guest = connect(other);
        retries = "%RETRY%" + own.group;
    }

    private static RemotingClient connect(Scene team) {
        team.grant("group", "*", "receive");
        team.grant("topic", team.topic, "receive");
        return team.closeLater(new RemotingClient(server, team.user));
    }

    @AfterEach
    void disconnect() {
        own.close();
        other.close();
    }

    @Test
    void aDeclarationNeedsTheRightOnItsTopic() {
        other.grant("group", other.group, "manage");
        try (TernMQ mq = server.client(other.user)) {
            assertThatThrownBy(() -> mq.admin().configureGroup(other.group, group -> group.topics(List.of(own.topic))))
                    .hasMessageContainingAll("receive from the topic", own.topic);
            assertThat(mq.admin()
                            .configureGroup(other.group, group -> group.topics(List.of(other.topic)))
                            .topics())
                    .containsExactly(other.topic);
        }
    }

    @Test
    void aLockNeedsTheRightOnItsTopic() {
        assertThat(guest.lock(RequestCode.LOCK_BATCH_MQ, own.group, own.topic)).isEqualTo(Transport.REJECTED);
        assertThat(guest.lock(RequestCode.LOCK_BATCH_MQ, own.group, own.topic, other.topic))
                .contains('"' + other.topic + '"')
                .doesNotContain('"' + own.topic + '"');
        assertThat(owner.lock(RequestCode.LOCK_BATCH_MQ, own.group, own.topic)).contains(own.topic);
        assertThat(guest.lock(RequestCode.UNLOCK_BATCH_MQ, own.group, own.topic))
                .isEqualTo(Transport.REJECTED);
    }

    @Test
    void aGroupWithMembersOfOtherTopicsIsClosed() {
        assertThat(owner.subscribe("owner", own.group, own.topic, "*", 1)).startsWith(OK);

        assertThat(guest.subscribe("guest", own.group, other.topic, "*", 1)).isEqualTo(Transport.REJECTED);
        assertThat(guest.lock(RequestCode.LOCK_BATCH_MQ, own.group, retries)).isEqualTo(Transport.REJECTED);
        assertThat(guest.send(RequestCode.SEND_MESSAGE_V2, retries, 0, Map.of("RETRY_TOPIC", other.topic), "own"))
                .isEqualTo(ResponseCode.NO_PERMISSION);
        assertThat(owner.lock(RequestCode.LOCK_BATCH_MQ, own.group, retries)).contains(retries);

        other.grant("topic", own.topic, "receive");
        assertThat(guest.subscribe("guest", own.group, own.topic, "*", 1)).startsWith(OK);
    }

    @Test
    void aGroupWithOffsetsInOtherTopicsLeasesNothingToAGuest() {
        own.publish("one");
        other.publish("another");
        String take = "/groups/" + own.group + "/take?wait=30s&topic=";
        assertThat(post(own, take + own.topic)).isEqualTo(200);

        assertThat(post(other, take + other.topic)).isEqualTo(403);

        assertThat(post(other, "/groups/" + other.group + "/take?wait=30s&topic=" + other.topic))
                .isEqualTo(200);
        other.grant("group", own.group, "receive");
        assertThat(post(other, take + other.topic)).isEqualTo(200);
    }

    @Test
    void producersWithoutAGroupAreListedOnlyForTheRoleReader() {
        own.publish("one");
        assertThat(owner.subscribe("owner", own.group, own.topic, "*", 1)).startsWith(OK);
        assertThat(server.admin("GET", "/connections", "").findValuesAsText("role"))
                .contains("producer");

        assertThat(send(other, "GET", "/connections").body())
                .contains(own.group)
                .doesNotContain("producer");
    }

    @Test
    void aQueryByKeyOrIdFindsOnlyTheTeamsOwnMessage() {
        server.admin("POST", "/topics/" + own.topic + "/messages?key=k", Scene.PAYLOAD);
        long position = OffsetMessageId.decode(
                        own.take(own.topic).findPath("offsetId").asText())
                .position();
        Function<RemotingClient, String> byKey =
                client -> client.start(RemotingClient.call(RequestCode.QUERY_MESSAGE, own.topic, own.group)
                                .field("key", "k")
                                .field("maxNum", 1)
                                .field("beginTimestamp", 0)
                                .field("endTimestamp", Long.MAX_VALUE))
                        .join();
        Function<RemotingClient, String> byId =
                client -> client.start(RemotingClient.call(RequestCode.VIEW_MESSAGE_BY_ID, own.topic, own.group)
                                .field("offset", position))
                        .join();

        assertThat(byKey.apply(owner)).contains(Scene.PAYLOAD);
        assertThat(byId.apply(owner)).contains(Scene.PAYLOAD);
        assertThat(byKey.apply(guest)).isEqualTo(Transport.REJECTED);
        assertThat(byId.apply(guest)).isEqualTo("code " + ResponseCode.SYSTEM_ERROR + ": ");
    }

    @Test
    void theCommandLineShowsATeamItsOwnDeadLetters() throws Exception {
        String deadLetters = "%DLQ%" + own.group;
        server.admin("PUT", "/topics/" + deadLetters, "{'partitions': 1}");
        store(deadLetters, own.topic);

        assertThat(showDeadLetters(own)).contains(Scene.PAYLOAD);
        assertThat(showDeadLetters(other)).isEmpty();
    }

    private String showDeadLetters(Scene team) throws IOException, InterruptedException {
        var command =
                new ProcessBuilder(new ArrayList<>(ChildJvm.tern())).redirectError(ProcessBuilder.Redirect.INHERIT);
        command.command().addAll(List.of("dlq", "show", own.group, "--connect", server.fixture.address()));
        command.environment().putAll(Map.of("TERN_USER", team.user.accessKey(), "TERN_SECRET", team.user.secretKey()));
        Process process = command.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isZero();
        return output;
    }

    @Test
    void aFilterOnAForbiddenTopicDoesNotBecomeTheGroups() {
        assertThat(guest.subscribe("guest", own.group, own.topic, "nothing", Long.MAX_VALUE))
                .startsWith(OK);
        assertThat(owner.subscribe("owner", own.group, own.topic, "paid", 1)).startsWith(OK);

        assertThat(owner.start(RemotingClient.call(RequestCode.QUERY_SUBSCRIPTION_BY_CONSUMER, own.topic, own.group)
                                .field("group", own.group))
                        .join())
                .contains("paid")
                .doesNotContain("nothing");
    }

    @Test
    void aCommitPassesOnlyRetriesThatTheUserMayReceive() {
        store(retries, own.topic);
        store(retries, own.topic);
        store(retries, other.topic);

        assertThat(commit(guest, 1)).isEqualTo(Transport.REJECTED);
        assertThat(commit(owner, 1)).startsWith(OK);
        assertThat(commit(guest, 0)).as("back").isEqualTo(Transport.REJECTED);
        assertThat(commit(guest, 3)).isEqualTo(Transport.REJECTED);
        assertThat(commit(owner, 2)).startsWith(OK);
        assertThat(commit(guest, 1_000)).as("past the end").isEqualTo(Transport.REJECTED);
        assertThat(committed()).isEqualTo(2);
    }

    @Test
    void theCommitOfAPullIsCheckedToo() {
        store(retries, own.topic);
        store(retries, own.topic);
        assertThat(commit(owner, 0)).startsWith(OK);

        pullAndCommit(guest, 2);
        assertThat(commit(guest, 2)).as("checked after the pull's").isEqualTo(Transport.REJECTED);
        assertThat(committed()).isZero();

        pullAndCommit(owner, 1);
        await().until(() -> committed() == 1);
    }

    @Test
    void aLeasedRetryIsSettledOnlyWithTheRightOnItsTopic() {
        store(retries, own.topic);
        String acknowledge = "/leases/" + own.take(retries).path("lease").asText() + "/acknowledge";

        assertThat(post(other, acknowledge)).isEqualTo(403);
        assertThat(post(own, acknowledge)).isLessThan(300);
    }

    @Test
    void kafkaCommitsPassOnlyDeadLettersThatTheUserMayReceive() {
        String deadLetters = "%DLQ%" + own.group;
        server.admin("PUT", "/topics/" + deadLetters, "{'partitions': 1}");
        store(deadLetters, own.topic);
        var end = Map.of(new TopicPartition(deadLetters, 0), new OffsetAndMetadata(1));

        try (var ofGuest = kafka(other);
                var ofOwner = kafka(own)) {
            assertThatThrownBy(() -> ofGuest.commitSync(end)).isInstanceOf(AuthorizationException.class);
            ofOwner.commitSync(end);
        }
    }

    private KafkaConsumer<String, String> kafka(Scene team) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + server.fixture.server().kafkaPort(),
                        "group.id",
                        own.group,
                        "enable.auto.commit",
                        false,
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "PLAIN",
                        "sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required username='%s' password='%s';"
                                .formatted(team.user.accessKey(), team.user.secretKey())),
                new StringDeserializer(),
                new StringDeserializer());
    }

    private static int post(Scene team, String path) {
        return send(team, "POST", path).statusCode();
    }

    private static HttpResponse<String> send(Scene team, String method, String path) {
        var request = server.request(method, path, "")
                .header(
                        "Authorization",
                        "Bearer " + team.newToken().path("token").asText());
        return server.userHttp
                .sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    private static void store(String topic, String origin) {
        assertThat(server.adminRemoting.send(
                        RequestCode.SEND_MESSAGE_V2, topic, 0, Map.of("RETRY_TOPIC", origin), Scene.PAYLOAD))
                .isEqualTo(ResponseCode.SUCCESS);
    }

    private String commit(RemotingClient client, long offset) {
        return client.start(RemotingClient.call(RequestCode.UPDATE_CONSUMER_OFFSET, retries, own.group)
                        .field("commitOffset", offset))
                .join();
    }

    private void pullAndCommit(RemotingClient client, long offset) {
        String response = client.start(RemotingClient.call(RequestCode.PULL_MESSAGE, retries, own.group)
                        .field("queueOffset", offset)
                        .field("maxMsgNums", 1)
                        .field("sysFlag", PullRequest.FLAG_SUBSCRIPTION | PullRequest.FLAG_COMMIT_OFFSET)
                        .field("commitOffset", offset)
                        .field("suspendTimeoutMillis", 0)
                        .field("subVersion", 0)
                        .field("subscription", "*"))
                .join();
        assertThat(response).startsWith("code");
    }

    private long committed() {
        return server.adminRemoting.number(RequestCode.QUERY_CONSUMER_OFFSET, retries, own.group, "offset");
    }
}

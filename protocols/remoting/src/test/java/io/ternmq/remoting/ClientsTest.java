package io.ternmq.remoting;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientsTest {
    private static final int GROUPS_MAX = 1_024;

    private BrokerFixture broker;
    private TestClient client;

    @BeforeEach
    void open(@TempDir Path folder) {
        broker = new BrokerFixture(folder);
        client = broker.connect();
    }

    @AfterEach
    void close() {
        broker.close();
    }

    @Test
    void aHeartbeatMakesTheGroupAndItsRetryTopicBeforeItIsAnswered() {
        RemotingFrame answer = client.ask(RequestCode.HEART_BEAT, Map.of(), heartbeat("me", "billing", "orders"));

        assertThat(answer.code()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(answer.version()).isGreaterThanOrEqualTo(413);
        assertThat(answer.get("IS_SUPPORT_HEART_BEAT_V2")).isEqualTo("true");
        assertThat(broker.shard().catalog().group("billing")).isNotNull();
        assertThat(broker.shard().catalog().topic("%RETRY%billing")).isNotNull();
        assertThat(TestClient.text(consumers("billing"))).isEqualTo("{\"consumerIdList\":[\"me\"]}");
    }

    @Test
    void membersAreNotifiedOfJoinsAndLeaves() {
        client.ask(RequestCode.HEART_BEAT, Map.of(), heartbeat("me", "billing", "orders"));
        client.awaitRequest(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED);
        int before = client.receivedCount();
        TestClient other = broker.connect();
        other.ask(RequestCode.HEART_BEAT, Map.of(), heartbeat("other", "billing", "orders"));
        await().until(() -> client.receivedCount() == before + 1);

        other.close();
        await().until(() -> client.receivedCount() == before + 2);

        RemotingFrame told = client.request(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED);
        assertThat(told.isOneway()).isTrue();
        assertThat(told.get("consumerGroup")).isEqualTo("billing");
        assertThat(TestClient.text(consumers("billing"))).doesNotContain("other");
    }

    /** A node that is being stopped may lose the lead meanwhile. */
    @Test
    void disconnectingTheClientsOfAClosedServerDoesNotThrow(@TempDir Path folder) {
        var closed = new BrokerFixture(folder);
        closed.close();

        assertThatCode(closed.server()::disconnectClients).doesNotThrowAnyException();
    }

    @Test
    void unregisteringEndsTheMembership() {
        client.ask(RequestCode.HEART_BEAT, Map.of(), heartbeat("me", "billing", "orders"));

        client.ask(RequestCode.UNREGISTER_CLIENT, Map.of("clientID", "me", "consumerGroup", "billing"));

        assertThat(consumers("billing").code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
    }

    @Test
    void aPullUsesTheSubscriptionOfTheHeartbeat() {
        BrokerFixture.send(client, "orders", 0, "a", Map.of("TAGS", "red"));
        client.ask(RequestCode.HEART_BEAT, Map.of(), heartbeat("me", "billing", "orders"));
        Map<String, Object> fields = BrokerFixture.pullFields("billing", "orders", 0, 0);
        fields.put("sysFlag", 0);

        assertThat(client.ask(RequestCode.PULL_MESSAGE, fields).code()).isEqualTo(ResponseCode.SUCCESS);
    }

    @Test
    void aPullAheadOfItsHeartbeatIsGivenEverythingUnlessItsClientCannotFilter() {
        BrokerFixture.send(client, "orders", 0, "a", Map.of("TAGS", "red"));
        client.ask(RequestCode.HEART_BEAT, Map.of(), heartbeat("me", "billing", "orders"));
        Map<String, Object> fields = BrokerFixture.pullFields("billing", "orders", 0, 0);
        fields.put("sysFlag", 0);
        fields.put("subVersion", 99);

        assertThat(client.ask(RequestCode.PULL_MESSAGE, fields).code()).isEqualTo(ResponseCode.SUCCESS);
        fields.put("expressionType", "SQL92");
        assertThat(client.ask(RequestCode.PULL_MESSAGE, fields).code()).isEqualTo(ResponseCode.SUBSCRIPTION_NOT_LATEST);
    }

    @Test
    void aNonJsonBodyIsRejectedWithoutClosingTheConnection() {
        RemotingFrame answer = client.ask(RequestCode.HEART_BEAT, Map.of(), "{\"clientID\":");

        assertThat(answer.code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(client.isEnded()).isFalse();
    }

    @Test
    void anOffsetIsCommittedAndFoundAgain() {
        BrokerFixture.send(client, "orders", 0, "a", Map.of());
        Map<String, Object> queue = Map.of("consumerGroup", "billing", "topic", "orders", "queueId", 0);

        assertThat(client.ask(RequestCode.QUERY_CONSUMER_OFFSET, queue).getLong("offset"))
                .isZero();
        client.ask(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                Map.of("consumerGroup", "billing", "topic", "orders", "queueId", 0, "commitOffset", 1));
        assertThat(client.ask(RequestCode.QUERY_CONSUMER_OFFSET, queue).getLong("offset"))
                .isEqualTo(1);
    }

    @Test
    void aMissingCommittedOffsetIsReportedOnRequest() {
        BrokerFixture.send(client, "orders", 0, "a", Map.of());
        Map<String, Object> queue =
                Map.of("consumerGroup", "billing", "topic", "orders", "queueId", 0, "setZeroIfNotFound", false);

        assertThat(client.ask(RequestCode.QUERY_CONSUMER_OFFSET, queue).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }

    @Test
    void offsetsAreFoundByTime() {
        BrokerFixture.send(client, "orders", 0, "a", Map.of());
        broker.clock.advance(1_000);
        BrokerFixture.send(client, "orders", 0, "b", Map.of());

        assertThat(offsetOfTime(BrokerFixture.START_MS + 1, "lower")).isEqualTo(1);
        assertThat(offsetOfTime(BrokerFixture.START_MS + 1, "upper")).isZero();
        assertThat(offsetOfTime(Long.MAX_VALUE, "upper"))
                .isEqualTo(offsetOfTime(Long.MAX_VALUE - 1, "upper"))
                .isPositive();
        assertThat(offsetOfTime(BrokerFixture.START_MS + 1_001, "lower")).isEqualTo(2);
        assertThat(client.ask(RequestCode.GET_EARLIEST_MSG_STORETIME, Map.of("topic", "orders", "queueId", 0))
                        .getLong("timestamp"))
                .isEqualTo(BrokerFixture.START_MS);
        assertThat(client.ask(RequestCode.GET_MIN_OFFSET, Map.of("topic", "orders", "queueId", 0))
                        .getLong("offset"))
                .isZero();
        assertThat(client.ask(RequestCode.GET_MAX_OFFSET, Map.of("topic", "nowhere", "queueId", 0))
                        .getLong("offset"))
                .isZero();
    }

    @Test
    void aConsumerMayAskWhetherItsSubscriptionIsUnderstood() {
        String byTag = "{\"subscriptionData\":{\"topic\":\"t\",\"subString\":\"a\",\"expressionType\":\"TAG\"}}";
        String bySql = "{\"subscriptionData\":{\"topic\":\"t\",\"subString\":\"a > 1\",\"expressionType\":\"SQL92\"}}";
        String byBadSql = "{\"subscriptionData\":{\"topic\":\"t\",\"subString\":\"a >\",\"expressionType\":\"SQL92\"}}";

        assertThat(client.ask(RequestCode.CHECK_CLIENT_CONFIG, Map.of(), byTag).code())
                .isEqualTo(ResponseCode.SUCCESS);
        assertThat(client.ask(RequestCode.CHECK_CLIENT_CONFIG, Map.of(), bySql).code())
                .isEqualTo(ResponseCode.SUCCESS);
        RemotingFrame refused = client.ask(RequestCode.CHECK_CLIENT_CONFIG, Map.of(), byBadSql);
        assertThat(refused.code()).isEqualTo(ResponseCode.SUBSCRIPTION_PARSE_FAILED);
        assertThat(refused.remark()).contains("the end at 4");
    }

    @Test
    void oneHeartbeatJoinsNoMoreGroupsThanAConnectionMay() {
        assertRefused(heartbeatOf("", groups(0, GROUPS_MAX + 1)));

        assertThat(broker.membership.producerGroups()).isEmpty();
    }

    @Test
    void heartbeatsWithEverNewGroupsAreRefusedOnceThereAreTooMany() {
        assertAccepted(heartbeatOf("", groups(0, GROUPS_MAX)));

        assertRefused(heartbeatOf("", groups(GROUPS_MAX, GROUPS_MAX + 1)));
        assertRefused(heartbeatOf(groups(0, 1), ""));

        assertThat(broker.membership.producerGroups()).hasSize(GROUPS_MAX);
        assertThat(broker.shard().catalog().group("g0")).isNull();
    }

    @Test
    void repeatedOrReplacedGroupsDoNotExceedTheGroupLimit() {
        assertAccepted(heartbeatOf(groups(0, 1), groups(1, GROUPS_MAX)));
        assertAccepted(heartbeatOf(groups(0, 1), groups(1, GROUPS_MAX)));

        client.ask(RequestCode.UNREGISTER_CLIENT, Map.of("clientID", "me", "consumerGroup", "g0"));
        client.ask(RequestCode.UNREGISTER_CLIENT, Map.of("clientID", "me", "producerGroup", "g1"));

        assertAccepted(heartbeatOf("", groups(2, GROUPS_MAX + 2)));
    }

    private void assertAccepted(String heartbeat) {
        assertThat(client.ask(RequestCode.HEART_BEAT, Map.of(), heartbeat).code())
                .isEqualTo(ResponseCode.SUCCESS);
    }

    private void assertRefused(String heartbeat) {
        RemotingFrame answer = client.ask(RequestCode.HEART_BEAT, Map.of(), heartbeat);
        assertThat(answer.code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(answer.remark()).contains("expected: at most " + GROUPS_MAX);
    }

    private static String heartbeatOf(String consumers, String producers) {
        return "{\"clientID\":\"me\",\"consumerDataSet\":[" + consumers + "],\"producerDataSet\":[" + producers + "]}";
    }

    private static String groups(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(number -> "{\"groupName\":\"g" + number + "\"}")
                .collect(joining(","));
    }

    static String heartbeat(String clientId, String group, String topic) {
        return "{\"clientID\":\"" + clientId + "\",\"consumerDataSet\":[{\"consumeFromWhere\":"
                + "\"CONSUME_FROM_LAST_OFFSET\",\"consumeType\":\"CONSUME_PASSIVELY\",\"groupName\":\"" + group
                + "\",\"messageModel\":\"CLUSTERING\",\"subscriptionDataSet\":[{\"classFilterMode\":false,"
                + "\"codeSet\":[],\"expressionType\":\"TAG\",\"subString\":\"*\",\"subVersion\":1,\"tagsSet\":[],"
                + "\"topic\":\"" + topic + "\"}],\"unitMode\":false}],\"heartbeatFingerprint\":0,"
                + "\"producerDataSet\":[{\"groupName\":\"CLIENT_INNER_PRODUCER\"}],\"withoutSub\":false}";
    }

    private RemotingFrame consumers(String group) {
        return client.ask(RequestCode.GET_CONSUMER_LIST_BY_GROUP, Map.of("consumerGroup", group));
    }

    private long offsetOfTime(long timeMs, String boundary) {
        return client.ask(
                        RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                        Map.of("topic", "orders", "queueId", 0, "timestamp", timeMs, "boundaryType", boundary))
                .getLong("offset");
    }
}

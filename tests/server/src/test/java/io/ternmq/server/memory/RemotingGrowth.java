package io.ternmq.server.memory;

import static io.ternmq.server.memory.Dimension.BUDGET;
import static io.ternmq.server.memory.Dimension.pipelined;
import static io.ternmq.server.memory.Dimension.repeat;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.remoting.PullRequest;
import io.ternmq.protocol.remoting.RequestCode;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What a client of RocketMQ's remoting protocol can make grow. */
final class RemotingGrowth {
    private static final int EMPTY_POP = 210;

    static final Dimension GROUPS = new Dimension(
            "remoting groups", BUDGET, server -> many(server, (client, i) -> pull(client, "group" + i, 0)));
    static final Dimension OFFSETS = new Dimension(
            "remoting offsets",
            BUDGET,
            server -> many(
                    server,
                    (client, i) -> client.send(
                            RequestCode.UPDATE_CONSUMER_OFFSET,
                            "",
                            "consumerGroup",
                            "reader" + i,
                            "topic",
                            GrowthTest.WIDE,
                            "queueId",
                            99,
                            "commitOffset",
                            0)));
    static final Dimension SETTINGS = new Dimension(
            "remoting key-value settings",
            BUDGET,
            server -> many(
                    server,
                    (client, i) -> client.send(
                            RequestCode.PUT_KV_CONFIG,
                            "",
                            "namespace",
                            "n",
                            "key",
                            "k" + i,
                            "value",
                            "v".repeat(4_000))));
    static final Dimension TRANSACTIONS = new Dimension(
            "remoting pending transactions",
            BUDGET + "|pending, and the limit",
            server -> many(server, RemotingGrowth::prepare));
    static final Dimension LEASES = new Dimension(
            "remoting leased partitions",
            BUDGET,
            server -> many(server, (client, i) -> pop(client, "leases" + i, GrowthTest.WIDE, 0)));

    static final Dimension LOCKS =
            new Dimension("remoting queue locks", "too many queues are locked", RemotingGrowth::locks);

    static final Dimension UNACKNOWLEDGED =
            new Dimension("remoting unacknowledged leases", BUDGET, RemotingGrowth::unacknowledged);

    static final List<Dimension> TRANSIENT = List.of(
            new Dimension(
                    "remoting connections",
                    "closed",
                    server -> repeat(i -> server.remoting()
                            .send(RequestCode.GET_BROKER_CLUSTER_INFO, "")
                            .read()
                            .rejection())),
            new Dimension(
                    "remoting waiting pulls",
                    BUDGET,
                    server -> waiting(server, (client, i) -> pull(client, GrowthTest.PROBE, 60_000))),
            new Dimension(
                    "remoting waiting pops",
                    BUDGET,
                    server -> waiting(server, (client, i) -> pop(client, GrowthTest.PROBE, GrowthTest.EMPTY, 60_000))),
            new Dimension("remoting group members", BUDGET + "|too much memory", RemotingGrowth::members));

    private RemotingGrowth() {}

    private interface Request {
        void send(RemotingSocket client, int i) throws IOException;
    }

    private static String many(SmallServer server, Request request) throws Exception {
        RemotingSocket client = server.remoting();
        return pipelined(200, i -> request.send(client, i), i -> {
            RemotingSocket.Response response = client.read();
            return response.code() == EMPTY_POP ? null : response.rejection();
        });
    }

    /** A request that is accepted gets no response, so a second kind of request marks the end of each round. */
    private static String waiting(SmallServer server, Request request) throws Exception {
        return repeat(round -> {
            RemotingSocket client = server.remoting();
            for (int i = 0; i < 1_000; i++) {
                request.send(client, i);
            }
            client.send(
                    RequestCode.POLLING_INFO,
                    "",
                    "consumerGroup",
                    GrowthTest.PROBE,
                    "topic",
                    GrowthTest.EMPTY,
                    "queueId",
                    0);
            return client.read().rejection();
        });
    }

    private static String members(SmallServer server) throws Exception {
        return repeat(i -> {
            String groups = IntStream.range(0, 1_000)
                    .mapToObj(g -> "{\"groupName\":\"p" + i + "-" + g + "\"}")
                    .collect(Collectors.joining(","));
            return server.remoting()
                    .send(RequestCode.HEART_BEAT, "{\"clientID\":\"c" + i + "\",\"producerDataSet\":[" + groups + "]}")
                    .read()
                    .rejection();
        });
    }

    private static String locks(SmallServer server) throws Exception {
        int queueCount = 64;
        String queues = IntStream.range(0, queueCount)
                .mapToObj(id ->
                        "{\"topic\":\"" + GrowthTest.WIDE + "\",\"brokerName\":\"broker-a\",\"queueId\":" + id + "}")
                .collect(Collectors.joining(","));
        RemotingSocket client = server.remoting();
        return repeat(i -> {
            String body = "{\"consumerGroup\":\"" + "g".repeat(100) + i + "\",\"clientId\":\"" + "c".repeat(250) + i
                    + "\",\"mqSet\":[" + queues + "]}";
            return client.send(RequestCode.LOCK_BATCH_MQ, body).read().rejection();
        });
    }

    /** One group after the other leases the same messages and acknowledges none. */
    private static String unacknowledged(SmallServer server) throws Exception {
        int messageCount = 8_000;
        int perPop = 32;
        String batch = "{\"messages\":[" + String.join(",", Collections.nCopies(2_000, "{\"body\":\"x\"}")) + "]}";
        for (int sent = 0; sent < messageCount; sent += 2_000) {
            assertThat(server.http("POST", "topics/" + GrowthTest.EMPTY + "/messages/batch", batch))
                    .isNull();
        }
        int[] fullPops = {0};
        RemotingSocket client = server.remoting();
        String rejection = pipelined(
                messageCount / perPop,
                i -> pop(client, "holder" + i / (messageCount / perPop), GrowthTest.EMPTY, 0, perPop, 3_600_000),
                i -> {
                    RemotingSocket.Response response = client.read();
                    fullPops[0] += response.bodyBytes() > 0 ? 1 : 0;
                    return response.code() == EMPTY_POP ? null : response.rejection();
                });
        assertThat(fullPops[0] * perPop).as("leases before the rejection").isGreaterThan(10 * messageCount);
        return rejection;
    }

    private static void pull(RemotingSocket client, String group, int waitMs) throws IOException {
        int flags = PullRequest.FLAG_SUBSCRIPTION | (waitMs == 0 ? 0 : PullRequest.FLAG_SUSPEND);
        client.send(
                RequestCode.PULL_MESSAGE,
                "",
                "consumerGroup",
                group,
                "topic",
                GrowthTest.EMPTY,
                "queueId",
                0,
                "queueOffset",
                0,
                "maxMsgNums",
                1,
                "sysFlag",
                flags,
                "commitOffset",
                0,
                "suspendTimeoutMillis",
                waitMs,
                "subscription",
                "*",
                "subVersion",
                0);
    }

    private static void pop(RemotingSocket client, String group, String topic, int waitMs) throws IOException {
        pop(client, group, topic, waitMs, 1, 60_000);
    }

    private static void pop(RemotingSocket client, String group, String topic, int waitMs, int count, int leaseMs)
            throws IOException {
        client.send(
                RequestCode.POP_MESSAGE,
                "",
                "consumerGroup",
                group,
                "topic",
                topic,
                "queueId",
                -1,
                "maxMsgNums",
                count,
                "invisibleTime",
                leaseMs,
                "pollTime",
                waitMs);
    }

    private static void prepare(RemotingSocket client, int i) throws IOException {
        String properties =
                "TRAN_MSG\\u0001true\\u0002PGROUP\\u0001p\\u0002CHECK_IMMUNITY_TIME_IN_SECONDS\\u00013600\\u0002UNIQ_KEY\\u0001"
                        + i + "\\u0002";
        client.send(
                RequestCode.SEND_MESSAGE_V2,
                "x",
                "a",
                "p",
                "b",
                GrowthTest.PROBE,
                "c",
                "TBW102",
                "d",
                1,
                "e",
                0,
                "f",
                4,
                "g",
                0,
                "h",
                0,
                "i",
                properties);
    }
}

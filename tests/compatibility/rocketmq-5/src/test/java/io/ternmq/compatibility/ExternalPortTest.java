package io.ternmq.compatibility;

import static io.ternmq.compatibility.RocketMqClients.bodies;
import static io.ternmq.compatibility.RocketMqClients.message;
import static io.ternmq.compatibility.RocketMqClients.newGroup;
import static io.ternmq.compatibility.RocketMqClients.newTopic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.MQVersion;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.common.message.MessageRequestMode;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What {@link OneAddressTest} leaves out: the features of the newer client, its tools, and clients that misbehave. */
@Tag("soak")
class ExternalPortTest {

    private static ServerProcess server;
    private static String external;

    @RegisterExtension
    final RocketMqClients mq = new RocketMqClients();

    @BeforeAll
    static void start() throws IOException {
        int port = ReservedPorts.take();
        external = "127.0.0.1:" + port;
        server = ServerProcess.startBehind(port, Map.of("server.shards", "2", "connection.stall-timeout", "3s"));
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void connect() {
        mq.connectTo(external);
    }

    private String topic() throws Exception {
        String topic = newTopic();
        mq.putTopic(topic, 1, 6);
        return topic;
    }

    @Test
    void aPopConsumerAcknowledgesAndAProducerRecallsInBothShardsOverTls() throws Exception {
        String topic = topic();
        String group = newGroup();
        ClientGeneration.putGroup(mq.admin(), external, group, 3);
        mq.admin().setMessageRequestMode(external, topic, group, MessageRequestMode.POP, 0, 15_000);
        var producer = RocketMqClients.withTls(mq.newProducer());
        RocketMqClients.send(mq.start(producer), topic, "m", 4);
        var collected = new Collected();
        var consumer = PopScenario.newConsumer(mq, group, topic);
        consumer.registerMessageListener(collected);
        mq.start(consumer);

        collected.awaitCount(4);
        assertThat(collected.bodies()).containsExactlyInAnyOrderElementsOf(bodies("m", 4));
        Waiting.soon().until(() -> mq.admin().examineConsumeStats(group, topic).computeTotalDiff() == 0);
        for (MessageQueue queue : mq.queuesOf(topic)) {
            Message timed = message(topic, "later");
            timed.setDelayTimeSec(3_600);
            SendResult sent = producer.send(timed, queue);
            assertThat(producer.recallMessage(topic, sent.getRecallHandle())).isEqualTo(sent.getMsgId());
        }
    }

    @Test
    void aRecallEndsTheCopyThatARetryHasLeftInAnotherShard() throws Exception {
        String topic = topic();
        var producer = mq.producer();
        Waiting.soon().ignoreExceptions().until(() -> mq.queuesOf(topic).size() == 2);
        List<MessageQueue> queues = List.copyOf(mq.queuesOf(topic));
        Message timed = message(topic, "recalled");
        timed.setDelayTimeSec(3);
        SendResult unused = producer.send(timed, queues.get(0));
        SendResult retried = producer.send(timed, queues.get(1));
        Message last = message(topic, "last");
        last.setDelayTimeSec(3);

        assertThat(producer.recallMessage(topic, retried.getRecallHandle())).isEqualTo(retried.getMsgId());

        unused = producer.send(last, queues.get(0));
        assertThat(Collected.bodiesOf(mq.messagesOf(topic, 1))).containsExactly("last");
    }

    @Test
    void aDuplicateGetsTheOffsetIdOfTheOriginalInAnotherShard() throws Exception {
        var config = new TopicConfig(newTopic(), 1, 1, 6);
        config.setAttributes(Map.of("+deduplication.window", "10m"));
        mq.admin().createAndUpdateTopicConfig(external, config);
        String topic = config.getTopicName();
        Waiting.soon().ignoreExceptions().until(() -> mq.queuesOf(topic).size() == 2);
        var producer = mq.producer();
        Message message = message(topic, "m");

        SendResult original = producer.send(message, new MessageQueue(topic, "broker-a-shard-1", 0));
        SendResult repeated = producer.send(message, new MessageQueue(topic, "broker-a", 0));

        assertThat(repeated.getOffsetMsgId()).isEqualTo(original.getOffsetMsgId());
    }

    @Test
    void mqadminWorksOnAllShards() throws Exception {
        String topic = newTopic();
        try (MqAdmin tool = MqAdmin.start(external)) {
            assertThat(tool.run("updateTopic", "-c", "DefaultCluster", "-t", topic, "-r", "1", "-w", "1"))
                    .contains("success");
            List<SendResult> sent = RocketMqClients.send(mq.producer(), topic, "m", 2);

            assertThat(tool.run("clusterList"))
                    .contains("broker-a-shard-1", external)
                    .doesNotContain("127.0.0.2");
            assertThat(tool.run("topicStatus", "-t", topic).lines().filter(line -> line.startsWith("broker-a")))
                    .hasSize(2);
            for (SendResult result : sent) {
                assertThat(tool.run("queryMsgById", "-t", topic, "-i", result.getOffsetMsgId()))
                        .contains(result.getMsgId());
            }
            assertThat(tool.run("printMsg", "-t", topic)).contains("BODY: m0", "BODY: m1");
            assertThat(tool.run("brokerConsumeStats", "-b", external)).contains("all shards have this address");
            assertThat(tool.run("deleteTopic", "-c", "DefaultCluster", "-t", topic))
                    .contains("success");
            assertThat(mq.admin().fetchAllTopicList().getTopicList()).doesNotContain(topic);
        }
    }

    @Test
    void aRequestThatNamesNoShardOrAWrongOneIsRejected() throws Exception {
        try (var connection = new RawConnection(external)) {
            connection.write(request(RequestCode.GET_MAX_OFFSET, Map.of("topic", "any", "queueId", "0")));
            assertThat(connection.read().getRemark()).contains("bname", "all shards have this address");
            connection.write(
                    request(RequestCode.GET_MAX_OFFSET, Map.of("topic", "any", "queueId", "0", "bname", "other")));
            assertThat(connection.read().getRemark()).contains("other", "routes");
            connection.write(request(RequestCode.VIEW_MESSAGE_BY_ID, Map.of("offset", Long.toString(5L << 56))));
            assertThat(connection.read().getRemark()).contains("a message id of this server");
            connection.write(request(RequestCode.LOCK_BATCH_MQ, Map.of()));
            assertThat(connection.read().getRemark()).contains("expected: a JSON object");

            connection.write(new byte[] {0, 0, 0, 1, 0});
            connection.awaitClosed();
        }
    }

    @Test
    void aClientThatReadsNoResponsesIsDisconnectedAndOthersGoOn() throws Exception {
        String topic = topic();
        var producer = mq.producer();
        byte[] body = new byte[400_000];
        new Random(1).nextBytes(body);
        MessageQueue queue = producer.send(new Message(topic, body)).getMessageQueue();
        Map<String, String> pull = new HashMap<>(Map.of(
                "consumerGroup",
                newGroup(),
                "topic",
                topic,
                "queueId",
                "0",
                "bname",
                queue.getBrokerName(),
                "queueOffset",
                "0",
                "maxMsgNums",
                "1",
                "sysFlag",
                "4",
                "subscription",
                "*"));
        pull.putAll(Map.of("commitOffset", "0", "suspendTimeoutMillis", "0", "subVersion", "0"));

        try (var stalled = new RawConnection(external)) {
            for (int i = 0; i < 1_000; i++) { // more than the server's memory
                stalled.write(request(RequestCode.PULL_MESSAGE, pull));
            }
            assertThat(stalled.read().getBody()).hasSizeGreaterThan(body.length);
            Waiting.soon()
                    .pollInterval(Duration.ofMillis(200))
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> stalled.write(request(RequestCode.PULL_MESSAGE, pull)))
                            .isInstanceOf(IOException.class));
        }

        assertThat(mq.messagesOf(topic, 1)).hasSize(1);
        assertThat(Files.readString(server.log())).doesNotContain("OutOf", "ERROR");
    }

    private static RemotingCommand request(int code, Map<String, String> fields) {
        RemotingCommand request = RemotingCommand.createRequestCommand(code, null);
        request.setVersion(MQVersion.CURRENT_VERSION);
        fields.forEach(request::addExtField);
        return request;
    }
}

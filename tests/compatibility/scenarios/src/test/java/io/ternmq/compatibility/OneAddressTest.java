package io.ternmq.compatibility;

import static io.ternmq.compatibility.RocketMqClients.bodies;
import static io.ternmq.compatibility.RocketMqClients.message;
import static io.ternmq.compatibility.RocketMqClients.newGroup;
import static io.ternmq.compatibility.RocketMqClients.newTopic;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageClientExt;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A server with three shards behind one address. It advertises an address on which it does not listen, so a client that
 * left the external address would fail. The older client sees merged queues, and the newer one the shards.
 */
@Tag("soak")
class OneAddressTest {

    private static final int SHARDS = 3;

    private static ServerProcess server;
    private static String external;

    @RegisterExtension
    final RocketMqClients mq = new RocketMqClients();

    @BeforeAll
    static void start() throws IOException {
        int port = ReservedPorts.take();
        external = "127.0.0.1:" + port;
        server = ServerProcess.startBehind(
                port,
                Map.of(
                        "server.shards",
                        Integer.toString(SHARDS),
                        "transaction.timeout",
                        "1s",
                        "transaction.check-interval",
                        "1s"));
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

    /** Sends one message to each queue of each shard. */
    private List<SendResult> sendToEachQueue(DefaultMQProducer producer, String topic, String prefix) throws Exception {
        List<SendResult> results = new ArrayList<>();
        for (MessageQueue queue : mq.queuesOf(topic)) {
            results.add(producer.send(message(topic, prefix + results.size()), queue));
        }
        return results;
    }

    private String topic(int queuesPerShard) throws Exception {
        String topic = newTopic();
        mq.admin().createAndUpdateTopicConfig(external, new TopicConfig(topic, queuesPerShard, queuesPerShard, 6));
        Waiting.soon().ignoreExceptions().until(() -> mq.queuesOf(topic).size() == SHARDS * queuesPerShard);
        return topic;
    }

    @Test
    void routesHaveTheAddressOfTheListenerThatWasAsked() throws Exception {
        String topic = topic(1);
        assertThat(mq.admin().examineTopicRouteInfo(topic).getBrokerDatas())
                .allSatisfy(broker -> assertThat(broker.getBrokerAddrs()).isEqualTo(Map.of(0L, external)));
        assertThat(mq.brokerAddress()).isEqualTo(external);

        mq.closeClients();
        mq.connectTo(server.address());
        assertThat(mq.admin().examineTopicRouteInfo(topic).getBrokerDatas())
                .hasSize(SHARDS)
                .allSatisfy(broker -> assertThat(broker.selectBrokerAddr()).startsWith("127.0.0.2:"));
    }

    @Test
    void sendsCreateTheirTopicAndAllAreConsumed() throws Exception {
        String topic = newTopic();
        RocketMqClients.send(mq.producer(), topic, "m", 12);
        var collected = new Collected();
        mq.consume(newGroup(), topic, collected);

        collected.awaitCount(12);
        assertThat(collected.bodies()).containsExactlyInAnyOrderElementsOf(bodies("m", 12));
    }

    @Test
    void messageIdsLeadToTheirMessagesInEveryShard() throws Exception {
        String topic = topic(2);
        List<SendResult> sent = sendToEachQueue(mq.producer(), topic, "m");

        assertThat(sent).extracting(SendResult::getMessageQueue).isEqualTo(mq.queuesOf(topic));
        assertThat(sent).extracting(SendResult::getQueueOffset).containsOnly(0L);
        assertThat(mq.messagesOf(topic, sent.size()))
                .extracting(message -> ((MessageClientExt) message).getOffsetMsgId())
                .isEqualTo(sent.stream().map(SendResult::getOffsetMsgId).toList());
        for (int i = 0; i < sent.size(); i++) {
            assertThat(Collected.bodyOf(
                            mq.admin().viewMessage(topic, sent.get(i).getOffsetMsgId())))
                    .isEqualTo("m" + i);
            assertThat(Collected.bodyOf(
                            mq.admin().viewMessage(topic, sent.get(i).getMsgId())))
                    .isEqualTo("m" + i);
        }
    }

    @Test
    void orderedConsumersShareTheQueuesAndRebalanceAtOnce() throws Exception {
        String topic = topic(2);
        String group = newGroup();
        Map<String, List<String>> byQueue = new ConcurrentHashMap<>();
        MessageListenerOrderly listener = (messages, context) -> {
            byQueue.computeIfAbsent(context.getMessageQueue().toString(), queue -> new CopyOnWriteArrayList<>())
                    .add(Collected.bodyOf(messages.get(0)).substring(0, 1));
            return ConsumeOrderlyStatus.SUCCESS;
        };
        var first = mq.newPushConsumer(group, topic);
        first.registerMessageListener(listener);
        mq.start(first);
        Waiting.soon().until(() -> RocketMqClients.assignedQueues(first, topic).size() == 6);
        DefaultMQProducer producer = mq.producer();
        for (String round : List.of("a", "b", "c")) {
            sendToEachQueue(producer, topic, round);
        }
        Waiting.soon()
                .untilAsserted(() -> assertThat(byQueue.values()).hasSize(6).containsOnly(List.of("a", "b", "c")));

        var second = mq.newPushConsumer(group, topic);
        second.registerMessageListener(listener);
        mq.start(second);

        // Without a notification, the client rebalances only every 20 s.
        Waiting.within(Duration.ofSeconds(15))
                .until(() -> RocketMqClients.assignedQueues(first, topic).size() == 3);
    }

    @Test
    void failedMessagesAreRetriedInTheirShards() throws Exception {
        String topic = topic(1);
        List<String> retried = new CopyOnWriteArrayList<>();
        var consumer = mq.newPushConsumer(newGroup(), topic);
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            context.setDelayLevelWhenNextConsume(1);
            if (messages.get(0).getReconsumeTimes() == 0) {
                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
            }
            retried.add(Collected.bodyOf(messages.get(0)));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        mq.start(consumer);
        sendToEachQueue(mq.producer(), topic, "m");

        Waiting.soon().pollInterval(Duration.ofMillis(200)).untilAsserted(() -> {
            RocketMqClients.awaitRetryQueues(consumer);
            assertThat(retried).containsExactlyInAnyOrderElementsOf(bodies("m", SHARDS));
        });
        assertThat(mq.admin()
                        .examineTopicStats("%RETRY%" + consumer.getConsumerGroup())
                        .getOffsetTable()
                        .values())
                .extracting(queue -> queue.getMaxOffset())
                .containsExactly(1L, 1L, 1L);
    }

    @Test
    void transactionsEndAndAreCheckedInEveryShard() throws Exception {
        String topic = topic(1);
        Set<String> checked = ConcurrentHashMap.newKeySet();
        var producer = new TransactionMQProducer(newGroup());
        mq.prepare(producer);
        producer.setSendMsgTimeout(15_000);
        producer.setTransactionListener(new TransactionListener() {
            @Override
            public LocalTransactionState executeLocalTransaction(Message message, Object state) {
                return (LocalTransactionState) state;
            }

            @Override
            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                checked.add(Collected.bodyOf(message));
                return Collected.bodyOf(message).startsWith("UNKNOW")
                        ? LocalTransactionState.COMMIT_MESSAGE
                        : LocalTransactionState.ROLLBACK_MESSAGE;
            }
        });
        mq.start(producer);
        List<String> expected = new ArrayList<>();
        for (LocalTransactionState state : LocalTransactionState.values()) {
            for (String body : bodies(state.name(), SHARDS)) { // the producer takes the queues in turn
                producer.sendMessageInTransaction(message(topic, body), state);
                if (state != LocalTransactionState.ROLLBACK_MESSAGE) {
                    expected.add(body);
                }
            }
        }

        assertThat(Collected.bodiesOf(mq.messagesOf(topic, expected.size())))
                .containsExactlyInAnyOrderElementsOf(expected);
        assertThat(checked).containsAll(bodies("UNKNOW", SHARDS));
    }

    @Test
    void requestsThroughEveryShardGetTheirReplies() throws Exception {
        String topic = topic(1);
        DefaultMQProducer replier = mq.producer();
        var consumer = mq.newPushConsumer(newGroup(), topic);
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            try {
                replier.send(MessageUtil.createReplyMessage(
                        messages.get(0), messages.get(0).getBody()));
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        mq.start(consumer);
        DefaultMQProducer requester = mq.producer();

        for (String body : bodies("q", SHARDS)) {
            assertThat(new String(
                            requester.request(message(topic, body), 30_000).getBody(), UTF_8))
                    .isEqualTo(body);
        }
    }

    @Test
    void adminToolsSeeAndResetTheQueuesOfAllShards() throws Exception {
        String topic = topic(2);
        String group = newGroup();
        sendToEachQueue(mq.producer(), topic, "m");
        var collected = new Collected();
        var consumer = mq.consume(group, topic, collected);
        RocketMqClients.awaitConsumed(consumer, topic, 6);
        consumer.shutdown();

        assertThat(mq.admin().examineTopicStats(topic).getOffsetTable().keySet())
                .containsExactlyInAnyOrderElementsOf(mq.queuesOf(topic));
        Waiting.soon().until(() -> mq.admin().examineConsumeStats(group, topic).computeTotalDiff() == 0);
        assertThat(mq.admin().resetOffsetByTimestamp(topic, group, 1, true).keySet())
                .containsExactlyInAnyOrderElementsOf(mq.queuesOf(topic));
        assertThat(mq.admin().examineConsumeStats(group, topic).computeTotalDiff())
                .isEqualTo(6);
    }

    @Test
    void aClientWithMergedQueuesStandsByWhileItsGroupHasAMemberInside() throws Exception {
        String topic = topic(2);
        String group = newGroup();
        boolean isMerged = mq.brokerName().endsWith("-all");
        var outside = mq.consume(group, topic, new Collected());
        Waiting.soon()
                .until(() -> RocketMqClients.assignedQueues(outside, topic).size() == 6);

        try (var inside = new RawConnection(server.address())) {
            RemotingCommand heartbeat = RemotingCommand.createRequestCommand(34, null);
            heartbeat.setBody("""
                    {"clientID":"inside","consumerDataSet":[{"groupName":"%s","consumeType":"CONSUME_PASSIVELY",\
                    "messageModel":"CLUSTERING","subscriptionDataSet":[{"topic":"%s","subString":"*"}]}]}""".formatted(group, topic).getBytes(UTF_8));
            inside.write(heartbeat);

            Waiting.soon()
                    .until(() -> RocketMqClients.assignedQueues(outside, topic).size() == (isMerged ? 0 : 3));
        }
        Waiting.soon()
                .until(() -> RocketMqClients.assignedQueues(outside, topic).size() == 6);
    }
}

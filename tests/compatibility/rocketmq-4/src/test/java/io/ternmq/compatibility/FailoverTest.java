package io.ternmq.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Test;

/** The older official client on a cluster whose leader is killed, as often as {@code -Dternmq.cluster.rounds} says. */
class FailoverTest {
    private static final int ROUNDS = Integer.getInteger("ternmq.cluster.rounds", 1);
    private static final Duration LONGEST = Duration.ofMinutes(4);
    private static final int SENDS_BETWEEN = 20;
    private static final int TIMEOUT_MS = 15_000;
    private static final String TOPIC = "failover-orders";

    /** By what was sent: where it lies, for each place that it was read from. */
    private final Map<String, Set<String>> places = new ConcurrentHashMap<>();

    @Test
    void producerAndConsumerGoOnWhenTheLeaderIsKilled() throws Exception {
        List<ServerProcess> nodes = ServerProcess.startCluster(3, Map.of("cluster.election-timeout", "3s"));
        Waiting.within(LONGEST).until(() -> Leadership.leader(nodes) >= 0);
        String addresses = nodes.stream().map(ServerProcess::address).collect(Collectors.joining(";"));
        var producer = new DefaultMQProducer("failover-producers");
        var consumer = new DefaultMQPushConsumer("failover-consumers");
        try {
            producer.setNamesrvAddr(addresses);
            producer.setRetryTimesWhenSendFailed(5);
            producer.setMqClientApiTimeout(TIMEOUT_MS);
            producer.start();
            var sender = new SteadySender(
                    "old",
                    body -> producer.send(new Message(TOPIC, body.getBytes(UTF_8)))
                            .getQueueOffset());
            awaitMore(sender);
            start(consumer, addresses); // fails while no node serves clients yet
            for (int round = 0; round < ROUNDS; round++) {
                ServerProcess leader = nodes.get(Leadership.leader(nodes));
                leader.awaitNobodyBehind(LONGEST); // a node that is still joining cannot vote
                sender.forgetLongest();
                leader.kill();
                awaitMore(sender);
                leader.startAgain();
                awaitMore(sender);
                if (ROUNDS > 1) {
                    System.out.println(
                            "RocketMQ 4.9, leader killed; longest time without an acknowledgement: " + sender.report());
                }
            }
            sender.close();
            Waiting.within(LONGEST)
                    .until(() ->
                            places.keySet().containsAll(sender.acknowledged().keySet()));
            assertThat(places)
                    .allSatisfy((body, where) ->
                            assertThat(where).as("stored once: " + body).hasSize(1));
        } finally {
            consumer.shutdown();
            producer.shutdown();
            nodes.forEach(ServerProcess::close);
        }
    }

    private static void awaitMore(SteadySender sender) {
        int before = sender.acknowledged().size();
        Waiting.within(LONGEST).until(() -> sender.acknowledged().size() > before + SENDS_BETWEEN);
    }

    private void start(DefaultMQPushConsumer consumer, String addresses) throws Exception {
        consumer.setNamesrvAddr(addresses);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setPollNameServerInterval(1_000);
        consumer.setMqClientApiTimeout(TIMEOUT_MS);
        consumer.subscribe(TOPIC, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.forEach(message -> places.computeIfAbsent(
                            new String(message.getBody(), UTF_8), missing -> ConcurrentHashMap.newKeySet())
                    .add(message.getQueueId() + ":" + message.getQueueOffset()));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
    }
}

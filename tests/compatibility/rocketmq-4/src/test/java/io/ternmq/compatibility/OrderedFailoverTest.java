package io.ternmq.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Kills the leader under ordered sends and an orderly consumer of the official client with its default settings. Checks that keys keep
 * their queues, and prints how long the client takes to resume. Run by {@code bench/soak}.
 */
@Tag("soak")
class OrderedFailoverTest {
    private static final int ROUNDS = Math.min(6, Integer.getInteger("ternmq.cluster.rounds", 1));
    private static final Duration LONGEST = Duration.ofMinutes(4);
    private static final String TOPIC = "ordered-orders";
    private static final int QUEUES = 2;

    /** Their hashes cover each queue under both of its broker names. */
    private static final List<String> KEYS = List.of("0", "1", "2", "3");

    private final Map<String, Set<Integer>> queuesByKey = new ConcurrentHashMap<>();
    private final Set<String> consumed = ConcurrentHashMap.newKeySet();

    @Test
    void keysKeepTheirQueuesWhenTheLeaderIsKilled() throws Exception {
        List<ServerProcess> nodes = ServerProcess.startCluster(3, Map.of());
        String addresses = nodes.stream().map(ServerProcess::address).collect(Collectors.joining(";"));
        var producer = new DefaultMQProducer("ordered-producers");
        var consumer = new DefaultMQPushConsumer("ordered-consumers");
        List<SteadySender> senders = new ArrayList<>();
        try {
            producer.setNamesrvAddr(addresses);
            producer.setDefaultTopicQueueNums(QUEUES);
            producer.start();
            Waiting.within(LONGEST)
                    .ignoreExceptions()
                    .until(() -> producer.send(new Message(TOPIC, new byte[1])) != null);
            start(consumer, addresses);
            KEYS.forEach(key -> senders.add(new SteadySender(key, body -> send(producer, key, body))));
            for (int round = 0; round < ROUNDS; round++) {
                awaitConsumed(senders);
                ServerProcess leader = nodes.get(Leadership.leader(nodes));
                senders.forEach(SteadySender::forgetLongest);
                long killedNs = System.nanoTime();
                leader.kill();
                awaitConsumed(senders);
                System.out.println("RocketMQ 4.9, ordered, leader killed; all keys consumed again after "
                        + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killedNs)
                        + " ms; longest time without an acknowledgement: "
                        + senders.stream().map(SteadySender::report).toList());
                leader.startAgain();
                leader.awaitNobodyBehind(LONGEST);
            }
            assertThat(queuesByKey)
                    .hasSameSizeAs(KEYS)
                    .allSatisfy((key, queues) -> assertThat(queues).hasSize(1));
        } finally {
            senders.forEach(SteadySender::close);
            consumer.shutdown();
            producer.shutdown();
            nodes.forEach(ServerProcess::close);
        }
    }

    private long send(DefaultMQProducer producer, String key, String body) throws Exception {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20)); // failures return at once
        SendResult sent = producer.send(new Message(TOPIC, body.getBytes(UTF_8)), new SelectMessageQueueByHash(), key);
        queuesByKey
                .computeIfAbsent(key, first -> ConcurrentHashMap.newKeySet())
                .add(sent.getMessageQueue().getQueueId());
        return sent.getQueueOffset();
    }

    /** Until every sender has had more acknowledgements, and those messages are consumed. */
    private void awaitConsumed(List<SteadySender> senders) {
        List<Integer> before =
                senders.stream().map(sender -> sender.acknowledged().size()).toList();
        for (int i = 0; i < senders.size(); i++) {
            SteadySender sender = senders.get(i);
            int enough = before.get(i) + 3;
            Waiting.within(LONGEST).until(() -> sender.acknowledged().size() > enough);
            Set<String> acknowledged = Set.copyOf(sender.acknowledged().keySet());
            Waiting.within(LONGEST).until(() -> consumed.containsAll(acknowledged));
        }
    }

    private void start(DefaultMQPushConsumer consumer, String addresses) throws Exception {
        consumer.setNamesrvAddr(addresses);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(TOPIC, "*");
        consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            messages.forEach(message -> consumed.add(new String(message.getBody(), UTF_8)));
            return ConsumeOrderlyStatus.SUCCESS;
        });
        consumer.start();
    }
}

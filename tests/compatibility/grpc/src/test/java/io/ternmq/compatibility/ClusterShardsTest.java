package io.ternmq.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Processes with three shards: each node leads one, official clients use all, and a node failure costs only a pause.
 * {@code bench/soak} adds a cluster where each shard is on some of the nodes only.
 */
@Isolated
@Tag("soak")
class ClusterShardsTest {
    private static final int NODES = 3;
    private static final int SPREAD_NODES = 5;
    private static final int MESSAGES = 60;
    private static final int TIMEOUT_MS = 15_000;
    private static final Duration LONGEST = Duration.ofMinutes(4);
    private static final Set<String> BROKERS = Set.of("broker-a", "broker-a-shard-1", "broker-a-shard-2");

    private final Map<String, Integer> consumed = new ConcurrentHashMap<>();
    private List<ServerProcess> nodes = List.of();
    private final DefaultMQAdminExt admin = new DefaultMQAdminExt(TIMEOUT_MS);
    private final DefaultMQProducer producer = new DefaultMQProducer(GrpcClients.unique("producers"));
    private final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(GrpcClients.unique("group"));

    @AfterEach
    void close() {
        consumer.shutdown();
        producer.shutdown();
        admin.shutdown();
        nodes.forEach(ServerProcess::close);
    }

    @Test
    void messagesLieOnAllShardsAndEachNodeLeadsOne() throws Exception {
        nodes = ServerProcess.startCluster(
                NODES, Map.of("cluster.shards", "3", "cluster.balance-delay", "1s", "cluster.election-timeout", "3s"));
        startAdmin(nodes.get(0));
        awaitEachNodeLeading();
        String topic = GrpcClients.unique("orders");
        admin.createAndUpdateTopicConfig(leaders().get("broker-a"), new TopicConfig(topic, 2, 2));
        Waiting.within(LONGEST).ignoreExceptions().until(() -> brokersOf(topic).containsAll(BROKERS));
        startClients(topic, nodes);

        assertThat(send(topic, "before")).isEqualTo(BROKERS);
        awaitConsumed("before");
        assertThat(consumed.values()).as("once").containsOnly(1);

        ServerProcess gone = nodes.get(1);
        gone.kill();
        Waiting.within(LONGEST)
                .ignoreExceptions()
                .until(() -> leaders().values().stream().noneMatch(address -> isAt(gone, address)));
        assertThat(send(topic, "without")).isEqualTo(BROKERS);
        awaitConsumed("without");

        gone.startAgain();
        awaitEachNodeLeading();
        assertThat(send(topic, "after")).isEqualTo(BROKERS);
        awaitConsumed("after");
    }

    @Test
    void nodesWithoutAShardHandItsClientsOn() throws Exception {
        nodes = ServerProcess.startCluster(
                SPREAD_NODES,
                Map.of(
                        "cluster.shards", "3",
                        "cluster.replicas", "3",
                        "cluster.balance-delay", "1s",
                        "cluster.election-timeout", "10s"));
        Waiting.within(LONGEST)
                .ignoreExceptions()
                .until(() -> nodes.get(0).cluster("status").contains("leader"));
        List<ServerProcess> outside = nodesWithoutFirstShard();
        assertThat(outside).hasSize(SPREAD_NODES - 3);
        startAdmin(outside.get(0));
        Waiting.within(LONGEST)
                .ignoreExceptions()
                .until(() -> leaders().values().stream()
                                .map(this::nodePort)
                                .distinct()
                                .count()
                        == 3);
        String topic = GrpcClients.unique("orders");
        admin.createAndUpdateTopicConfig(leaders().get("broker-a"), new TopicConfig(topic, 2, 2));
        Waiting.within(LONGEST).ignoreExceptions().until(() -> brokersOf(topic).containsAll(BROKERS));
        startClients(topic, outside);

        assertThat(send(topic, "before")).isEqualTo(BROKERS);
        awaitConsumed("before");
        assertThat(consumed.values()).as("once").containsOnly(1);

        ServerProcess gone = nodes.stream()
                .filter(node -> !outside.contains(node) && leadsFirstShard(node))
                .findFirst()
                .orElseThrow();
        gone.kill();
        assertThat(send(topic, "without")).isEqualTo(BROKERS);
        awaitConsumed("without");

        Waiting.within(LONGEST).ignoreExceptions().until(() -> hasMovedFrom(gone, outside.get(0)));
        assertThat(send(topic, "elsewhere")).isEqualTo(BROKERS);
        awaitConsumed("elsewhere");
    }

    /** Takes the node out, and finds out whether others have its shards. */
    private static boolean hasMovedFrom(ServerProcess gone, ServerProcess asked) throws IOException {
        String status = asked.cluster("status");
        if (status.contains("silent")) {
            var _ = asked.cluster("remove", gone.address());
            return false;
        }
        return status.lines()
                        .filter(line -> line.contains("leader") || line.contains("follower"))
                        .count()
                == 3L * BROKERS.size();
    }

    private List<ServerProcess> nodesWithoutFirstShard() throws Exception {
        String status = nodes.get(0).cluster("status");
        return nodes.stream()
                .filter(node -> status.lines().noneMatch(line -> line.contains(" " + node.address() + " ")))
                .toList();
    }

    private boolean leadsFirstShard(ServerProcess node) {
        try {
            return leaders().get("broker-a").equals(node.address());
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private void startAdmin(ServerProcess node) throws MQClientException {
        admin.setNamesrvAddr(node.address()); // it tries no other one when the node that it asks has died
        admin.setVipChannelEnabled(false);
        admin.setInstanceName(GrpcClients.unique("admin"));
        admin.setMqClientApiTimeout(TIMEOUT_MS);
        admin.start();
    }

    private void startClients(String topic, List<ServerProcess> asked) throws MQClientException {
        String addresses = asked.stream().map(ServerProcess::address).collect(Collectors.joining(";"));
        producer.setNamesrvAddr(addresses);
        producer.setInstanceName(GrpcClients.unique("producer"));
        producer.setMqClientApiTimeout(TIMEOUT_MS);
        producer.setSendMsgTimeout(TIMEOUT_MS);
        producer.setRetryTimesWhenSendFailed(10);
        producer.setPollNameServerInterval(1_000);
        producer.start();
        consumer.setNamesrvAddr(addresses);
        consumer.setInstanceName(GrpcClients.unique("consumer"));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setMqClientApiTimeout(TIMEOUT_MS);
        consumer.setPollNameServerInterval(1_000);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.forEach(message -> consumed.merge(new String(message.getBody(), UTF_8), 1, Integer::sum));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
    }

    /** @return the brokers that took them, by the name of the shard */
    private Set<String> send(String topic, String phase) throws Exception {
        Set<String> brokers = new HashSet<>();
        for (int i = 0; i < MESSAGES; i++) {
            String broker = producer.send(new Message(topic, (phase + '-' + i).getBytes(UTF_8)))
                    .getMessageQueue()
                    .getBrokerName();
            brokers.add(BROKERS.contains(broker) ? broker : broker.substring(0, broker.length() - "-2".length()));
        }
        return brokers;
    }

    private void awaitConsumed(String phase) {
        Waiting.within(LONGEST)
                .until(() -> consumed.keySet().stream()
                                .filter(body -> body.startsWith(phase))
                                .count()
                        == MESSAGES);
    }

    private void awaitEachNodeLeading() {
        Waiting.within(LONGEST).ignoreExceptions().until(this::doesEachNodeLead);
    }

    private boolean doesEachNodeLead() throws Exception {
        Map<String, String> leaders = leaders();
        return leaders.keySet().equals(BROKERS)
                && nodes.stream().allMatch(node -> leaders.values().stream().anyMatch(address -> isAt(node, address)));
    }

    /** @return by broker, where the node answers that leads it */
    private Map<String, String> leaders() throws Exception {
        Map<String, String> leaders = new TreeMap<>();
        admin.examineBrokerClusterInfo()
                .getBrokerAddrTable()
                .forEach((name, data) -> leaders.put(name, data.selectBrokerAddr()));
        return leaders;
    }

    private Set<String> brokersOf(String topic) throws Exception {
        return admin.examineTopicRouteInfo(topic).getQueueDatas().stream()
                .map(queues -> queues.getBrokerName())
                .collect(Collectors.toSet());
    }

    /** A node answers for each shard, 10 ports above the one before. */
    private static boolean isAt(ServerProcess node, String address) {
        int port = port(address) - port(node.address());
        return port == 0 || port == 10 || port == 20;
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /** @return the port at which the node answers for the first shard, where this is its address for any */
    private int nodePort(String address) {
        return nodes.stream()
                .filter(node -> isAt(node, address))
                .mapToInt(node -> port(node.address()))
                .findFirst()
                .orElseThrow();
    }
}

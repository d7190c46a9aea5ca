package io.ternmq.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.message.MessageId;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

/**
 * Who uses a cluster while something happens to it: a producer and a consumer of each protocol. In the end, what was acknowledged must be there,
 * once and in order, and each consumer must have got it.
 */
@SuppressWarnings("deprecation") // the plain pull consumer shows what is in a queue
final class ClusterClients implements Closeable {
    static final Duration LONGEST = Duration.ofMinutes(4);
    private static final int SENDS_BETWEEN = 10;
    private static final int QUEUES = 4;
    /** For all but sends: a machine that does much else takes its time for the first answers. */
    private static final int START_TIMEOUT_MS = 15_000;

    private final String topic = GrpcClients.unique("orders");
    private final List<ServerProcess> nodes;
    private final Duration requestTimeout;
    private final List<Closeable> open = new ArrayList<>();
    private final List<SteadySender> senders = new ArrayList<>();
    /** By body, where each message lies and how it came there. */
    private final Map<String, List<String>> places = new HashMap<>();

    private List<Map<String, Integer>> consumed = List.of();
    private OwnClient ownClient;

    /** @param requestTimeout of a gRPC request, and of a remoting send with all its retries */
    ClusterClients(List<ServerProcess> nodes, Duration requestTimeout) {
        this.nodes = nodes;
        this.requestTimeout = requestTimeout;
    }

    /** Makes the topic, and begins to consume and to send. */
    void start() throws Exception {
        int unusedLeader = awaitLeader();
        makeTopic();
        consume();
        send();
    }

    String topic() {
        return topic;
    }

    List<SteadySender> senders() {
        return senders;
    }

    /** Waits until each producer has had some more acknowledgements. */
    void awaitMore() {
        for (SteadySender sender : senders) {
            int before = sender.acknowledged().size();
            Waiting.within(LONGEST)
                    .alias(sender.name() + " sends again")
                    .until(() -> sender.acknowledged().size() > before + SENDS_BETWEEN);
        }
    }

    /** @return the longest time that each producer was without an acknowledgement since it was last told to forget it */
    String report() {
        return senders.stream().map(SteadySender::report).collect(Collectors.joining("; "));
    }

    <T> T administer(Question<T> question) throws Exception {
        var admin = new DefaultMQAdminExt(START_TIMEOUT_MS);
        admin.setNamesrvAddr(addresses());
        admin.setVipChannelEnabled(false);
        admin.setInstanceName(GrpcClients.unique("admin"));
        admin.setMqClientApiTimeout(START_TIMEOUT_MS);
        try {
            admin.start();
            return question.ask(admin);
        } finally {
            admin.shutdown();
        }
    }

    interface Question<T> {
        T ask(DefaultMQAdminExt admin) throws Exception;
    }

    int awaitLeader() {
        return Waiting.within(LONGEST).ignoreExceptions().until(this::leader, node -> node >= 0);
    }

    /** @return which node leads; -1 while none does */
    private int leader() throws Exception {
        Map<String, String> brokers = administer(admin -> {
            var found = new HashMap<String, String>();
            admin.examineBrokerClusterInfo()
                    .getBrokerAddrTable()
                    .forEach((name, data) -> found.put(name, data.selectBrokerAddr()));
            return found;
        });
        String address = brokers.get("broker-a");
        return nodes.stream().map(ServerProcess::address).toList().indexOf(address);
    }

    private String addresses() {
        return nodes.stream().map(ServerProcess::address).collect(Collectors.joining(";"));
    }

    private ClientConfiguration grpc() {
        return ClientConfiguration.newBuilder()
                .setEndpoints(nodes.stream().map(ServerProcess::grpcAddress).collect(Collectors.joining(";")))
                .enableSsl(false)
                .setRequestTimeout(requestTimeout)
                .build();
    }

    private void makeTopic() throws Exception {
        String unused = administer(admin -> {
            admin.createAndUpdateTopicConfig(nodes.get(0).address(), new TopicConfig(topic, QUEUES, QUEUES));
            return topic;
        });
        Waiting.within(LONGEST)
                .ignoreExceptions()
                .until(() -> !administer(admin -> admin.examineTopicRouteInfo(topic))
                        .getQueueDatas()
                        .isEmpty());
    }

    private void send() throws Exception {
        var remoting = new DefaultMQProducer(GrpcClients.unique("producers"));
        remoting.setNamesrvAddr(addresses());
        remoting.setInstanceName(GrpcClients.unique("remoting"));
        remoting.setRetryTimesWhenSendFailed(5);
        remoting.setSendMsgTimeout((int) requestTimeout.toMillis());
        remoting.setMqClientApiTimeout(START_TIMEOUT_MS);
        remoting.start();
        open.add(remoting::shutdown);
        senders.add(new SteadySender(
                "remoting",
                body -> remoting.send(new Message(topic, body.getBytes(UTF_8))).getQueueOffset()));
        Producer grpc = Waiting.within(LONGEST) // a server's first answer may take longer than the client waits
                .ignoreExceptions()
                .until(
                        () -> GrpcClients.PROVIDER
                                .newProducerBuilder()
                                .setClientConfiguration(grpc())
                                .setTopics(topic)
                                .setMaxAttempts(5)
                                .build(),
                        made -> true);
        open.add(grpc);
        senders.add(new SteadySender("grpc", body -> {
            MessageId unused = grpc.send(GrpcClients.plain(topic, body)).getMessageId();
            return -1;
        }));
        senders.add(new SteadySender("own", ownClient::send));
    }

    /** Each consumer has a group of its own. */
    private void consume() throws Exception {
        var leasing = Waiting.within(LONGEST) // a server's first answer may take longer than the client waits
                .ignoreExceptions()
                .until(() -> new LeasingConsumer(grpc(), topic), made -> true);
        open.add(leasing);
        ownClient = new OwnClient(addresses().replace(';', ','), topic);
        open.add(ownClient::close);
        consumed = List.of(consumeByOffset(), leasing.consumed(), ownClient.consume());
    }

    private Map<String, Integer> consumeByOffset() throws Exception {
        Map<String, Integer> messagesSeen = new ConcurrentHashMap<>();
        var consumer = new DefaultMQPushConsumer(GrpcClients.unique("group"));
        consumer.setNamesrvAddr(addresses());
        consumer.setInstanceName(GrpcClients.unique("remoting"));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setMqClientApiTimeout(START_TIMEOUT_MS);
        consumer.setPollNameServerInterval((int) TimeUnit.SECONDS.toMillis(1));
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.forEach(message -> messagesSeen.merge(new String(message.getBody(), UTF_8), 1, Integer::sum));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        open.add(consumer::shutdown);
        return messagesSeen;
    }

    /**
     * Ends the producers, looks at all that is stored and waits until the consumers have it.
     *
     * @return for each consumer, how much there was
     */
    List<String> check() throws Exception {
        senders.forEach(SteadySender::close);
        Map<Integer, List<String>> stored = stored();
        List<String> all = stored.values().stream().flatMap(List::stream).toList();
        assertThat(storedTwice()).as("stored twice").isEmpty();
        for (SteadySender sender : senders) {
            var missing = new HashSet<>(sender.acknowledged().keySet());
            missing.removeAll(places.keySet());
            assertThat(missing).as("missing of " + sender.name()).isEmpty();
            stored.values().forEach(queue -> checkOrder(sender, queue));
        }
        List<String> report = new ArrayList<>();
        for (Map<String, Integer> one : consumed) {
            Waiting.within(LONGEST).until(() -> one.keySet().containsAll(all));
            int deliveries = one.values().stream().mapToInt(Integer::intValue).sum();
            report.add(all.size() + " messages, " + (deliveries - all.size()) + " of them delivered once more");
        }
        return report;
    }

    private static void checkOrder(SteadySender sender, List<String> queue) {
        List<Integer> numbers = queue.stream()
                .filter(sender.acknowledged()::containsKey) // what was given up may come later
                .map(body -> Integer.valueOf(body.substring(sender.name().length() + 1)))
                .toList();
        assertThat(numbers).as("order of " + sender.name()).isSorted();
    }

    /** @return what each queue has, by its number */
    private Map<Integer, List<String>> stored() throws Exception {
        var reader = new DefaultMQPullConsumer(GrpcClients.unique("reader"));
        reader.setNamesrvAddr(addresses());
        reader.setInstanceName(GrpcClients.unique("remoting"));
        reader.setMqClientApiTimeout(START_TIMEOUT_MS);
        reader.start();
        open.add(reader::shutdown);
        Map<Integer, List<String>> stored = new HashMap<>();
        for (MessageQueue queue : patient(() -> reader.fetchSubscribeMessageQueues(topic))) {
            List<String> bodies = new ArrayList<>();
            long end = patient(() -> reader.maxOffset(queue));
            while (bodies.size() < end) {
                List<MessageExt> found =
                        patient(() -> reader.pull(queue, "*", bodies.size(), 32).getMsgFoundList());
                for (MessageExt message : found) {
                    assertThat(message.getQueueOffset()).as("no hole").isEqualTo(bodies.size());
                    String body = new String(message.getBody(), UTF_8);
                    bodies.add(body);
                    places.computeIfAbsent(body, missing -> new ArrayList<>()).add(place(message));
                }
            }
            stored.put(queue.getQueueId(), bodies);
        }
        return stored;
    }

    private Map<String, List<String>> storedTwice() {
        var twice = new TreeMap<>(places);
        twice.values().removeIf(where -> where.size() == 1);
        return twice;
    }

    private static String place(MessageExt message) {
        return "queue " + message.getQueueId() + ", offset " + message.getQueueOffset() + ", sent "
                + Instant.ofEpochMilli(message.getBornTimestamp()) + " from " + message.getBornHost() + ", stored "
                + Instant.ofEpochMilli(message.getStoreTimestamp()) + " by " + message.getStoreHost();
    }

    /** The client asks a single node, once, and that one may just be looking for the leader. */
    private static <T> T patient(Callable<T> question) {
        return Waiting.within(LONGEST).ignoreExceptions().until(question, answer -> answer != null);
    }

    @Override
    public void close() throws IOException {
        senders.forEach(SteadySender::close);
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
    }
}

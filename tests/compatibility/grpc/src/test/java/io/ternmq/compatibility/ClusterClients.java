package io.ternmq.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

/** A producer of each protocol, which sends steadily while something happens to a cluster. */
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
    /** @param requestTimeout of a gRPC request, and of a remoting send with all its retries */
    ClusterClients(List<ServerProcess> nodes, Duration requestTimeout) {
        this.nodes = nodes;
        this.requestTimeout = requestTimeout;
    }

    /** Makes the topic, and begins to send. */
    void start() throws Exception {
        int unusedLeader = awaitLeader();
        makeTopic();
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

    void makeTopic() throws Exception {
        String _ = administer(admin -> {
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
            var _ = grpc.send(GrpcClients.plain(topic, body)).getMessageId();
            return -1;
        }));
        var ownClient = new OwnClient(addresses().replace(';', ','), topic);
        open.add(ownClient::close);
        senders.add(new SteadySender("own", ownClient::send));
    }

    @Override
    public void close() throws IOException {
        senders.forEach(SteadySender::close);
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
    }
}

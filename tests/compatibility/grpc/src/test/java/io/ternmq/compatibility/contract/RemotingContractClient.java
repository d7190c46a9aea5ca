package io.ternmq.compatibility.contract;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ternmq.compatibility.ServerGroup.Endpoints;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.compression.CompressionType;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.apache.rocketmq.tools.command.CommandUtil;
import org.jspecify.annotations.Nullable;

/** RocketMQ's official remoting client: a producer, push consumers that pull by offset, and mqadmin's library. */
final class RemotingContractClient implements ProtocolClient {
    private static final int TIMEOUT_MS = (int) REQUEST_TIMEOUT.toMillis();

    private final List<Runnable> shutdowns = new CopyOnWriteArrayList<>();
    private final String nameServer;
    private final RPCHook signer;
    private final @Nullable String compression;
    private @Nullable DefaultMQProducer producer;

    RemotingContractClient(Endpoints server, User user) {
        this(server, user, null);
    }

    /** @param compression the name of the type with which every body is compressed; null for none */
    RemotingContractClient(Endpoints server, User user, @Nullable String compression) {
        this.compression = compression;
        nameServer = server.remoting();
        signer = new AclClientRPCHook(new SessionCredentials(user.name(), user.secret()));
    }

    /** One at a time: a route lookup that waits three seconds for another falls back to the template topic's route. */
    @Override
    public synchronized void send(Outgoing outgoing) throws Exception {
        Message message = new Message(outgoing.topic(), outgoing.tag(), outgoing.body());
        outgoing.properties().forEach(message::putUserProperty);
        if (outgoing.delay() != null) {
            message.setDelayTimeMs(outgoing.delay().toMillis());
        }
        translated(() -> {
            if (outgoing.orderingKey() == null) {
                producer().send(message);
            } else {
                producer().send(message, new SelectMessageQueueByHash(), outgoing.orderingKey());
            }
        });
    }

    private DefaultMQProducer producer() throws MQClientException {
        if (producer == null) {
            producer = configured(new DefaultMQProducer("producers", signer));
            producer.setSendMsgTimeout(TIMEOUT_MS);
            // With a refreshed route, the client itself would reject a send to a read-only topic.
            producer.setPollNameServerInterval(Integer.MAX_VALUE);
            // Leaves the size limit to the server.
            producer.setMaxMessageSize(Integer.MAX_VALUE);
            producer.setCompressMsgBodyOverHowmuch(compression == null ? Integer.MAX_VALUE : 0);
            if (compression != null) {
                producer.setCompressType(CompressionType.of(compression));
            }
            producer.start();
            shutdowns.add(producer::shutdown);
        }
        return producer;
    }

    @Override
    public void subscribe(Subscription subscription, Predicate<Incoming> handler) throws Exception {
        DefaultMQPushConsumer consumer = configured(
                new DefaultMQPushConsumer(subscription.group(), signer, new AllocateMessageQueueAveragely()));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setConsumeThreadMin(2);
        consumer.setMaxReconsumeTimes(3); // one more than the groups allow
        consumer.setSuspendCurrentQueueTimeMillis(RETRY_DELAY.toMillis());
        consumer.setPersistConsumerOffsetInterval(500);
        consumer.subscribe(subscription.topic(), selector(subscription));
        if (subscription.ordered()) {
            consumer.registerMessageListener(
                    (MessageListenerOrderly) (messages, context) -> handler.test(incoming(messages.get(0)))
                            ? ConsumeOrderlyStatus.SUCCESS
                            : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT);
        } else {
            consumer.registerMessageListener(
                    (MessageListenerConcurrently) (messages, context) -> handler.test(incoming(messages.get(0)))
                            ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                            : ConsumeConcurrentlyStatus.RECONSUME_LATER);
        }
        consumer.start();
        shutdowns.add(consumer::shutdown);
    }

    /** Only the deprecated pull consumer reports the response to a pull; a push consumer checks its SQL filter at start. */
    @Override
    @SuppressWarnings("deprecation")
    public void receiveOnce(Subscription subscription) throws Exception {
        if (subscription.sql() != null) {
            translated(() -> subscribe(subscription, message -> true));
            return;
        }
        var consumer =
                configured(new org.apache.rocketmq.client.consumer.DefaultMQPullConsumer(subscription.group(), signer));
        consumer.start();
        shutdowns.add(consumer::shutdown);
        translated(() -> {
            MessageQueue queue = consumer.fetchSubscribeMessageQueues(subscription.topic())
                    .iterator()
                    .next();
            consumer.pull(queue, selector(subscription), 0, 1, TIMEOUT_MS);
        });
    }

    @Override
    public void createTopic(String topic) throws Exception {
        DefaultMQAdminExt admin = admin();
        translated(() -> {
            for (String broker : brokers(admin)) {
                admin.createAndUpdateTopicConfig(broker, new TopicConfig(topic, 2, 2));
            }
        });
    }

    @Override
    public void deleteTopic(String topic) throws Exception {
        DefaultMQAdminExt admin = admin();
        translated(() -> admin.deleteTopicInBroker(brokers(admin), topic));
    }

    private DefaultMQAdminExt admin() throws MQClientException {
        DefaultMQAdminExt admin = configured(new DefaultMQAdminExt(signer, TIMEOUT_MS));
        admin.start();
        shutdowns.add(admin::shutdown);
        return admin;
    }

    /** The brokers that {@code mqadmin -c DefaultCluster} addresses. */
    private static Set<String> brokers(DefaultMQAdminExt admin) throws Exception {
        return CommandUtil.fetchMasterAddrByClusterName(admin, "DefaultCluster");
    }

    private <T extends ClientConfig> T configured(T client) {
        client.setNamesrvAddr(nameServer);
        client.setInstanceName(UUID.randomUUID().toString());
        client.setVipChannelEnabled(false);
        client.setMqClientApiTimeout(TIMEOUT_MS);
        return client;
    }

    private static MessageSelector selector(Subscription subscription) {
        return subscription.sql() != null
                ? MessageSelector.bySql(subscription.sql())
                : MessageSelector.byTag(subscription.tag() == null ? "*" : subscription.tag());
    }

    private static Incoming incoming(MessageExt message) {
        return new Incoming(
                message.getTopic(),
                new String(message.getBody(), ISO_8859_1),
                message.getTags(),
                message.getProperties(),
                message.getReconsumeTimes() + 1);
    }

    /** The innermost code is the server's; the client wraps it in codes of its own. */
    private static void translated(ReceiveLoop.Step request) throws Exception {
        try {
            request.run();
        } catch (MQClientException | MQBrokerException e) {
            int code = 0;
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof MQClientException client) {
                    code = client.getResponseCode();
                } else if (cause instanceof MQBrokerException broker) {
                    code = broker.getResponseCode();
                }
            }
            throw new Rejection(code, e);
        }
    }

    @Override
    public void close() {
        shutdowns.forEach(Runnable::run);
    }
}

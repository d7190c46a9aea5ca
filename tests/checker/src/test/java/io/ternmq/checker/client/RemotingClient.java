package io.ternmq.checker.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Time;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.impl.MQClientAPIImpl;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageRequestMode;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.protocol.route.BrokerData;

/** RocketMQ's classic Java client. It refreshes its routes and sends heartbeats more often than by default. */
public final class RemotingClient implements Client {
    private static final int PORT = 10_911;
    private static final int REFRESH_MS = 2_000;
    private static final int ADMIN_TIMEOUT_MS = 5_000;
    private static final int LEASE_MS = 10_000;

    private final String addresses;
    private final TransactionMQProducer producer;
    private final RPCHook signer;

    public RemotingClient(List<String> hosts, Optional<Login> login, Transactions transactions)
            throws MQClientException {
        addresses = hosts.stream().map(host -> host + ":" + PORT).collect(Collectors.joining(";"));
        signer = login.map(who -> new AclClientRPCHook(new SessionCredentials(who.user(), who.secret())))
                .orElse(null);
        producer = new TransactionMQProducer("remoting-transactions", signer);
        configure(producer);
        producer.setTransactionListener(new TransactionListener() {
            @Override
            public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
                return switch (transactions.afterPrepare((String) argument)) {
                    case COMMIT -> LocalTransactionState.COMMIT_MESSAGE;
                    case ROLLBACK -> LocalTransactionState.ROLLBACK_MESSAGE;
                    case LEAVE_TO_CHECKER -> LocalTransactionState.UNKNOW;
                };
            }

            @Override
            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                return transactions.check(new String(message.getBody(), UTF_8))
                        ? LocalTransactionState.COMMIT_MESSAGE
                        : LocalTransactionState.ROLLBACK_MESSAGE;
            }
        });
        producer.start();
    }

    private void configure(ClientConfig client) {
        client.setNamesrvAddr(addresses);
        client.setInstanceName("checker");
        client.setPollNameServerInterval(REFRESH_MS);
        client.setHeartbeatBrokerInterval(REFRESH_MS);
    }

    @Override
    public Set<Field> fields() {
        return EnumSet.of(Field.ID, Field.KEY, Field.SECOND_KEY, Field.TAG, Field.REGION, Field.NOTE);
    }

    @Override
    public Set<Feature> features() {
        return EnumSet.of(
                Feature.CANCELLATION, Feature.TRANSACTIONS, Feature.MESSAGE_IDS, Feature.RETRIES, Feature.FILTERS);
    }

    /** The client reports only the last of its attempts. */
    @Override
    public Outcome outcomeOf(Throwable failure) {
        return Outcome.UNKNOWN;
    }

    @Override
    public Receipt send(Outgoing outgoing) throws Exception {
        Message message = message(outgoing);
        // With a selector, the client does not retry. A retry could store a copy that the recall handle does not name.
        String selected = outgoing.delay().isZero() ? outgoing.orderingKey() : outgoing.body();
        SendResult result = selected.isEmpty()
                ? producer.send(message)
                : producer.send(message, new SelectMessageQueueByHash(), selected);
        if (result.getSendStatus() != SendStatus.SEND_OK) {
            throw new IllegalStateException(result.getSendStatus().name());
        }
        return new Receipt("", -1, String.valueOf(result.getRecallHandle()));
    }

    private static Message message(Outgoing outgoing) {
        var message = new Message(outgoing.topic(), outgoing.body().getBytes(UTF_8));
        outgoing.get(Field.ID)
                .ifPresent(id ->
                        MessageAccessor.putProperty(message, MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX, id));
        outgoing.get(Field.TAG).ifPresent(message::setTags);
        outgoing.properties().forEach(message::putUserProperty);
        if (!outgoing.keys().isEmpty()) {
            message.setKeys(outgoing.keys());
        }
        if (!outgoing.delay().isZero()) {
            message.setDelayTimeMs(outgoing.delay().toMillis());
        }
        return message;
    }

    @Override
    public Outcome cancel(String topic, String handle) throws Exception {
        var _ = producer.recallMessage(topic, handle);
        return Outcome.OK;
    }

    @Override
    public void transact(Outgoing message) throws MQClientException {
        var _ = producer.sendMessageInTransaction(message(message), message.body());
    }

    @Override
    public void subscribe(Subscriber subscriber) throws MQClientException {
        start(subscriber, false);
    }

    /** Switches the group to POP, and starts a consumer. */
    @SuppressWarnings("deprecation") // the only way to set the mode without RocketMQ's admin tools
    public void pop(Subscriber subscriber) throws Exception {
        MQClientInstance client = producer.getDefaultMQProducerImpl().getMqClientFactory();
        MQClientAPIImpl api = client.getMQClientAPIImpl();
        for (BrokerData broker : api.getTopicRouteInfoFromNameServer(subscriber.topic(), ADMIN_TIMEOUT_MS)
                .getBrokerDatas()) {
            api.setMessageRequestMode(
                    broker.selectBrokerAddr(),
                    subscriber.topic(),
                    subscriber.group(),
                    MessageRequestMode.POP,
                    0,
                    ADMIN_TIMEOUT_MS);
        }
        start(subscriber, true);
    }

    private void start(Subscriber subscriber, boolean pops) throws MQClientException {
        var consumer = new DefaultMQPushConsumer(subscriber.group(), signer);
        configure(consumer);
        consumer.setClientRebalance(!pops);
        consumer.setPopInvisibleTime(LEASE_MS);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setConsumeThreadMin(2);
        // A pull from a killed leader fails after 30 s. The default delay of 3 s on top could exceed the recovery
        // limit.
        consumer.setPullTimeDelayMillsWhenException(250);
        consumer.setMaxReconsumeTimes(subscriber.attempts() - 1);
        consumer.setSuspendCurrentQueueTimeMillis(Subscriber.RETRY_DELAY.toMillis());
        consumer.subscribe(subscriber.topic(), subscriber.filter().getOrDefault(Field.TAG, "*"));
        if (subscriber.isOrdered()) {
            consumer.registerMessageListener(
                    (MessageListenerOrderly) (messages, context) -> handle(subscriber, messages.get(0))
                            ? ConsumeOrderlyStatus.SUCCESS
                            : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT);
        } else {
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                // With POP, level 1 is 30 s. Level 0 starts at 10 s, but grows to minutes.
                context.setDelayLevelWhenNextConsume(pops && messages.get(0).getReconsumeTimes() == 0 ? 0 : 1);
                return handle(subscriber, messages.get(0))
                        ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                        : ConsumeConcurrentlyStatus.RECONSUME_LATER;
            });
        }
        consumer.start();
    }

    private static boolean handle(Subscriber subscriber, MessageExt message) {
        String body = new String(message.getBody(), UTF_8);
        Map<Field, String> fields = new ReceivedFields(message::getUserProperty)
                .keys(List.of(Objects.toString(message.getKeys(), "").split(" ", -1)))
                .with(Field.TAG, message.getTags())
                .build();
        return subscriber.handle(new Subscriber.Delivery(body, fields, "", -1, Time.nowMicros())) == Outcome.OK;
    }
}

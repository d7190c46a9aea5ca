package io.ternmq.compatibility;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;

/** The official remoting clients, of the server that gRPC clients use, and closed with them. */
final class RemotingClients {
    private RemotingClients() {}

    static DefaultMQProducer producer(GrpcClients clients) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer(GrpcClients.unique("producers"));
        producer.setNamesrvAddr(clients.server().address());
        producer.setInstanceName(GrpcClients.unique("remoting"));
        producer.setSendMsgTimeout((int) GrpcClients.REQUEST_TIMEOUT.toMillis());
        producer.setMqClientApiTimeout(producer.getSendMsgTimeout());
        producer.start();
        var _ = clients.opened((AutoCloseable) producer::shutdown);
        return producer;
    }

    static DefaultMQPushConsumer consumer(
            GrpcClients clients, String group, String topic, MessageListenerConcurrently listener) throws Exception {
        return started(clients, consumer(clients, group), topic, listener);
    }

    /** Takes by lease; the server has to be told first that the group does. */
    static DefaultMQPushConsumer popConsumer(
            GrpcClients clients, String group, String topic, MessageListenerConcurrently listener) throws Exception {
        DefaultMQPushConsumer consumer = consumer(clients, group);
        consumer.setClientRebalance(false);
        return started(clients, consumer, topic, listener);
    }

    private static DefaultMQPushConsumer consumer(GrpcClients clients, String group) {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        consumer.setNamesrvAddr(clients.server().address());
        consumer.setInstanceName(GrpcClients.unique("remoting"));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        return consumer;
    }

    private static DefaultMQPushConsumer started(
            GrpcClients clients, DefaultMQPushConsumer consumer, String topic, MessageListenerConcurrently listener)
            throws Exception {
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener(listener);
        consumer.start();
        var _ = clients.opened((AutoCloseable) consumer::shutdown);
        return consumer;
    }
}

package io.ternmq.spring.cloud;

import io.ternmq.TernMQ;
import io.ternmq.spring.listener.TernListenerRegistry;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.stream.binder.AbstractMessageChannelBinder;
import org.springframework.cloud.stream.binder.BinderHeaders;
import org.springframework.cloud.stream.binder.ConsumerProperties;
import org.springframework.cloud.stream.binder.ProducerProperties;
import org.springframework.cloud.stream.provisioning.ConsumerDestination;
import org.springframework.cloud.stream.provisioning.ProducerDestination;
import org.springframework.integration.core.MessageProducer;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessageHandler;

/** Binds channels to topics. */
final class TopicBinder extends AbstractMessageChannelBinder<ConsumerProperties, ProducerProperties, TopicProvisioner> {

    private final TernMQ queue;
    private final TernListenerRegistry listeners;

    TopicBinder(TernMQ queue, TernListenerRegistry listeners) {
        super(BinderHeaders.STANDARD_HEADERS, new TopicProvisioner());
        this.queue = queue;
        this.listeners = listeners;
    }

    @Override
    protected MessageHandler createProducerMessageHandler(
            ProducerDestination destination, ProducerProperties properties, @Nullable MessageChannel errors) {
        return message -> {
            var unused = queue.send(StreamMessageMapper.outgoing(destination.getName(), message));
        };
    }

    @Override
    protected MessageProducer createConsumerEndpoint(
            ConsumerDestination destination, @Nullable String group, ConsumerProperties properties) {
        TopicEndpoint endpoint = new TopicEndpoint(listeners, destination.getName(), group, properties);
        endpoint.setBeanFactory(getBeanFactory());
        return endpoint;
    }
}

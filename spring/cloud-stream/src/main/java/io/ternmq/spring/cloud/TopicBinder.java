package io.ternmq.spring.cloud;

import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.listener.TernListenerRegistry;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.stream.binder.AbstractMessageChannelBinder;
import org.springframework.cloud.stream.binder.BinderHeaders;
import org.springframework.cloud.stream.binder.BinderSpecificPropertiesProvider;
import org.springframework.cloud.stream.binder.ExtendedConsumerProperties;
import org.springframework.cloud.stream.binder.ExtendedProducerProperties;
import org.springframework.cloud.stream.binder.ExtendedPropertiesBinder;
import org.springframework.cloud.stream.provisioning.ConsumerDestination;
import org.springframework.cloud.stream.provisioning.ProducerDestination;
import org.springframework.integration.core.MessageProducer;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessageHandler;

/** Binds channels to topics. */
final class TopicBinder
        extends AbstractMessageChannelBinder<
                ExtendedConsumerProperties<AckMode>, ExtendedProducerProperties<Object>, TopicProvisioner>
        implements ExtendedPropertiesBinder<MessageChannel, AckMode, Object> {

    private final TernTemplate template;
    private final TernListenerRegistry listeners;
    private final AckModes ackModes;

    TopicBinder(TernTemplate template, TernListenerRegistry listeners, AckModes ackModes) {
        super(BinderHeaders.STANDARD_HEADERS, new TopicProvisioner());
        this.template = template;
        this.listeners = listeners;
        this.ackModes = ackModes;
    }

    /** A failure here stops the application's start, whereas one in {@link #createConsumerEndpoint} is only retried. */
    @Override
    public AckMode getExtendedConsumerProperties(String binding) {
        return ackModes.of(binding);
    }

    @Override
    public Object getExtendedProducerProperties(String binding) {
        return Map.of();
    }

    @Override
    public String getDefaultsPrefix() {
        return AckModes.DEFAULTS_PREFIX;
    }

    @Override
    public Class<? extends BinderSpecificPropertiesProvider> getExtendedPropertiesEntryClass() {
        return BinderSpecificPropertiesProvider.class;
    }

    @Override
    protected MessageHandler createProducerMessageHandler(
            ProducerDestination destination,
            ExtendedProducerProperties<Object> properties,
            @Nullable MessageChannel errors) {
        return message -> template.send(StreamMessageMapper.outgoing(destination.getName(), message));
    }

    @Override
    protected MessageProducer createConsumerEndpoint(
            ConsumerDestination destination, @Nullable String group, ExtendedConsumerProperties<AckMode> properties) {
        TopicEndpoint endpoint = new TopicEndpoint(listeners, destination.getName(), group, properties);
        endpoint.setBeanFactory(getBeanFactory());
        return endpoint;
    }
}

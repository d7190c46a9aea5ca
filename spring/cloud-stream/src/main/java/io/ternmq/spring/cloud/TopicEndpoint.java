package io.ternmq.spring.cloud;

import io.ternmq.ConsumerBuilder;
import io.ternmq.Filter;
import io.ternmq.Retry;
import io.ternmq.spring.TernHeaders;
import io.ternmq.spring.listener.PendingAcknowledgement;
import io.ternmq.spring.listener.TernListenerRegistry;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.stream.binder.ExtendedConsumerProperties;
import org.springframework.integration.endpoint.MessageProducerSupport;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;

/**
 * Feeds the messages of a topic to a Spring Cloud Stream function. The endpoint is registered as a normal listener, so
 * it appears in the actuator and stops before other beans. Failed messages are retried by the queue, so no thread
 * blocks between attempts. After {@code max-attempts} a message is dead-lettered.
 */
final class TopicEndpoint extends MessageProducerSupport {

    private static final int BATCH_MAX = 32;

    private final TernListenerRegistry listeners;
    private final String topic;
    private final @Nullable String group;
    private final ExtendedConsumerProperties<AckMode> properties;

    /** @param group null or empty for an anonymous binding, which receives every message in every process */
    TopicEndpoint(
            TernListenerRegistry listeners,
            String topic,
            @Nullable String group,
            ExtendedConsumerProperties<AckMode> properties) {
        this.listeners = listeners;
        this.topic = topic;
        this.group = group;
        this.properties = properties;
    }

    private boolean isAnonymous() {
        return group == null || group.isEmpty();
    }

    private String id() {
        return "binding of " + topic + (isAnonymous() ? "" : " to " + group);
    }

    @Override
    protected void doStart() {
        listeners.register(id(), isAnonymous() ? "anonymous-" + topic : String.valueOf(group), this::consume);
    }

    private void consume(ConsumerBuilder consumer) {
        if (properties.isBatchMode()) {
            consumer.onBatch(
                    topic, Filter.all(), BATCH_MAX, messages -> deliver(StreamMessageMapper.incoming(messages)));
        } else {
            consumer.on(topic, message -> deliver(StreamMessageMapper.incoming(message)));
        }
        consumer.concurrency(properties.getConcurrency())
                .retry(Retry.exponential(
                                Duration.ofMillis(properties.getBackOffInitialInterval()),
                                Duration.ofMillis(properties.getBackOffMaxInterval()))
                        .attempts(properties.getMaxAttempts())
                        .deadLetterOn(PendingAcknowledgement.DeadLetterRequestedException.class));
        if (isAnonymous()) {
            consumer.broadcast();
        } else if (properties.isPartitioned()) {
            consumer.ordered();
        }
    }

    private void deliver(Message<?> message) throws Exception {
        if (properties.getExtension() == AckMode.AUTO) {
            sendMessage(message);
            return;
        }
        var ack = new PendingAcknowledgement();
        sendMessage(MessageBuilder.fromMessage(message)
                .setHeader(TernHeaders.ACKNOWLEDGEMENT, ack)
                .build());
        ack.await(PendingAcknowledgement.TIMEOUT);
    }

    @Override
    protected void doStop() {
        var _ = listeners.remove(id());
    }
}

package io.ternmq.spring.cloud;

import io.ternmq.Message;
import io.ternmq.ReceivedMessage;
import io.ternmq.spring.TernHeaders;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.cloud.stream.binder.BinderHeaders;
import org.springframework.integration.support.MessageBuilder;
import org.springframework.messaging.MessageHeaders;

/**
 * Converts between Spring messages and TernMQ messages. Headers map to properties, except for those in
 * {@link TernHeaders}.
 */
final class StreamMessageMapper {

    /** The header that requests a delay: a {@link Duration} or a number of milliseconds. */
    private static final String DELAY = "ternmq_delay";

    /** The header that sets the time to live, in the same forms. */
    private static final String EXPIRE_AFTER = "ternmq_expire_after";

    private static final String RESERVED_PREFIX = "ternmq_";

    private StreamMessageMapper() {}

    static Message outgoing(String topic, org.springframework.messaging.Message<?> message) {
        Message sent = Message.to(topic).body(message.getPayload());
        for (Map.Entry<String, Object> header : message.getHeaders().entrySet()) {
            sent = with(sent, header.getKey(), header.getValue());
        }
        return sent;
    }

    private static Message with(Message message, String name, Object value) {
        return switch (name) {
            case TernHeaders.KEY -> message.key(value.toString());
            case TernHeaders.TAG -> message.tag(value.toString());
            case TernHeaders.ORDERING_GROUP -> message.orderingGroup(value.toString());
            case DELAY -> message.delay(duration(value));
            case EXPIRE_AFTER -> message.expireAfter(duration(value));
            case BinderHeaders.PARTITION_HEADER -> message.orderingGroup("partition-" + value);
            case MessageHeaders.ID, MessageHeaders.TIMESTAMP -> message;
            default ->
                isText(value) && !name.startsWith(RESERVED_PREFIX) ? message.property(name, value.toString()) : message;
        };
    }

    private static Duration duration(Object value) {
        return value instanceof Duration given ? given : Duration.ofMillis(Long.parseLong(value.toString()));
    }

    /**
     * Returns whether a header value can be sent as a text property. Other values, such as channels, are meaningful
     * only in this process.
     */
    private static boolean isText(Object value) {
        return (value instanceof CharSequence text && !text.isEmpty())
                || value instanceof Number
                || value instanceof Boolean
                || value instanceof org.springframework.util.MimeType;
    }

    static org.springframework.messaging.Message<byte[]> incoming(ReceivedMessage message) {
        Map<String, Object> headers = new HashMap<>(message.properties());
        headers.put(TernHeaders.TOPIC, message.topic());
        headers.put(TernHeaders.MESSAGE_ID, message.id());
        headers.put(TernHeaders.ATTEMPT, message.attempt());
        message.key().ifPresent(key -> headers.put(TernHeaders.KEY, key));
        message.tag().ifPresent(tag -> headers.put(TernHeaders.TAG, tag));
        message.orderingGroup().ifPresent(group -> headers.put(TernHeaders.ORDERING_GROUP, group));
        return MessageBuilder.withPayload(message.body()).copyHeaders(headers).build();
    }

    static org.springframework.messaging.Message<List<byte[]>> incoming(List<ReceivedMessage> messages) {
        return MessageBuilder.withPayload(
                        messages.stream().map(ReceivedMessage::body).toList())
                .build();
    }
}

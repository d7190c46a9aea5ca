package io.ternmq.spring.listener;

import io.ternmq.ReceivedMessage;
import io.ternmq.spring.TernHeaders;
import java.util.HashMap;
import java.util.Map;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.support.GenericMessage;

/**
 * The headers available to {@code @Header}: the message's properties and {@link TernHeaders}. Spring's id header is
 * omitted because generating it costs more than all the others together.
 */
final class ListenerHeaders extends MessageHeaders {

    private ListenerHeaders(Map<String, Object> headers) {
        super(headers, ID_VALUE_NONE, -1L);
    }

    static Message<ReceivedMessage> with(ReceivedMessage message) {
        return new GenericMessage<>(message, of(message));
    }

    static MessageHeaders of(ReceivedMessage message) {
        Map<String, Object> headers = new HashMap<>(message.properties());
        headers.put(TernHeaders.TOPIC, message.topic());
        headers.put(TernHeaders.MESSAGE_ID, message.id());
        headers.put(TernHeaders.KEYS, message.keys());
        headers.put(TernHeaders.ATTEMPT, message.attempt());
        headers.put(TernHeaders.PARTITION, message.partition().id());
        headers.put(TernHeaders.OFFSET, message.offset());
        headers.put(TernHeaders.SENT_AT, message.sentAt());
        message.key().ifPresent(key -> headers.put(TernHeaders.KEY, key));
        message.tag().ifPresent(tag -> headers.put(TernHeaders.TAG, tag));
        message.orderingGroup().ifPresent(group -> headers.put(TernHeaders.ORDERING_GROUP, group));
        return new ListenerHeaders(headers);
    }

    static <T> Message<T> none(T payload) {
        return new GenericMessage<>(payload, new ListenerHeaders(Map.of()));
    }
}

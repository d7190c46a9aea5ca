package io.ternmq.http.messaging;

import io.ternmq.broker.catalog.Names;
import io.ternmq.broker.send.Draft;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import org.agrona.concurrent.UnsafeBuffer;

/** Adapts messages sent over HTTP to the broker's produce request. Not thread-safe. */
final class HttpDraft implements Draft {
    static final int QUEUES_OF_NEW_TOPIC = 8;

    private final SendOrder order;
    private final long nowMs;
    private final UnsafeBuffer body = new UnsafeBuffer(0, 0);
    private int next;

    /** @param nowMs the creation time of the messages */
    HttpDraft(SendOrder order, long nowMs) {
        this.order = order;
        this.nowMs = nowMs;
    }

    @Override
    public String topic() {
        return order.topic();
    }

    @Override
    public int queueId() {
        return order.partition();
    }

    @Override
    public int count() {
        return order.messages().size();
    }

    @Override
    public long contentBytes() {
        return order.messages().stream()
                .mapToLong(message -> message.body().length)
                .sum();
    }

    @Override
    public String producerGroup() {
        return "";
    }

    @Override
    public String template() {
        return Names.TEMPLATE_TOPIC;
    }

    @Override
    public int templateQueues() {
        return QUEUES_OF_NEW_TOPIC;
    }

    @Override
    public Draft keep() {
        return new HttpDraft(order, nowMs);
    }

    @Override
    public void next(MessageFields fields) {
        HttpMessage message = order.messages().get(next++);
        body.wrap(message.body());
        fields.bornTimestamp(nowMs)
                .body(body, 0, body.capacity())
                .properties(MessageProperties.format(message.properties()));
    }
}

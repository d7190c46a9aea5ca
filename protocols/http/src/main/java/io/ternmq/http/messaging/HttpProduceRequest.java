package io.ternmq.http.messaging;

import io.ternmq.broker.send.ProduceRequest;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.shard.catalog.Names;
import org.agrona.concurrent.UnsafeBuffer;

/** Adapts messages sent over HTTP to the broker's produce request. Not thread-safe. */
final class HttpProduceRequest implements ProduceRequest {
    static final int QUEUES_OF_NEW_TOPIC = 8;

    private final HttpSendRequest sendRequest;
    private final long nowMs;
    private final UnsafeBuffer body = new UnsafeBuffer(0, 0);
    private int next;

    /** @param nowMs the creation time of the messages */
    HttpProduceRequest(HttpSendRequest sendRequest, long nowMs) {
        this.sendRequest = sendRequest;
        this.nowMs = nowMs;
    }

    @Override
    public String topic() {
        return sendRequest.topic();
    }

    @Override
    public int queueId() {
        return sendRequest.partition();
    }

    @Override
    public int count() {
        return sendRequest.messages().size();
    }

    @Override
    public long contentBytes() {
        return sendRequest.messages().stream()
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
    public ProduceRequest retain() {
        return new HttpProduceRequest(sendRequest, nowMs);
    }

    @Override
    public void next(MessageFields fields) {
        HttpMessage message = sendRequest.messages().get(next++);
        body.wrap(message.body());
        fields.bornTimestamp(nowMs)
                .body(body, 0, body.capacity())
                .properties(MessageProperties.format(message.properties()));
    }
}

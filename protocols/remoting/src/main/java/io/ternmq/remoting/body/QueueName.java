package io.ternmq.remoting.body;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;

/**
 * A queue as clients identify it (RocketMQ's MessageQueue).
 *
 * @param queueId the queue's number within the topic and broker
 */
public record QueueName(String topic, String brokerName, int queueId) implements JsonBody {
    @Override
    public void writeTo(JsonGenerator json) throws IOException {
        JsonObjectBody.of("brokerName", brokerName)
                .with("queueId", queueId)
                .with("topic", topic)
                .writeTo(json);
    }
}

package io.ternmq.cli.client;

import io.ternmq.Partition;
import io.ternmq.client.json.JsonObject;

/** Parses a queue from the JSON object that RocketMQ uses as a map key in responses. */
final class QueueKey {

    private QueueKey() {}

    static Partition read(String json) {
        JsonObject queue = JsonObject.read(json);
        return new Partition(queue.text("topic", ""), queue.text("brokerName", ""), (int) queue.number("queueId", 0));
    }
}

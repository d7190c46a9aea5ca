package io.ternmq.cli.client;

import io.ternmq.client.json.JsonObject;

/**
 * A pending delayed message.
 *
 * @param topic the destination topic
 * @param dueMs the delivery time in epoch milliseconds
 * @param offsetId its current log position
 * @param recallHandle cancels it; empty for a message with a delay level, which cannot be cancelled
 */
public record PendingTimer(String topic, String id, long dueMs, String offsetId, String recallHandle) {

    static PendingTimer of(JsonObject json) {
        return new PendingTimer(
                json.text("topic", ""),
                json.text("id", ""),
                json.number("dueMs", 0),
                json.text("offsetId", ""),
                json.text("recallHandle", ""));
    }
}

package io.ternmq.broker.admin;

import io.ternmq.broker.core.ConsumerReport;
import io.ternmq.broker.core.ConsumerTrial;
import io.ternmq.protocol.message.OffsetMessageId;
import java.util.concurrent.CompletableFuture;

/** Sends admin requests to connected consumers. Admin threads only; they do not block on the response. */
public final class Members {
    private final ShardAccess shard;

    Members(ShardAccess shard) {
        this.shard = shard;
    }

    /**
     * Requests a member's runtime status. Throws if it is not connected; the future fails if it does not respond.
     *
     * @param withThreads whether to include a thread dump
     */
    public CompletableFuture<ConsumerReport> describe(String group, String clientId, boolean withThreads) {
        return shard.broker().consumerInspector().describe(group, clientId, withThreads);
    }

    /**
     * Makes a member consume a message directly, without changing the group's offsets. Throws if the message or member
     * does not exist; the future fails if the member does not respond.
     *
     * @param id the producer-assigned id or the offset id
     */
    public CompletableFuture<ConsumerTrial> consume(String group, String clientId, String topic, String id) {
        shard.principal().requireOperator();
        Messages messages = new Messages(shard);
        MessageView message = messages.get(topic, id);
        byte[][] record = {null};
        boolean found = messages.read(
                OffsetMessageId.decode(message.offsetId()).position(), (buffer, index, length, offset) -> {
                    record[0] = new byte[length];
                    buffer.getBytes(index, record[0]);
                    return true;
                });
        if (!found) {
            throw Messages.unknown(topic, id);
        }
        return shard.broker().consumerInspector().consume(group, clientId, record[0]);
    }
}

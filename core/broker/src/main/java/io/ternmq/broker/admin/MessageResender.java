package io.ternmq.broker.admin;

import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import java.util.LinkedHashMap;
import java.util.Map;

/** Resends stored messages, optionally modified. Admin threads only. */
public final class MessageResender {
    private final ShardAccess shard;
    private final Messages messages;
    private final InternalProducer internalProducer;

    MessageResender(ShardAccess shard, InternalProducer internalProducer) {
        this.shard = shard;
        this.messages = new Messages(shard);
        this.internalProducer = internalProducer;
    }

    /** Resends a message under a new id, to all groups of the topic. Throws if the topic does not have the message. */
    public SentMessage send(String topic, String id, DeadLetters.Edit edit) {
        MessageView message = messages.get(topic, id);
        Map<String, String> properties = new LinkedHashMap<>(edit.properties() == null ? Map.of() : edit.properties());
        properties.put(PropertyNames.UNIQUE_KEY, "");
        String to = edit.topic() == null ? topic : edit.topic();
        ResendRequest[] copy = {null};
        boolean found = shard.broker()
                .readMessage(
                        OffsetMessageId.decode(message.offsetId()).position(),
                        (buffer, index, length, offset) -> {
                            copy[0] = ResendRequest.of(new MessageRecord().wrap(buffer, index, length), to);
                            return true;
                        },
                        shard.scratch());
        if (!found) {
            throw Messages.unknown(topic, id);
        }
        return internalProducer.send(copy[0].with(edit.body(), properties));
    }
}

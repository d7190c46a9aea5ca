package io.ternmq.broker.manage;

import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import java.util.LinkedHashMap;
import java.util.Map;

/** Resends stored messages, optionally modified. Admin threads only. */
public final class Resending {
    private final ShardAccess shard;
    private final Messages messages;
    private final Operator operator;

    Resending(ShardAccess shard, Operator operator) {
        this.shard = shard;
        this.messages = new Messages(shard);
        this.operator = operator;
    }

    /** Resends a message under a new id, to all groups of the topic. Throws if the topic does not have the message. */
    public SentMessage send(String topic, String id, DeadLetters.Edit edit) {
        MessageView message = messages.get(topic, id);
        Map<String, String> properties = new LinkedHashMap<>(edit.properties() == null ? Map.of() : edit.properties());
        properties.put(PropertyNames.UNIQUE_KEY, "");
        String to = edit.topic() == null ? topic : edit.topic();
        Resent[] copy = {null};
        boolean isThere = shard.broker()
                .readMessage(
                        OffsetMessageId.decode(message.offsetId()).position(),
                        (buffer, index, length, offset) -> {
                            copy[0] = Resent.of(new MessageRecord().wrap(buffer, index, length), to);
                            return true;
                        },
                        shard.scratch());
        if (!isThere) {
            throw Messages.unknown(topic, id);
        }
        return operator.send(copy[0].with(edit.body(), properties));
    }
}

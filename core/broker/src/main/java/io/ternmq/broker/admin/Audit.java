package io.ternmq.broker.admin;

import io.ternmq.admin.AuditAdmin;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.StateCommands;
import java.util.HashMap;
import java.util.Map;

/**
 * The audit log, stored as messages of an internal topic so that it is replicated and backed up like other data. Each
 * body is a JSON object with {@code when}, {@code who}, {@code action}, {@code subject} and further details. Admin threads only.
 */
final class Audit {

    private final ShardAccess shard;

    /** @param shard must have the owner's permissions */
    Audit(ShardAccess shard) {
        this.shard = shard;
    }

    /**
     * Appends an entry, which is durable on return.
     *
     * @param action such as {@code group reset}
     * @param subject the affected topic or group; empty for the whole server
     * @param line the JSON object
     */
    void append(String action, String subject, byte[] line) {
        if (shard.catalog().topic(AuditAdmin.TOPIC) == null) {
            shard.<Topic>execute(
                    outcome -> StateCommands.putInternalTopicIfAbsent(TopicConfig.of(AuditAdmin.TOPIC, 1), outcome));
        }
        Map<String, String> properties = new HashMap<>(Map.of(PropertyNames.TAGS, action.replace(' ', '-')));
        if (!subject.isEmpty()) {
            // Control characters are property separators. A key that contains one would make the send fail.
            properties.put(PropertyNames.KEYS, subject.replaceAll("\\p{Cntrl}", "?"));
        }
        shard.producer()
                .send(new ResendRequest(AuditAdmin.TOPIC, properties, line, 0, 0, shard.timeMs())
                        .with(AppendRule.FROM_RESERVE));
    }
}

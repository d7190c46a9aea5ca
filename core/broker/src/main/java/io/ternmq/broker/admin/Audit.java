package io.ternmq.broker.admin;

import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.SentMessage;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.StateCommands;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The audit log, stored as messages of an internal topic so that it is replicated and retained like other data. Each
 * body is a JSON object with {@code when}, {@code who}, {@code action}, {@code subject} and further details; the CLI
 * writes the same format. Admin threads only.
 */
public final class Audit {
    public static final String TOPIC = "TERN_AUDIT";

    private final ShardAccess shard;
    private final InternalProducer internalProducer;
    private final ShardAccess reader;
    private final Messages messages;

    /**
     * @param reader the caller's access, used only for listing; writing does not depend on the caller's permissions
     */
    Audit(ShardAccess shard, InternalProducer internalProducer, ShardAccess reader) {
        this.shard = shard;
        this.internalProducer = internalProducer;
        this.reader = reader;
        this.messages = new Messages(reader);
    }

    /**
     * Appends an entry, which is durable on return.
     *
     * @param action such as {@code group reset}
     * @param subject the affected topic or group; empty for the whole server
     * @param line the JSON object
     */
    public void append(String action, String subject, byte[] line) {
        if (shard.catalog().topic(TOPIC) == null) {
            Topic unused =
                    shard.execute(outcome -> StateCommands.putInternalTopicIfAbsent(TopicConfig.of(TOPIC, 1), outcome));
        }
        Map<String, String> properties = new HashMap<>(Map.of(PropertyNames.TAGS, action.replace(' ', '-')));
        if (!subject.isEmpty()) {
            properties.put(PropertyNames.KEYS, subject);
        }
        SentMessage unused = internalProducer.send(
                new ResendRequest(TOPIC, properties, line, 0, 0, shard.shard().timeMs()));
    }

    /**
     * Returns a page of entries, newest first.
     *
     * @param text a substring to match; null for all
     */
    public Page<MessageView> list(@Nullable String text, Page.Request page) {
        reader.principal().requireRead();
        if (shard.catalog().topic(TOPIC) == null) {
            return new Page<>(List.of(), null);
        }
        MessageQuery query = new MessageQuery(
                TOPIC, null, true, null, null, null, new MessageQuery.Filter(null, null, text), Integer.MAX_VALUE);
        return messages.browse(query, page);
    }
}

package io.ternmq.broker.manage;

import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.catalog.TopicConfig;
import io.ternmq.broker.command.StateCommands;
import io.ternmq.protocol.message.PropertyNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What operators did: messages of a topic of its own, so that it is kept as everything is. A body is a JSON object with when, who, action,
 * subject, and what else there is to say; the command line writes the same. Management threads only.
 */
public final class Audit {
    /** Where it lies. */
    public static final String TOPIC = "TERN_AUDIT";

    private final ShardAccess shard;
    private final Operator operator;
    private final ShardAccess reader;
    private final Messages messages;

    /** @param reader looks at what was noted; noting is not for him to refuse */
    Audit(ShardAccess shard, Operator operator, ShardAccess reader) {
        this.shard = shard;
        this.operator = operator;
        this.reader = reader;
        this.messages = new Messages(reader);
    }

    /**
     * Notes something; durable when it returns.
     *
     * @param action what was done, such as {@code group reset}
     * @param subject the topic or group that it was about; empty for the whole server
     * @param line the JSON object
     */
    public void note(String action, String subject, byte[] line) {
        if (shard.catalog().topic(TOPIC) == null) {
            Topic unused = shard.ask(outcome -> StateCommands.putOwnTopicIfAbsent(TopicConfig.of(TOPIC, 1), outcome));
        }
        Map<String, String> properties = new HashMap<>(Map.of(PropertyNames.TAGS, action.replace(' ', '-')));
        if (!subject.isEmpty()) {
            properties.put(PropertyNames.KEYS, subject);
        }
        SentMessage unused = operator.send(
                new Resent(TOPIC, properties, line, 0, 0, shard.shard().timeMs()));
    }

    /** @param text the line contains it; null for all; @return a page of lines, the newest first */
    public Page<MessageView> list(@Nullable String text, Page.Request page) {
        reader.who().toLook();
        if (shard.catalog().topic(TOPIC) == null) {
            return new Page<>(List.of(), null);
        }
        MessageQuery query = new MessageQuery(
                TOPIC, null, true, null, null, null, new MessageQuery.Filter(null, null, text), Integer.MAX_VALUE);
        return messages.browse(query, page);
    }
}

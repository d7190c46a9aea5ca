package io.ternmq.shard.catalog;

import io.ternmq.protocol.naming.Names;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Derives the configuration of auto-created topics. */
public final class TopicTemplate {
    private TopicTemplate() {}

    /**
     * Derives a topic from the template that the producer names, which must exist and have the inherit permission.
     *
     * @param requestedQueues the requested queue count; capped at the template's
     * @return the new topic's configuration, or null if the template does not allow it
     * @throws IllegalArgumentException if the topic name is invalid
     */
    public static @Nullable TopicConfig derive(Catalog catalog, String name, String template, int requestedQueues) {
        Names.checkTopic(name);
        Topic templateTopic = catalog.topic(template);
        if (templateTopic == null || (templateTopic.config().permission() & Permission.INHERIT) == 0) {
            return null;
        }
        int queues =
                Math.max(1, Math.min(requestedQueues, templateTopic.config().writeQueues()));
        int permission = templateTopic.config().permission() & ~Permission.INHERIT;
        return new TopicConfig(name, queues, queues, permission, false, Map.of());
    }

    public static TopicConfig retryTopic(GroupConfig group) {
        return TopicConfig.of(Names.retryTopic(group.name()), group.retryQueues());
    }

    public static TopicConfig deadLetterTopic(String group) {
        return TopicConfig.of(Names.deadLetterTopic(group), 1);
    }
}

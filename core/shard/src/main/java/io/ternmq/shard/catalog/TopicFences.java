package io.ternmq.shard.catalog;

import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.partition.Fences;

/** The setting in which a shard stores a topic's {@link Fences}. It is ordinary, so that older nodes replicate it. */
public final class TopicFences {

    private TopicFences() {}

    /** A later topic of the same name has another key. */
    public static SettingKey key(Topic topic) {
        return new SettingKey(SettingKey.PARTITIONER, "fences-" + topic.queueNo(0));
    }

    /** Returns how often the topic's partition count has changed, as far as the catalog's shard has applied. */
    public static int epoch(Catalog catalog, Topic topic) {
        return Fences.epoch(catalog.setting(key(topic)));
    }
}

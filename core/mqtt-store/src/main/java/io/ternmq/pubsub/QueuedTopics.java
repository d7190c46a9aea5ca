package io.ternmq.pubsub;

import io.ternmq.node.messaging.MqttRecords;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.retention.HeldTopics;
import java.util.Set;

/**
 * The topics in which persistent sessions may have messages queued. Every shard keeps those messages beyond the
 * server's retention time.
 *
 * @param sinceMs no queued message was stored before this time
 * @param names may contain {@link #ALL}
 */
public record QueuedTopics(long sinceMs, Set<String> names) {
    public static final String ALL = "*";
    public static final QueuedTopics NONE = new QueuedTopics(Long.MAX_VALUE, Set.of());

    /** Beyond this many names, all topics count as queued. */
    public static final int NAMES_MAX = 256;

    /** The topics that hold the sessions' references to messages begin with this. */
    private static final String REFERENCES_PREFIX = "TERN_MQTT_";

    public QueuedTopics {
        names = names.size() > NAMES_MAX || names.contains(ALL) ? Set.of(ALL) : Set.copyOf(names);
    }

    /**
     * Returns what retention must keep.
     *
     * @param sinceMsMin messages from before this time are not kept
     */
    public HeldTopics held(long sinceMsMin) {
        return new HeldTopics(Math.max(sinceMs, sinceMsMin), this::contains);
    }

    private boolean contains(String topic) {
        return names.contains(topic)
                || topic.startsWith(REFERENCES_PREFIX)
                || (names.contains(ALL) && MqttRecords.isForApplications(topic))
                || topic.equals(Names.DEVICES_TOPIC);
    }
}

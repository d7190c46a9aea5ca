package io.ternmq.pubsub;

import io.ternmq.node.messaging.MqttRecords;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.shard.retention.HeldTopics;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The topics in which persistent sessions may have messages queued. Every shard keeps those messages beyond the
 * server's retention time.
 *
 * @param sinceMs no queued message was stored before this time
 * @param names may contain {@link #ALL}. Any name may end with a wildcard
 * @param sinceMsByName narrows {@code sinceMs} for each of the names; null in a row from before version 0.5
 */
public record QueuedTopics(
        long sinceMs, Set<String> names, @Nullable Map<String, Long> sinceMsByName) {
    public static final String ALL = "*";
    public static final QueuedTopics NONE = new QueuedTopics(Long.MAX_VALUE, Set.of(), null);

    /** Beyond this many names, their common prefixes count as queued, or all topics before that feature. */
    public static final int NAMES_MAX = 256;

    /** The topics that hold the sessions' references to messages begin with this. */
    private static final String REFERENCES_PREFIX = "TERN_MQTT_";

    public QueuedTopics {
        sinceMsByName = sinceMsByName == null || sinceMsByName.isEmpty() ? null : Map.copyOf(sinceMsByName);
        boolean isAll = sinceMsByName == null && (names.size() > NAMES_MAX || names.contains(ALL));
        names = isAll ? Set.of(ALL) : Set.copyOf(names);
    }

    /** @param sinceMsByName by a topic's name, or by a prefix with a wildcard */
    public static QueuedTopics of(Map<String, Long> sinceMsByName) {
        Map<String, Long> shortened = sinceMsByName;
        int length =
                sinceMsByName.keySet().stream().mapToInt(String::length).max().orElse(0);
        while (shortened.size() > NAMES_MAX) {
            length--;
            Map<String, Long> shorter = new HashMap<>();
            for (Map.Entry<String, Long> each : shortened.entrySet()) {
                String name = each.getKey();
                shorter.merge(
                        name.length() > length ? name.substring(0, length) + ALL : name, each.getValue(), Math::min);
            }
            shortened = shorter;
        }
        return shortened.isEmpty()
                ? NONE
                : new QueuedTopics(Collections.min(shortened.values()), shortened.keySet(), shortened);
    }

    /** Returns whether a name or a prefix with a wildcard includes all that another one does. */
    public static boolean covers(String pattern, String name) {
        return pattern.endsWith(ALL)
                ? name.regionMatches(0, pattern, 0, pattern.length() - ALL.length())
                : pattern.equals(name);
    }

    /** Returns whether all topics of a name or prefix are held. */
    public boolean includes(String name) {
        return names.stream().anyMatch(pattern -> covers(pattern, name));
    }

    /** Returns since when any topic of a name or prefix is held; {@link Long#MAX_VALUE} if none is. */
    public long sinceMsOf(String name) {
        long earliestMs = Long.MAX_VALUE;
        for (String pattern : names) {
            if (covers(pattern, name) || covers(name, pattern)) {
                earliestMs = Math.min(
                        earliestMs, sinceMsByName == null ? sinceMs : sinceMsByName.getOrDefault(pattern, sinceMs));
            }
        }
        return earliestMs;
    }

    /** Returns what retention must keep, by the state of the metadata shard. Thread-safe. */
    public static HeldTopics held(StateTable metadata) {
        QueuedTopics queued = HomeRows.queuedTopics(metadata);
        boolean hasSessions = !metadata.ids(StateKind.MQTT_SESSION).isEmpty()
                || !metadata.ids(StateKind.MQTT_PAGE).isEmpty();
        return new HeldTopics(queued.sinceMs, queued::heldSinceMs, hasSessions);
    }

    private long heldSinceMs(String topic) {
        if (topic.startsWith(REFERENCES_PREFIX) || topic.equals(Names.DEVICES_TOPIC)) {
            return sinceMs;
        }
        return MqttRecords.isForApplications(topic) || names.contains(topic) ? sinceMsOf(topic) : Long.MAX_VALUE;
    }
}

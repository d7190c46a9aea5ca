package io.ternmq.pubsub;

import io.ternmq.node.messaging.MqttRecords;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.shard.retention.HeldTopics;
import java.util.Collections;
import java.util.Comparator;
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
 * @param clientIdByName the session that has waited longest for each of the names; null in a row from before version 0.7
 */
public record QueuedTopics(
        long sinceMs,
        Set<String> names,
        @Nullable Map<String, Long> sinceMsByName,
        @Nullable Map<String, String> clientIdByName) {
    public static final String ALL = "*";
    public static final QueuedTopics NONE = new QueuedTopics(Long.MAX_VALUE, Set.of(), null, null);

    /** Beyond this many names, their common prefixes count as queued, or all topics before that feature. */
    public static final int NAMES_MAX = 256;

    /** The server's compacted topics. A row may give them a later time than its {@code sinceMs}. */
    public static final Set<String> REPLACED_TOPICS = Set.of(Names.MQTT_RETAINED_TOPIC, Names.MQTT_PAGES_TOPIC);

    /** The topics that hold the sessions' references to messages begin with this. */
    private static final String REFERENCES_PREFIX = "TERN_MQTT_";

    /**
     * A session with queued messages, none of which was stored before {@code sinceMs}.
     *
     * @param clientId cut if it is very long; empty if it is not known
     */
    public record Holder(String clientId, long sinceMs) {
        private static final int CODE_POINTS_MAX = 128;

        public Holder {
            if (clientId.codePointCount(0, clientId.length()) > CODE_POINTS_MAX) {
                clientId = clientId.substring(0, clientId.offsetByCodePoints(0, CODE_POINTS_MAX - 1)) + "…";
            }
        }

        public Holder older(Holder other) {
            return other.sinceMs < sinceMs ? other : this;
        }

        public Holder since(long otherMs) {
            return new Holder(clientId, otherMs);
        }
    }

    public QueuedTopics {
        clientIdByName = clientIdByName == null || clientIdByName.isEmpty() ? null : Map.copyOf(clientIdByName);
        sinceMsByName = sinceMsByName == null || sinceMsByName.isEmpty() ? null : Map.copyOf(sinceMsByName);
        boolean isAll = sinceMsByName == null && (names.size() > NAMES_MAX || names.contains(ALL));
        names = isAll ? Set.of(ALL) : Set.copyOf(names);
    }

    /** @param holders by a topic's name, or by a prefix with a wildcard */
    public static QueuedTopics of(Map<String, Holder> holders) {
        Map<String, Holder> shortened = holders;
        int length = holders.keySet().stream().mapToInt(String::length).max().orElse(0);
        while (shortened.size() > NAMES_MAX) {
            length--;
            Map<String, Holder> shorter = new HashMap<>();
            for (Map.Entry<String, Holder> each : shortened.entrySet()) {
                String name = each.getKey();
                shorter.merge(
                        name.length() > length ? name.substring(0, length) + ALL : name,
                        each.getValue(),
                        Holder::older);
            }
            shortened = shorter;
        }
        Map<String, Long> times = new HashMap<>();
        Map<String, String> clientIds = new HashMap<>();
        shortened.forEach((name, holder) -> {
            times.put(name, holder.sinceMs);
            clientIds.put(name, holder.clientId);
        });
        return times.isEmpty()
                ? NONE
                : new QueuedTopics(Collections.min(times.values()), times.keySet(), times, clientIds);
    }

    /** Returns the holder of one of the {@link #names}. */
    public Holder holder(String name) {
        return new Holder(clientIdByName == null ? "" : clientIdByName.getOrDefault(name, ""), sinceMsAt(name));
    }

    private long sinceMsAt(String name) {
        return sinceMsByName == null ? sinceMs : sinceMsByName.getOrDefault(name, sinceMs);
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
                earliestMs = Math.min(earliestMs, sinceMsAt(pattern));
            }
        }
        return earliestMs;
    }

    /** Returns what retention must keep, by the state of the metadata shard. Thread-safe. */
    public static HeldTopics held(StateTable metadata) {
        QueuedTopics queued = HomeRows.queuedTopics(metadata);
        boolean hasSessions = !metadata.ids(StateKind.MQTT_SESSION).isEmpty()
                || !metadata.ids(StateKind.MQTT_PAGE).isEmpty();
        return new HeldTopics(queued.sinceMs, queued::heldSinceMs, queued::clientIdOf, hasSessions);
    }

    private @Nullable String clientIdOf(String topic) {
        return names.stream()
                .filter(pattern -> isCommon(topic) || covers(pattern, topic))
                .map(this::holder)
                .min(Comparator.comparingLong(Holder::sinceMs).thenComparing(Holder::clientId))
                .map(Holder::clientId)
                .filter(clientId -> !clientId.isEmpty())
                .orElse(null);
    }

    /** Returns whether the topic may have something of any session. */
    private static boolean isCommon(String topic) {
        return topic.startsWith(REFERENCES_PREFIX) || topic.equals(Names.DEVICES_TOPIC);
    }

    private long heldSinceMs(String topic) {
        if (isCommon(topic)) {
            return REPLACED_TOPICS.contains(topic) ? sinceMsAt(topic) : sinceMs;
        }
        return MqttRecords.isForApplications(topic) || names.contains(topic) ? sinceMsOf(topic) : Long.MAX_VALUE;
    }
}

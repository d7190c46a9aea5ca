package io.ternmq.pubsub;

import io.ternmq.admin.NameEscaping;
import io.ternmq.node.messaging.MqttRecords;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.shard.tail.TopicSelection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Counts filters per broker topic. Modified on the MQTT event loop and readable from any thread. */
final class SubscriptionCounts implements TopicSelection {
    /**
     * The maximum number of topic names in a remote read request. With more topics, the request asks for all topics.
     */
    private static final int NAMES_MAX = 1_000;

    private final Map<String, Integer> topics = new ConcurrentHashMap<>();
    /** The number of filters that start with a wildcard. */
    private final AtomicInteger all = new AtomicInteger();

    private final AtomicLong version = new AtomicLong();

    private volatile @Nullable Predicate<String> inPeerShards;

    /** The broker topics that may hold messages of any first MQTT topic level. Every filter selects these topics. */
    private final Set<String> commonTopics;

    SubscriptionCounts(Set<String> commonTopics) {
        this.commonTopics = commonTopics;
    }

    void add(TopicFilter filter) {
        String topic = filter.brokerTopic();
        if (topic == null) {
            all.incrementAndGet();
        } else {
            topics.merge(shortened(topic), 1, Integer::sum);
        }
        version.incrementAndGet();
    }

    void remove(TopicFilter filter) {
        String topic = filter.brokerTopic();
        if (topic == null) {
            all.decrementAndGet();
        } else {
            topics.computeIfPresent(shortened(topic), (name, count) -> count == 1 ? null : count - 1);
        }
        version.incrementAndGet();
    }

    /**
     * Adds to the topics that are read from other shards. Extra topics are harmless, because those shards are read by
     * log position.
     */
    void alsoInPeerShards(Predicate<String> test) {
        inPeerShards = test;
        version.incrementAndGet();
    }

    @Override
    public boolean include(String topic) {
        Predicate<String> also = inPeerShards;
        return hasFilterOn(topic) || (also != null && MqttRecords.isForApplications(topic) && also.test(topic));
    }

    boolean hasFilterOn(String topic) {
        return commonTopics.contains(topic)
                ? !isEmpty()
                : MqttRecords.isForApplications(topic) && (all.get() > 0 || topics.containsKey(topic));
    }

    /** Truncates a name that is too long to match any topic, to save memory. */
    private static String shortened(String topic) {
        return topic.substring(0, Math.min(topic.length(), NameEscaping.STORED_CHARS_MAX + 1));
    }

    /** Returns whether any filter starts with a wildcard. */
    boolean includesAll() {
        return all.get() > 0;
    }

    boolean isEmpty() {
        return all.get() == 0 && topics.isEmpty();
    }

    @Override
    public Set<String> names() {
        return all.get() > 0 || inPeerShards != null || topics.size() > NAMES_MAX
                ? Set.of()
                : Stream.concat(topics.keySet().stream(), commonTopics.stream())
                        .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public long version() {
        return version.get();
    }
}

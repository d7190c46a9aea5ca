package io.ternmq.pubsub;

import io.ternmq.node.messaging.MqttRecords;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.pubsub.TopicRules.MappingRule;
import io.ternmq.pubsub.legacy.StoredRulesText;
import io.ternmq.shard.catalog.Catalog;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which broker topic stores an MQTT topic. By default, the first level of the MQTT topic name is the broker
 * topic. A mapping rule may select another topic. First levels that cannot get a topic of their own share
 * {@link Names#DEVICES_TOPIC}. A topic that stores messages of other first levels is called a common topic. Its records
 * carry their MQTT topic name in a property.
 *
 * <p>The mapping does not affect permissions, which always refer to the first level or the MQTT topic name.
 *
 * <p>The rules are stored in the row {@code topic-map}, one line {@code END_MS FILTER=TOPIC} each, so that messages keep
 * their names after their rule is removed from the configuration. Thread-safe.
 */
public final class TopicMapping {
    private static final Logger LOG = LoggerFactory.getLogger(TopicMapping.class);
    private static final StateKey<StoredRules> ROW = StateType.of(
                    StateKind.MQTT_TOPIC_MAP, StoredRules.class, new StoredRulesText())
            .key();
    private static final long IN_FORCE = Long.MAX_VALUE;

    /** The longest MQTT topic name that is also stored as the tag. The limit leaves room in the record's properties. */
    private static final int TAG_CHARS_MAX = 1_024;

    private final Catalog catalog;
    private final TopicRules config;
    private final boolean createsTopics;
    private volatile boolean hasWarned;

    /** For each current or former mapping rule, the time until which the rule applies. */
    private final Map<MappingRule, Long> endsMs = new LinkedHashMap<>();

    private final Set<String> commonTopics = new HashSet<>(Set.of(Names.DEVICES_TOPIC));
    private final Set<String> applicationTopics = ConcurrentHashMap.newKeySet();

    TopicMapping(PubSubContext context, StateStore store, TopicRules config) {
        this.catalog = context.catalog();
        this.config = config;
        this.createsTopics = context.shard().identity().creation().topics();

        StoredRules stored = store.table().getOrDefault(ROW, new StoredRules(Map.of()));
        stored.endsMs()
                .forEach((rule, endMs) -> endsMs.put(
                        Objects.requireNonNull(MappingRule.parse(rule), rule), Math.min(context.nowMs(), endMs)));
        config.rules().forEach(rule -> endsMs.put(rule, IN_FORCE));
        var current = new StoredRules(new LinkedHashMap<>());
        endsMs.forEach((rule, endMs) -> {
            commonTopics.add(rule.topic());
            current.endsMs().put(rule.toString(), endMs);
        });
        if (!stored.equals(current)) {
            AtomicBatch batch = store.newBatch();
            batch.put(ROW, current);
            store.store(batch, new LoggingCallback<>("the MQTT topic map"));
        }
        catalog.addTopicListener(this::count);
        catalog.topics().forEach(topic -> count(topic.name()));
    }

    private void count(String name) {
        if (catalog.topic(name) == null) {
            applicationTopics.remove(name);
        } else if (MqttRecords.isForApplications(name)) {
            applicationTopics.add(name);
        }
    }

    /** Returns the topics that may hold messages of any first MQTT topic level. Do not modify the set. */
    public Set<String> commonTopics() {
        return commonTopics;
    }

    /**
     * Returns whether any current or former mapping rule applies. If so, a message may be stored outside the topic
     * named by its first level.
     */
    public boolean hasRules() {
        return !endsMs.isEmpty();
    }

    /**
     * Returns the topic and tag with which to store a message.
     *
     * @param name a valid MQTT topic name
     * @param needsOwnTopic tests whether a first level gets its own topic even if {@code mqtt.topics-max} is reached
     */
    public TopicName place(String name, Predicate<String> needsOwnTopic) {
        TopicName own = TopicName.of(name);
        for (MappingRule rule : config.rules()) {
            if (rule.filter().matches(name)) {
                return rule.topic().equals(own.topic()) ? own : inCommon(rule.topic(), name);
            }
        }
        if (catalog.topic(own.topic()) != null) {
            return own;
        }
        if (own.topic().length() > TopicName.CREATED_CHARS_MAX) {
            return inCommon(Names.DEVICES_TOPIC, name);
        }
        if (!createsTopics || applicationTopics.size() < config.topicsMax() || needsOwnTopic.test(own.topic())) {
            return own;
        }
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "Topic '{}' was not created, so its MQTT messages are stored in {}: mqtt.topics-max ({}) is reached",
                    own.topic(),
                    Names.DEVICES_TOPIC,
                    config.topicsMax());
        }
        return inCommon(Names.DEVICES_TOPIC, name);
    }

    private static TopicName inCommon(String topic, String name) {
        return new TopicName(topic, name.length() > TAG_CHARS_MAX ? null : name);
    }

    /** Returns the one topic that stores all names that match the filter, or null if there are several. */
    public @Nullable String onlyTopic(TopicFilter filter) {
        String own = filter.brokerTopic();
        for (MappingRule rule : config.rules()) {
            // If the filter starts with a wildcard, ignore the rules that map a first level to its own topic. A shared
            // subscription with such a filter does not get the messages of those first levels.
            boolean isExempt = own == null && rule.topic().equals(rule.filter().brokerTopic());
            if (!isExempt && rule.filter().overlaps(filter)) {
                return rule.filter().covers(filter) ? rule.topic() : null;
            }
        }
        return own != null && own.length() > TopicName.CREATED_CHARS_MAX && catalog.topic(own) == null
                ? Names.DEVICES_TOPIC
                : own;
    }

    /**
     * Returns the topic that a shared subscription consumes. If a new mapping rule has spread the filter's messages
     * over several topics, returns the topic named by the filter's first level.
     */
    public String sharedTopic(TopicFilter filter) {
        String only = onlyTopic(filter);
        return only == null ? Objects.requireNonNullElse(filter.brokerTopic(), Names.DEVICES_TOPIC) : only;
    }

    /**
     * Returns a record's MQTT topic name. Any sender can set the name property, so it is trusted only if that name maps
     * to the record's topic.
     *
     * @param topic the record's {@link MqttRecords#originalTopic}
     * @param claimed the value of {@link MqttRecords#NAME_PROPERTY}
     */
    public String name(MessageRecord record, String topic, @Nullable String claimed, @Nullable String tag) {
        return claimed != null && commonTopics.contains(topic) && isCommonName(record, topic, claimed)
                ? claimed
                : MqttRecords.name(topic, claimed, tag);
    }

    private boolean isCommonName(MessageRecord record, String topic, String name) {
        if (TopicName.validate(name) != null || name.charAt(0) == TopicFilter.SYSTEM_PREFIX) {
            return false;
        }
        boolean isPlace = topic.equals(Names.DEVICES_TOPIC);
        for (Map.Entry<MappingRule, Long> rule : endsMs.entrySet()) {
            isPlace |= rule.getKey().topic().equals(topic)
                    && record.storeTimestamp() <= rule.getValue()
                    && rule.getKey().filter().matches(name);
        }
        return isPlace && MqttRecords.isForApplications(TopicName.of(name).topic());
    }
}

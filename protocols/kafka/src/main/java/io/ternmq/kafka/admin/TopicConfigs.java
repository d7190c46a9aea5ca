package io.ternmq.kafka.admin;

import io.ternmq.admin.Grant;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.metadata.KafkaTopics;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.protocol.attribute.CleanupPolicy;
import io.ternmq.protocol.attribute.CompactionSettings;
import io.ternmq.protocol.attribute.RetentionAliases;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.attribute.TopicSetting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Shows and changes a topic's attributes as Kafka's topic settings. */
final class TopicConfigs implements ConfigResource {
    static final String CLEANUP_POLICY = TopicSetting.CLEANUP_POLICY.key();
    static final String DELETE = "delete";

    private static final String COMPACT = "compact";
    private static final String RETENTION_MS = TopicSetting.RETENTION_MS.key();
    private static final String RETENTION_BYTES = TopicSetting.RETENTION_BYTES.key();
    private static final String MAX_MESSAGE_BYTES = TopicSetting.MAX_MESSAGE_BYTES.key();
    private static final byte TYPE = 2;

    private final BrokerConfigs broker;
    private final KafkaTopics topics;

    /**
     * All attributes of a topic after a request.
     *
     * @param ignored the settings that fall short of what they promise in Kafka, each with the reason
     */
    record Wanted(Map<String, String> attributes, List<String> ignored) {}

    TopicConfigs(BrokerConfigs broker, KafkaTopics topics) {
        this.broker = broker;
        this.topics = topics;
    }

    @Override
    public byte type() {
        return TYPE;
    }

    short replicationFactor() {
        return (short) broker.replicationFactor();
    }

    @Override
    public Stream<String> names(AdminCaller caller, KafkaConnection client) {
        return topics.directory().all().stream()
                .filter(topic -> caller.principal().mayDescribeConfigs(Grant.Kind.TOPIC, topic.name()))
                .map(KafkaTopics::kafkaName);
    }

    @Override
    public List<Entry> describe(ServerAdmin admin, AdminCaller caller, String name) {
        String stored = NameEscaping.escape(name);
        Map<String, String> attributes = admin.topics().settings(stored).attributes();
        if (!caller.principal().mayDescribeConfigs(Grant.Kind.TOPIC, stored)) {
            throw new AdminRejection(
                    KafkaError.TOPIC_AUTHORIZATION_FAILED,
                    "no ACL allows DESCRIBE_CONFIGS on the topic '" + name + "'");
        }
        return entries(attributes);
    }

    List<Entry> entries(Map<String, String> attributes) {
        Map<String, Entry> entries = new TreeMap<>();
        defaults().forEach((name, value) -> entries.put(name, new Entry(name, value, Source.DEFAULT, false)));
        Map<String, String> values = values(attributes);
        // Tools size their batches by this setting, so it shows what holds. The topic keeps the value that was set.
        values.computeIfPresent(
                MAX_MESSAGE_BYTES,
                (name, value) -> exceedsServerLimit(value) ? Long.toString(broker.messageBytesMax()) : value);
        values.forEach((name, value) -> entries.put(name, new Entry(name, value, Source.TOPIC, false)));
        return List.copyOf(entries.values());
    }

    private boolean exceedsServerLimit(String messageBytesMax) {
        return TopicSetting.MAX_MESSAGE_BYTES.number(Map.of(MAX_MESSAGE_BYTES, messageBytesMax))
                > broker.messageBytesMax();
    }

    /** Lists every setting of Kafka 4, because tools such as Spring's KafkaAdmin change only those that are listed. */
    private Map<String, String> defaults() {
        Map<String, String> defaults = new HashMap<>();
        TopicSetting.in(TopicSetting.Scope.KAFKA).stream()
                .filter(setting -> !setting.isObsolete())
                .forEach(setting -> defaults.put(setting.key(), setting.value(Map.of())));
        defaults.put(CLEANUP_POLICY, DELETE);
        defaults.computeIfPresent(MAX_MESSAGE_BYTES, (name, usual) -> Long.toString(broker.messageBytesMax()));
        defaults.put(RETENTION_MS, Long.toString(broker.retentionMs()));
        defaults.put(TopicSetting.MIN_INSYNC_REPLICAS.key(), Integer.toString(broker.quorum()));
        return defaults;
    }

    /** Returns the values that were set on the topic, through any protocol. */
    private static Map<String, String> values(Map<String, String> attributes) {
        Map<String, String> values = new TreeMap<>(attributes);
        values.keySet().removeIf(name -> !isSetting(name));
        values.computeIfPresent(CLEANUP_POLICY, (name, value) -> switch (CleanupPolicy.of(attributes)) {
            case DELETE -> DELETE;
            case COMPACTION -> COMPACT;
            case COMPACTION_AND_DELETE -> value.toLowerCase(Locale.ROOT).replace("compaction", COMPACT);
        });
        TopicRetention retention = TopicRetention.of(attributes);
        if (retention.timeMs() != TopicRetention.DEFAULT) {
            values.putIfAbsent(
                    RETENTION_MS,
                    retention.timeMs() == TopicRetention.UNLIMITED ? "-1" : Long.toString(retention.timeMs()));
        }
        if (retention.bytes() != TopicRetention.UNLIMITED) {
            values.putIfAbsent(RETENTION_BYTES, Long.toString(retention.bytes()));
        }
        return values;
    }

    private static boolean isSetting(String name) {
        return name.equals(CLEANUP_POLICY)
                || name.equals(TopicSetting.DEDUPLICATION_WINDOW.key())
                || name.equals(TopicSetting.ERASURE_REQUIRED.key())
                || TopicSetting.isKafkas(name);
    }

    /** Returns the attributes of a new topic. */
    Wanted attributes(Map<String, String> values) {
        return edited(Map.of(), none -> values);
    }

    private Wanted edited(Map<String, String> current, UnaryOperator<Map<String, String>> edit) {
        Map<String, String> before = values(current);
        if (TopicRetention.of(current).untilConsumed()) {
            before.put(RETENTION_MS, TopicRetention.CONSUMED); // shown as -1, but setting -1 is a change
        }
        Map<String, String> after = new TreeMap<>(edit.apply(before));
        after.replaceAll((name, value) -> value.strip());
        Predicate<String> isChanged = name -> !Objects.equals(before.get(name), after.get(name));
        Map<String, String> attributes = new TreeMap<>(current);
        RetentionAliases.clearChanged(attributes, isChanged);
        attributes.keySet().removeIf(isChanged);
        List<String> ignored = new ArrayList<>();
        after.keySet().stream()
                .filter(isChanged)
                .forEach(name -> put(attributes, name, after.getOrDefault(name, ""), ignored));
        if (!CleanupPolicy.of(attributes).deletes()) {
            // Only under Kafka's names do the limits outlast a policy that gives them no effect.
            values(attributes).forEach(attributes::putIfAbsent);
            attributes.keySet().removeIf(TopicRetention::isAttribute);
        }
        require(CompactionSettings.problem(attributes));
        return new Wanted(RetentionAliases.resolve(attributes, current), ignored);
    }

    private void put(Map<String, String> attributes, String name, String value, List<String> ignored) {
        TopicSetting setting = TopicSetting.find(name);
        if (name.equals(CLEANUP_POLICY)) {
            CleanupPolicy policy = value.isEmpty() ? null : CleanupPolicy.parse(value);
            if (policy == null) {
                throw AdminRejection.invalidConfig(name, value, "delete, compact or both");
            }
            attributes.put(name, policy == CleanupPolicy.COMPACTION_AND_DELETE ? value : policy.name());
        } else if (name.equals(RETENTION_MS) && value.equals(TopicRetention.CONSUMED)) {
            attributes.put(TopicSetting.RETENTION_TIME.key(), value);
        } else if (setting != null && isSetting(name)) {
            require(setting.problem(value));
            checkAgainstServer(setting, value, ignored);
            attributes.put(name, value);
        } else {
            throw AdminRejection.invalidConfig("setting", name, "one of Kafka's topic settings");
        }
    }

    /** A single server takes the declarations that were written for a cluster, so that it can stand in for one. */
    private void checkAgainstServer(TopicSetting setting, String value, List<String> ignored) {
        if (setting == TopicSetting.MIN_INSYNC_REPLICAS && Long.parseLong(value) > broker.quorum()) {
            String problem = TopicSetting.quorumProblem(value, broker.replicationFactor());
            if (problem != null) {
                throw new AdminRejection(KafkaError.INVALID_CONFIG, problem);
            }
            ignored.add(setting.key() + " (a partition has one replica)");
        } else if (setting == TopicSetting.MAX_MESSAGE_BYTES && exceedsServerLimit(value)) {
            ignored.add(
                    setting.key() + " above " + broker.messageBytesMax() + " (the server's kafka.message-size-max)");
        }
    }

    private static void require(@Nullable String problem) {
        if (problem != null) {
            throw new AdminRejection(KafkaError.INVALID_CONFIG, problem);
        }
    }

    /** Sends only the attributes that differ, so that a concurrent change of another one is kept. */
    @Override
    public List<String> alter(
            ServerAdmin admin,
            AdminCaller caller,
            String name,
            UnaryOperator<Map<String, String>> edit,
            boolean validateOnly) {
        String stored = NameEscaping.escape(name);
        Map<String, String> current = admin.topics().settings(stored).attributes();
        Wanted wanted = edited(current, edit);
        Map<String, String> changes = new TreeMap<>(wanted.attributes);
        current.keySet().forEach(key -> changes.putIfAbsent(key, ""));
        Map<String, String> unchanged = new TreeMap<>(current);
        RetentionAliases.clearChanged(unchanged, key -> !Objects.equals(current.get(key), wanted.attributes.get(key)));
        changes.entrySet().removeAll(unchanged.entrySet());
        if (validateOnly || changes.isEmpty()) {
            caller.principal().requireManageTopic(stored);
        } else {
            var _ = admin.topics().update(stored, new TopicAdmin.Change(null, null, null, null, null, changes));
        }
        return wanted.ignored;
    }
}

package io.ternmq.kafka.admin;

import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.text.DurationText;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaLimits;
import io.ternmq.kafka.metadata.KafkaBrokers;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.AdminEntry;
import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.protocol.message.MessageRecordLayout;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The server's settings that Kafka's tools look for, under Kafka's names. Every client may read them. */
final class BrokerConfigs implements ConfigResource {
    private static final byte TYPE = 4;

    /** Kafka's names for the defaults of topic settings, where the default does not depend on the server's settings. */
    private static final Map<String, TopicSetting> TOPIC_DEFAULTS = Map.of(
            "compression.type", TopicSetting.COMPRESSION_TYPE,
            "log.cleaner.delete.retention.ms", TopicSetting.DELETE_RETENTION_MS,
            "log.cleaner.max.compaction.lag.ms", TopicSetting.MAX_COMPACTION_LAG_MS,
            "log.cleaner.min.cleanable.ratio", TopicSetting.MIN_CLEANABLE_DIRTY_RATIO,
            "log.cleaner.min.compaction.lag.ms", TopicSetting.MIN_COMPACTION_LAG_MS,
            "log.message.timestamp.after.max.ms", TopicSetting.MESSAGE_TIMESTAMP_AFTER_MAX_MS,
            "log.message.timestamp.before.max.ms", TopicSetting.MESSAGE_TIMESTAMP_BEFORE_MAX_MS,
            "log.message.timestamp.type", TopicSetting.MESSAGE_TIMESTAMP_TYPE,
            "log.retention.bytes", TopicSetting.RETENTION_BYTES,
            "unclean.leader.election.enable", TopicSetting.UNCLEAN_LEADER_ELECTION_ENABLE);

    /** Kafka's settings in milliseconds, with the server's settings that have the same meaning. */
    private static final Map<String, String> DURATIONS = Map.of(
            "group.initial.rebalance.delay.ms", "kafka.initial-rebalance-delay",
            "log.retention.ms", "log.retention-time",
            "transaction.max.timeout.ms", "kafka.transaction-timeout-max",
            "transactional.id.expiration.ms", "kafka.transactional-id-retention");

    private final AdminEntry entry;
    private final KafkaBrokers brokers;
    private final int newTopicPartitions;
    private final int bodyBytesMax;

    BrokerConfigs(AdminEntry entry, KafkaBrokers brokers, int newTopicPartitions, int bodyBytesMax) {
        this.bodyBytesMax = bodyBytesMax;
        this.brokers = brokers;
        this.entry = entry;
        this.newTopicPartitions = newTopicPartitions;
    }

    @Override
    public byte type() {
        return TYPE;
    }

    @Override
    public Stream<String> names(AdminCaller caller, KafkaConnection client) {
        return brokers.all(client).stream().map(broker -> Integer.toString(broker.id()));
    }

    /** The empty name stands for the values that Kafka's tools have set for all brokers. */
    @Override
    public List<Entry> describe(ServerAdmin admin, AdminCaller caller, String name) {
        if (name.isEmpty()) {
            return List.of();
        }
        Map<String, String> settings = settings();
        Map<String, Object> values = new TreeMap<>();
        TOPIC_DEFAULTS.forEach((key, setting) -> values.put(key, setting.value(Map.of())));
        DURATIONS.forEach((key, setting) -> values.put(key, time(settings, setting, Duration::toMillis)));
        values.put("auto.create.topics.enable", value(settings, "topic.auto-create"));
        values.put("connections.max.idle.ms", KafkaLimits.IDLE_MS);
        values.put("default.replication.factor", replicationFactor());
        values.put("delete.topic.enable", true);
        // kafka-ui takes a broker without it for Kafka 1.0, and disables the editing of ACLs.
        values.put("inter.broker.protocol.version", "3.9");
        values.put("log.cleaner.enable", true);
        values.put("log.cleanup.policy", TopicConfigs.DELETE);
        values.put("log.retention.hours", time(settings, "log.retention-time", Duration::toHours));
        values.put("max.connections", value(settings, "connection.count-max"));
        values.put("message.max.bytes", messageBytesMax());
        values.put("min.insync.replicas", quorum());
        values.put("num.partitions", newTopicPartitions);
        values.put("offsets.retention.minutes", time(settings, "kafka.offsets-retention", Duration::toMinutes));
        values.put("socket.request.max.bytes", KafkaLimits.REQUEST_BYTES_MAX);
        return values.entrySet().stream()
                .map(value -> new Entry(value.getKey(), value.getValue().toString(), Source.STATIC_BROKER, true))
                .toList();
    }

    /** Returns -1 for an unlimited time. */
    private static long time(Map<String, String> settings, String key, Function<Duration, Long> unit) {
        return DurationText.parseStored(value(settings, key)).map(unit).orElse(-1L);
    }

    /** Returns the size of the largest record that the server accepts. */
    long messageBytesMax() {
        return Math.max(bodyBytesMax, MessageRecordLayout.BODY_BYTES_MAX);
    }

    int replicationFactor() {
        return brokers.replicationFactor();
    }

    /** Returns the number of replicas that a send waits for. */
    int quorum() {
        return replicationFactor() / 2 + 1;
    }

    /** Returns the retention time of topics that have none of their own; -1 if it is unlimited. */
    long retentionMs() {
        return time(settings(), "log.retention-time", Duration::toMillis);
    }

    private Map<String, String> settings() {
        Map<String, String> values = new HashMap<>();
        entry.as(AdminCaller.OWNER).settings().list().forEach(setting -> values.put(setting.key(), setting.value()));
        return values;
    }

    private static String value(Map<String, String> settings, String key) {
        return Objects.requireNonNull(settings.get(key), key);
    }

    @Override
    public List<String> alter(
            ServerAdmin admin,
            AdminCaller caller,
            String name,
            UnaryOperator<Map<String, String>> edit,
            boolean validateOnly) {
        throw new AdminRejection(
                KafkaError.INVALID_CONFIG,
                "the settings of a broker are read-only here; change the server's with 'tern settings'");
    }
}

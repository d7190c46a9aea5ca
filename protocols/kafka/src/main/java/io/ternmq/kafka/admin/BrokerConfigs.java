package io.ternmq.kafka.admin;

import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.text.DurationText;
import io.ternmq.admin.text.SizeText;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaLimits;
import io.ternmq.kafka.metadata.KafkaBrokers;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.AdminEntry;
import io.ternmq.protocol.attribute.TopicSetting;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** The server's settings that Kafka's tools look for, under Kafka's names. Every client may read them. */
final class BrokerConfigs implements ConfigResource {
    private static final byte TYPE = 4;

    private final AdminEntry entry;
    private final KafkaBrokers brokers;
    private final int newTopicPartitions;

    BrokerConfigs(AdminEntry entry, KafkaBrokers brokers, int newTopicPartitions) {
        this.brokers = brokers;
        this.entry = entry;
        this.newTopicPartitions = newTopicPartitions;
    }

    @Override
    public byte type() {
        return TYPE;
    }

    /** The empty name stands for the values that Kafka's tools have set for all brokers. */
    @Override
    public List<Entry> describe(ServerAdmin admin, AdminCaller caller, String name) {
        return name.isEmpty()
                ? List.of()
                : List.of(
                        fixed("auto.create.topics.enable", setting("topic.auto-create")),
                        fixed("default.replication.factor", replicationFactor()),
                        fixed("delete.topic.enable", true),
                        // kafka-ui takes a broker without it for Kafka 1.0, and disables the editing of ACLs.
                        fixed("inter.broker.protocol.version", "3.9"),
                        fixed("log.cleanup.policy", TopicConfigs.DELETE),
                        fixed("log.message.timestamp.type", TopicSetting.MESSAGE_TIMESTAMP_TYPE.value(Map.of())),
                        fixed("log.retention.ms", retentionMs()),
                        fixed("min.insync.replicas", quorum()),
                        fixed("num.partitions", newTopicPartitions),
                        fixed(
                                "offsets.retention.minutes",
                                DurationText.parseStored(setting("kafka.offsets-retention"))
                                        .map(Duration::toMinutes)
                                        .orElse(-1L)),
                        fixed("socket.request.max.bytes", KafkaLimits.REQUEST_BYTES_MAX));
    }

    private static Entry fixed(String name, Object value) {
        return new Entry(name, value.toString(), Source.STATIC_BROKER, true);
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
        return DurationText.parseStored(setting("log.retention-time"))
                .map(Duration::toMillis)
                .orElse(-1L);
    }

    /** Returns how long version 0.1 is certain to keep a compacted record. A size limit can remove it at any age. */
    long uncompactedMs() {
        if (SizeText.parse(setting("log.retention-size")).orElse(0L) > 0) {
            return 0;
        }
        long ms = retentionMs();
        return ms < 0 ? Long.MAX_VALUE : ms;
    }

    private String setting(String key) {
        return entry.as(AdminCaller.OWNER).settings().list().stream()
                .filter(setting -> setting.key().equals(key))
                .findAny()
                .orElseThrow()
                .value();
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

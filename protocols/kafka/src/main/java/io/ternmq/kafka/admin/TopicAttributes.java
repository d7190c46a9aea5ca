package io.ternmq.kafka.admin;

import static io.ternmq.kafka.admin.TopicConfigs.CLEANUP_POLICY;
import static io.ternmq.kafka.admin.TopicConfigs.COMPACT;
import static io.ternmq.kafka.admin.TopicConfigs.CREATE_TIME;
import static io.ternmq.kafka.admin.TopicConfigs.DELETE;
import static io.ternmq.kafka.admin.TopicConfigs.RETENTION_BYTES;
import static io.ternmq.kafka.admin.TopicConfigs.RETENTION_MS;
import static io.ternmq.kafka.admin.TopicConfigs.TIMESTAMP_TYPE;

import io.ternmq.admin.text.DurationText;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.protocol.attribute.Deduplication;
import io.ternmq.protocol.attribute.TopicRetention;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The attributes that stand for Kafka's topic settings. A setting is ignored only if no record is lost or changed
 * without it.
 *
 * @param ignored the settings that have no effect, each with the reason
 */
record TopicAttributes(Map<String, String> attributes, List<String> ignored) {

    /** Larger limits, such as the greatest long, mean none. */
    private static final long TIME_MS_MAX = Duration.ofDays(36_500).toMillis();

    private static final long BYTES_MAX = 1L << 50;

    /** Tuning of Kafka's log files, replicas and log cleaner, and checks that the server has its own rules for. */
    private static final Set<String> IGNORED = Set.of("""
        compression.gzip.level compression.lz4.level compression.type compression.zstd.level
        file.delete.delay.ms flush.messages flush.ms follower.replication.throttled.replicas index.interval.bytes
        leader.replication.throttled.replicas local.retention.bytes local.retention.ms max.compaction.lag.ms
        max.message.bytes message.downconversion.enable message.format.version message.timestamp.after.max.ms
        message.timestamp.before.max.ms message.timestamp.difference.max.ms min.cleanable.dirty.ratio
        min.insync.replicas preallocate remote.log.copy.disable remote.log.delete.on.disable
        remote.storage.enable segment.bytes segment.index.bytes segment.jitter.ms segment.ms
        unclean.leader.election.enable""".split("\\s+", -1));

    /**
     * @param uncompactedMs how long the server keeps a record before compaction may remove it
     * @throws AdminRejection if a setting is unknown, is invalid, or asks for behavior that TernMQ lacks
     */
    static TopicAttributes of(Map<String, String> configs, LongSupplier uncompactedMs) {
        var result = new TopicAttributes(new TreeMap<>(), new ArrayList<>());
        new TreeMap<>(configs).forEach((name, value) -> result.add(name, value.strip(), uncompactedMs));
        if (TopicConfigs.isCompacted(result.attributes)) {
            result.ignoreRetention(RETENTION_MS, TopicRetention.TIME);
            result.ignoreRetention(RETENTION_BYTES, TopicRetention.SIZE);
        }
        return result;
    }

    private void ignoreRetention(String name, String attribute) {
        if (attributes.remove(attribute) != null) {
            ignored.add(name + " (a compacted topic keeps the latest record of each key)");
        }
    }

    private void add(String name, String value, LongSupplier uncompactedMs) {
        switch (name) {
            case CLEANUP_POLICY -> addPolicy(value);
            case RETENTION_MS -> attributes.put(TopicRetention.TIME, retentionTime(value));
            case "delete.retention.ms", "min.compaction.lag.ms" -> {
                long keptMs = uncompactedMs.getAsLong();
                require(
                        limit(name, value, 0) <= keptMs,
                        name,
                        value,
                        "at most " + keptMs
                                + ", for which this server keeps every record of a compacted topic; see log.retention-time and log.retention-size");
                ignored.add(name + " (log.retention-time applies, which is at least as long)");
            }
            case RETENTION_BYTES -> {
                long bytes = limit(name, value, 1_024);
                if (bytes > 0 && bytes <= BYTES_MAX) {
                    attributes.put(TopicRetention.SIZE, Long.toString(bytes));
                }
            }
            case TIMESTAMP_TYPE -> require(value.equals(CREATE_TIME), name, value, CREATE_TIME);
            case Deduplication.WINDOW -> {
                String problem = Deduplication.problem(value);
                if (problem != null) {
                    throw new AdminRejection(KafkaError.INVALID_CONFIG, problem);
                }
                attributes.put(name, value);
            }
            default -> {
                require(IGNORED.contains(name), "setting", name, "one of Kafka's topic settings");
                ignored.add(name + " (TernMQ has no such topic setting)");
            }
        }
    }

    private static String retentionTime(String value) {
        if (value.equals(TopicRetention.CONSUMED)) {
            return value;
        }
        long ms = limit(RETENTION_MS, value, 1_000);
        return ms < 0 || ms > TIME_MS_MAX ? TopicRetention.FOREVER : DurationText.format(ms);
    }

    /** With both policies, Kafka too deletes what exceeds the retention, and does not promise when it compacts. */
    private void addPolicy(String value) {
        List<String> policies =
                Stream.of(value.split(",", -1)).map(String::strip).toList();
        require(List.of(COMPACT, DELETE).containsAll(policies), CLEANUP_POLICY, value, "delete, compact or both");
        attributes.put(CLEANUP_POLICY, policies.contains(DELETE) ? "DELETE" : "COMPACTION");
        if (policies.contains(DELETE) && policies.contains(COMPACT)) {
            ignored.add("compact in " + CLEANUP_POLICY + " (all records are kept until the retention deletes them)");
        }
    }

    private static long limit(String name, String value, long min) {
        String expected = "-1, or " + min + " or more";
        try {
            long number = Long.parseLong(value);
            require(number == -1 || number >= min, name, value, expected);
            return number;
        } catch (NumberFormatException notANumber) {
            throw invalid(name, value, expected);
        }
    }

    private static void require(boolean isValid, String name, String value, String expected) {
        if (!isValid) {
            throw invalid(name, value, expected);
        }
    }

    static AdminRejection invalid(String name, String value, String expected) {
        return new AdminRejection(KafkaError.INVALID_CONFIG, name + ": " + value + " (expected: " + expected + ")");
    }
}

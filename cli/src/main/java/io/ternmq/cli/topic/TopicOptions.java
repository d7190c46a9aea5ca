package io.ternmq.cli.topic;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.cli.command.Changes;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.protocol.attribute.CleanupPolicy;
import io.ternmq.protocol.attribute.RetentionPlan;
import io.ternmq.protocol.attribute.TopicSetting;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The command-line options for a topic's settings. A setting whose option is omitted keeps its value. A queue in a
 * database has neither write-only topics nor compaction.
 */
final class TopicOptions {

    private static final int QUEUES_MAX = 65_535;
    private static final int QUEUES = 4;
    private static final int DATABASE_QUEUES_MAX = 1_024;
    private static final int DATABASE_QUEUES = 8;
    private static final List<String> TYPES = List.of("normal", "fifo", "delay", "transaction", "priority", "any");
    private static final String READ_WRITE = "read-write";
    private static final String READ_ONLY = "read-only";
    private static final String WRITE_ONLY = "write-only";
    private static final String DEDUPLICATION = TopicSetting.DEDUPLICATION_WINDOW.key();
    private static final String OFF = "off";
    private static final String RETENTION_TIME = TopicSetting.RETENTION_TIME.key();
    private static final String RETENTION_SIZE = TopicSetting.RETENTION_SIZE.key();
    private static final String DEFAULT = "default";
    private static final String COMPACT_AND_DELETE = "compact,delete";

    @Option(names = "--partitions", paramLabel = "N", description = "number of partitions in all shards together")
    private @Nullable Integer total;

    @Option(
            names = "--queues",
            paramLabel = "N",
            description = "number of partitions in each shard (for a new topic 4, in a database 8)")
    private @Nullable Integer queueCount;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "normal, fifo, delay, transaction, priority or any. priority makes each partition one "
                    + "priority, for all clients. Only gRPC clients are limited to messages of the type")
    private @Nullable String type;

    @Option(names = "--permission", paramLabel = "P", description = "read-write, read-only or write-only")
    private @Nullable String permission;

    @Option(
            names = "--cleanup",
            paramLabel = "POLICY",
            description = "cleanup policy: delete; compaction, which keeps the newest message of each key; or "
                    + "compact,delete, which also applies the retention")
    private @Nullable String cleanup;

    @Option(
            names = "--deduplicate",
            paramLabel = "TIME",
            description = "deduplication window, such as 10m: a message id sent again within it is stored only "
                    + "once; off disables it")
    private @Nullable String deduplicate;

    @Option(
            names = "--retention",
            paramLabel = "TIME",
            description = "how long messages are kept: a time such as 12h, 90d or 6mo, forever, consumed (until every "
                    + "group has consumed them), or default. Older messages are deleted at once")
    private @Nullable String retention;

    @Option(
            names = "--retention-size",
            paramLabel = "SIZE",
            description = "size of each partition, such as 10g, beyond which its oldest messages are deleted; off "
                    + "removes the limit")
    private @Nullable String retentionSize;

    TopicAdmin.Change change(ServerOptions server) {
        if (total != null && queueCount != null) {
            throw new UsageException("--queues: " + queueCount + " (expected: none beside --partitions)");
        } else if (total != null) {
            Ranges.check("--partitions", total, 1, server.isDatabase() ? DATABASE_QUEUES_MAX : QUEUES_MAX);
        } else if (queueCount != null) {
            Ranges.check("--queues", queueCount, 1, server.isDatabase() ? DATABASE_QUEUES_MAX : QUEUES_MAX);
        }
        server.requireServerFor("--cleanup", cleanup);
        CleanupPolicy policy = cleanup == null ? null : checkedCleanup(cleanup);
        String access = permission == null ? null : checkedPermission(permission);
        return new TopicAdmin.Change(
                queueCount,
                type == null ? null : checkedType(type),
                policy == null ? null : policy.compacts(),
                access == null ? null : !access.equals(WRITE_ONLY),
                access == null ? null : !access.equals(READ_ONLY),
                attributes(policy));
    }

    private @Nullable Map<String, String> attributes(@Nullable CleanupPolicy policy) {
        Map<String, String> attributes = new LinkedHashMap<>();
        if (policy != null && policy.compacts()) {
            attributes.put(TopicSetting.CLEANUP_POLICY.key(), policy.deletes() ? COMPACT_AND_DELETE : policy.name());
        }
        put(attributes, DEDUPLICATION, deduplicate, OFF);
        put(attributes, RETENTION_TIME, retention, DEFAULT);
        put(attributes, RETENTION_SIZE, retentionSize, OFF);
        return attributes.isEmpty() ? null : attributes;
    }

    private static void put(Map<String, String> attributes, String name, @Nullable String value, String none) {
        if (value != null) {
            attributes.put(name, value.equalsIgnoreCase(none) ? "" : value);
        }
    }

    /** Formats the topic's own retention settings, each preceded by a comma; empty if it has none. */
    static String retentionText(TopicView topic) {
        String time = topic.attributes().get(RETENTION_TIME);
        String size = topic.attributes().get(RETENTION_SIZE);
        String kept = time == null
                ? ""
                : switch (time.toLowerCase(Locale.ROOT)) {
                    case "forever" -> ", keeps messages forever";
                    case "consumed" -> ", keeps messages until every group has consumed them";
                    default -> ", keeps messages for " + time;
                };
        return size == null ? kept : kept + ", keeps " + size + " in each partition";
    }

    /** Creates a topic, with the default number of queues unless an option gives a number. */
    TopicView create(AdminAreas admin, String name, TopicAdmin.Change change, ServerOptions server) {
        int queues = Objects.requireNonNullElse(change.partitions(), server.isDatabase() ? DATABASE_QUEUES : QUEUES);
        return total == null
                ? admin.topics().put(name, change.withPartitions(queues))
                : admin.topics().putWithTotal(name, total, change);
    }

    /** Applies a change to an existing topic, unless no option was given. */
    TopicView update(AdminAreas admin, TopicView before, TopicAdmin.Change change) {
        if (total != null) {
            return admin.topics().putWithTotal(before.name(), total, change);
        }
        return change.equals(TopicAdmin.Change.NONE) ? before : admin.topics().update(before.name(), change);
    }

    /** Returns a result of {@link #fields} as these options would change it. */
    Map<String, Object> planned(Map<String, Object> before, RetentionPlan retention) {
        Map<String, Object> after = new LinkedHashMap<>(before);
        BiConsumer<String, @Nullable Object> set =
                (name, value) -> after.compute(name, (same, old) -> value == null ? old : value);
        set.accept("queues", queueCount);
        set.accept(before.containsKey("partitions") ? "partitions" : "queues", total);
        set.accept("type", givenType().orElse(null));
        set.accept("permission", permission == null ? null : checkedPermission(permission));
        set.accept("cleanup", cleanup);
        set.accept("deduplicate", deduplicate);
        after.put("retention", retention.to().getOrDefault(RETENTION_TIME, DEFAULT));
        after.put("retentionSize", retention.to().getOrDefault(RETENTION_SIZE, OFF));
        return after;
    }

    private static String checkedType(String text) {
        if (!TYPES.contains(text.toLowerCase(Locale.ROOT))) {
            throw new UsageException(
                    "--type: '" + text + "' (expected: normal, fifo, delay, transaction, priority or any)");
        }
        return text;
    }

    private static String checkedPermission(String text) {
        String permission = text.toLowerCase(Locale.ROOT);
        if (!List.of(READ_WRITE, READ_ONLY, WRITE_ONLY).contains(permission)) {
            throw new UsageException("--permission: '" + text + "' (expected: " + READ_WRITE + ", " + READ_ONLY + " or "
                    + WRITE_ONLY + ")");
        }
        return permission;
    }

    private static CleanupPolicy checkedCleanup(String text) {
        CleanupPolicy policy = text.isEmpty() ? null : CleanupPolicy.parse(text);
        if (policy == null) {
            throw new UsageException("--cleanup: '" + text + "' (expected: delete, compaction or compact,delete)");
        }
        return policy;
    }

    private static String cleanup(TopicView topic) {
        if (!topic.compacted()) {
            return "delete";
        }
        return CleanupPolicy.of(topic.attributes()) == CleanupPolicy.COMPACTION_AND_DELETE
                ? COMPACT_AND_DELETE
                : "compaction";
    }

    Optional<String> givenType() {
        return Optional.ofNullable(type).map(text -> text.toLowerCase(Locale.ROOT));
    }

    static String permission(TopicView topic) {
        if (topic.readable()) {
            return topic.writable() ? READ_WRITE : READ_ONLY;
        }
        return topic.writable() ? WRITE_ONLY : "none";
    }

    static Optional<String> deduplication(TopicView topic) {
        return Optional.ofNullable(topic.attributes().get(DEDUPLICATION));
    }

    static String partitionsText(int count) {
        return count + (count == 1 ? " partition" : " partitions");
    }

    /** Describes the differences between two results of {@link #fields}. Only JSON and options say "queues". */
    static String changes(ServerAdmin admin, Map<String, Object> before, Map<String, Object> after) {
        String label = admin.shards().size() > 1 ? "partitions in each shard" : "partitions";
        return Changes.text(before, after).replaceFirst("^queues ", label + " ");
    }

    /** Returns the settings keyed by their JSON names, which are also the option names. */
    static Map<String, Object> fields(ServerAdmin admin, TopicView topic) {
        Map<String, Object> fields = Fields.of("queues", topic.partitions(), "type", topic.type());
        if (topic.totalPartitions() > 0 && admin.shards().size() > 1) {
            fields.put("partitions", topic.totalPartitions());
        }
        fields.put("permission", permission(topic));
        if (Lookups.hasSettings(admin)) {
            fields.put("cleanup", cleanup(topic));
        }
        fields.put("deduplicate", deduplication(topic).orElse(OFF));
        fields.put("retention", topic.attributes().getOrDefault(RETENTION_TIME, DEFAULT));
        fields.put("retentionSize", topic.attributes().getOrDefault(RETENTION_SIZE, OFF));
        return fields;
    }
}

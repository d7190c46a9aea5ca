package io.ternmq.node.admin.local;

import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.IndexPage;
import io.ternmq.admin.PartitionOffsets;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.broker.traffic.Meter;
import io.ternmq.broker.traffic.Traffic;
import io.ternmq.broker.traffic.Traffic.Direction;
import io.ternmq.node.LocalShard;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.receive.RetryPolicy;
import io.ternmq.shard.catalog.Topic;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Read operations on one broker that only RocketMQ's tools use: stored records, index entries, raw offsets and
 * counters. They need the reader role, and change nothing. Admin threads only.
 */
public final class ShardDiagnostics {
    private final LocalShard shard;
    private final AdminService service;

    public ShardDiagnostics(LocalShard shard, AdminService service) {
        service.principal().requireRead();
        this.shard = shard;
        this.service = service;
    }

    /** Throws {@link IllegalArgumentException} if a group cannot have this backoff. Callable from any thread. */
    public static void check(GroupAdmin.Backoff backoff) {
        var _ = RetryPolicy.of(backoff);
    }

    /** Returns the group's position in each readable partition of the topics. Unknown topics are skipped. */
    public List<PartitionOffsets> offsets(String group, Collection<String> topics) {
        return service.consumption().of(group, topics);
    }

    public Set<String> committedTopics(String group) {
        return service.consumption().topics(group);
    }

    /** Like {@link #committedTopics}, but omits the topics that the group's members no longer subscribe to. */
    public List<String> consumedTopics(String group) {
        return service.consumption().consumed(group);
    }

    /** Returns the groups that have committed offsets in the topic or subscribe to it, sorted by name. */
    public Set<String> groupsOf(String topic) {
        return service.consumption().groups(topic);
    }

    public List<GroupAdmin.Settings> groups() {
        return service.groups().allSettings();
    }

    /** Throws if the topic does not exist. */
    public TopicAdmin.Settings topic(String name) {
        return service.topics().settings(name);
    }

    /** Returns the store time of the message at the offset in epoch milliseconds; negative if there is none. */
    public long storedMs(PartitionOffsets offsets, long offset) {
        return service.consumption().storedMs(offsets, offset);
    }

    /** Returns the age of the group's next message; 0 if there is none. */
    public long waitingMs(PartitionOffsets offsets) {
        return service.consumption().owed("", offsets).ageMs();
    }

    public double deliveredPerSecond(String group, Collection<String> topics) {
        return service.groups().deliveredPerSecond(group, topics);
    }

    /**
     * Reads records, starting at the group's committed offsets. Returns the number of records that remain after those
     * read.
     *
     * @param queueId null for all
     */
    public long peek(
            String group, String topic, @Nullable Integer queueId, int countMax, int bytesMax, RecordSink sink) {
        return service.messages().peek(group, topic, queueId, countMax, bytesMax, sink);
    }

    /** Returns index entries from an offset on; null if there is no such partition. */
    public @Nullable IndexPage index(String topic, int queueId, long from, int countMax) {
        Topic existing = shard.broker().catalog().topic(topic);
        return existing == null || !existing.hasQueue(queueId)
                ? null
                : service.messages().index(topic, queueId, from, countMax);
    }

    /** Returns the runtime statistics that say whether the broker works. Needs no role, and does not block. */
    public static Map<String, String> status(LocalShard shard) {
        return BrokerRuntimeStats.status(shard.broker());
    }

    /**
     * Returns what tells an outbox whether two addresses and logins are the same destination. Only the first shard has the
     * cluster's id. Needs no role; callable from any thread.
     */
    public static Map<String, String> identity(LocalShard shard, Principal client) {
        return shard.number() == 0
                ? Map.of("clusterId", Long.toHexString(shard.broker().shard().logId()), "user", client.name())
                : Map.of();
    }

    /** Returns the broker's runtime statistics under RocketMQ's names. */
    public Map<String, String> runtimeStats(long startedMs) {
        return BrokerRuntimeStats.of(
                shard.broker(),
                startedMs,
                service.serverStats().oldestMs(),
                shard.adminExecutor().waitingCount());
    }

    /** The traffic of one period: the sum of messages or bytes, and the number of requests that carried them. */
    public record Period(long sum, long requests, double perSecond) {}

    /**
     * Returns the named RocketMQ statistic for the last day, hour and minute; empty if the name is unknown.
     *
     * @param key a topic, or topic@group
     */
    public List<Period> traffic(String name, String key) {
        Traffic traffic = shard.broker().traffic();
        Meter.Windows stats = switch (name) {
            case "TOPIC_PUT_NUMS", "TOPIC_PUT_SIZE" -> traffic.stats(Direction.SENT, key, "");
            case "GROUP_GET_NUMS", "GROUP_GET_SIZE" -> ofGroup(traffic, Direction.GIVEN, key);
            case "SNDBCK_PUT_NUMS" -> ofGroup(traffic, Direction.HANDED_BACK, key);
            case "BROKER_PUT_NUMS" -> traffic.allSent();
            case "BROKER_GET_NUMS" -> traffic.allDelivered();
            default -> null;
        };
        return stats == null
                ? List.of()
                : Stream.of(stats.day(), stats.hour(), stats.minute())
                        .map(period -> {
                            long sum = name.endsWith("_SIZE") ? period.bytes() : period.messages();
                            return new Period(
                                    sum,
                                    period.calls(),
                                    period.messages() == 0 ? 0 : period.messagesPerSecond() * sum / period.messages());
                        })
                        .toList();
    }

    private static Meter.Windows ofGroup(Traffic traffic, Direction direction, String key) {
        int end = key.indexOf('@');
        return end < 0 ? Meter.Windows.NONE : traffic.stats(direction, key.substring(0, end), key.substring(end + 1));
    }
}

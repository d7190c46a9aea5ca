package io.ternmq.remoting.admin;

import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.PartitionOffsets;
import io.ternmq.node.admin.local.ShardDiagnostics;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.body.QueueName;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.context.RemotingContext;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Handles admin requests that query or change the offsets of consumer groups. */
public final class GroupOffsetRequests {
    private static final long TO_THE_END = -1;

    private final RemotingContext context;
    private final AdminExchanges admin;

    public GroupOffsetRequests(RemotingContext context, AdminExchanges admin) {
        this.context = context;
        this.admin = admin;
    }

    /** Returns a group's offsets in the requested topics, or in all its topics if none is given. */
    public void ofGroup(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("consumerGroup");
        List<String> requested = requestedTopics(request.get("topic"), request.get("topicList"));
        admin.queryDiagnostics(
                exchange,
                shard -> stats(
                        shard,
                        group,
                        shard.offsets(group, requested.isEmpty() ? shard.consumedTopics(group) : requested)));
    }

    private static List<String> requestedTopics(@Nullable String topic, @Nullable String topicList) {
        if (topicList != null && !topicList.isBlank()) {
            return List.of(topicList.split(";"));
        }
        return topic == null || topic.isBlank() ? List.of() : List.of(topic);
    }

    /** Returns the offsets of all groups, per topic. */
    public void ofAllGroups(Exchange exchange, RemotingFrame request) {
        boolean orderedOnly = request.getBoolean("isOrder", false);
        admin.queryDiagnostics(exchange, shard -> {
            List<JsonBody> rows = new ArrayList<>();
            long lag = 0;
            for (GroupAdmin.Settings group : shard.groups()) {
                List<JsonBody> topics = new ArrayList<>();
                for (String topic : shard.consumedTopics(group.name())) {
                    List<PartitionOffsets> queues = shard.offsets(group.name(), List.of(topic));
                    if (!queues.isEmpty() && (!orderedOnly || shard.topic(topic).ordered())) {
                        topics.add(stats(shard, group.name(), queues));
                        lag += queues.stream().mapToLong(PartitionOffsets::lag).sum();
                    }
                }
                rows.add(JsonObjectBody.of(group.name(), topics));
            }
            return JsonObjectBody.of("brokerAddr", context.address())
                    .with("consumeStatsList", rows)
                    .with("totalDiff", lag)
                    .with("totalInflightDiff", 0);
        });
    }

    private JsonBody stats(ShardDiagnostics shard, String group, List<PartitionOffsets> queues) {
        Map<QueueName, JsonBody> rows = new LinkedHashMap<>();
        for (PartitionOffsets queue : queues) {
            rows.put(
                    context.queue(queue.topic(), queue.partition()),
                    JsonObjectBody.of("brokerOffset", queue.end())
                            .with("consumerOffset", queue.next())
                            .with("lastTimestamp", Math.max(0, shard.storedMs(queue, queue.next() - 1)))
                            .with("pullOffset", queue.next() + queue.inFlight()));
        }
        Set<String> topics = queues.stream().map(PartitionOffsets::topic).collect(Collectors.toSet());
        return JsonObjectBody.of("consumeTps", shard.deliveredPerSecond(group, topics))
                .with("offsetTable", rows);
    }

    /**
     * Returns, for each queue of a topic, the time range of its messages and how long the group's oldest unconsumed
     * message has waited.
     */
    public void timeSpans(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        String group = request.getRequired("group");
        admin.queryDiagnostics(exchange, shard -> {
            List<JsonBody> spans = new ArrayList<>();
            var _ = shard.topic(topic);
            for (PartitionOffsets queue : shard.offsets(group, List.of(topic))) {
                long oldestMs = shard.storedMs(queue, queue.begin());
                spans.add(JsonObjectBody.of(
                                "consumeTimeStamp",
                                queue.committed() > 0 ? shard.storedMs(queue, queue.committed() - 1) : oldestMs)
                        .with("delayTime", shard.waitingMs(queue))
                        .with("maxTimeStamp", shard.storedMs(queue, queue.end() - 1))
                        .with("messageQueue", context.queue(topic, queue.partition()))
                        .with("minTimeStamp", oldestMs));
            }
            return JsonObjectBody.of("consumeTimeSpanSet", spans);
        });
    }

    /** Returns the committed offsets of all groups, keyed by topic@group and then by queue. */
    public void allOffsets(Exchange exchange, RemotingFrame request) {
        admin.queryDiagnostics(exchange, shard -> {
            Map<String, Map<Integer, Long>> offsets = new TreeMap<>();
            for (GroupAdmin.Settings group : shard.groups()) {
                Set<String> topics = shard.committedTopics(group.name());
                for (PartitionOffsets queue : shard.offsets(group.name(), topics)) {
                    if (queue.hasCommitted()) {
                        offsets.computeIfAbsent(queue.topic() + "@" + group.name(), key -> new TreeMap<>())
                                .put(queue.partition(), queue.committed());
                    }
                }
            }
            return JsonObjectBody.of("dataVersion", GroupRequests.NO_VERSION).with("offsetTable", offsets);
        });
    }

    /**
     * Returns, for each queue of a topic, the smallest committed offset among all groups. The request may name a group
     * to compare with. Returns Long.MAX_VALUE for a queue in which that group is behind the smallest offset.
     */
    public void smallestOffsets(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        String compareGroup = request.get("compareGroup");
        String filterGroups = request.get("filterGroups");
        Set<String> excluded = filterGroups == null ? Set.of() : Set.copyOf(List.of(filterGroups.split(",")));
        admin.queryDiagnostics(exchange, shard -> {
            Map<Integer, Long> offsets = new TreeMap<>();
            for (String group : shard.groupsOf(topic)) {
                for (PartitionOffsets queue : shard.offsets(group, List.of(topic))) {
                    if (queue.hasCommitted() && !excluded.contains(group)) {
                        offsets.merge(queue.partition(), queue.committed(), Math::min);
                    }
                }
            }
            if (compareGroup != null) {
                for (PartitionOffsets queue : shard.offsets(compareGroup, List.of(topic))) {
                    offsets.computeIfPresent(
                            queue.partition(),
                            (queueId, offset) -> offset > queue.committed() ? Long.MAX_VALUE : offset);
                }
            }
            return JsonObjectBody.of("correctionOffsets", offsets);
        });
    }

    public void copy(Exchange exchange, RemotingFrame request) {
        String from = request.getRequired("srcGroup");
        String to = request.getRequired("destGroup");
        String topic = request.get("topic");
        admin.update(
                exchange, shard -> shard.offsets().copy(to, from, topic == null || topic.isBlank() ? null : topic));
    }

    /**
     * Resets a group's offsets to a timestamp, or one queue to an exact offset. The offsets are persisted first. The
     * online members are then notified, because they would otherwise keep consuming from their current positions.
     */
    public void reset(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        String group = request.getRequired("group");
        int queueId = request.getInt("queueId", -1);
        long offset = request.getLong("offset", -1);
        long timeMs = request.getLong("timestamp");
        boolean isForced = request.getBoolean("isForce", false);
        boolean isExact = queueId >= 0 && offset >= 0;
        OffsetAdmin.Target target = new OffsetAdmin.Target(
                topic,
                queueId < 0 ? null : queueId,
                !isExact && timeMs == TO_THE_END ? OffsetAdmin.Edge.LATEST : null,
                isExact || timeMs == TO_THE_END ? null : Instant.ofEpochMilli(timeMs),
                isExact ? offset : null);
        admin.onShard(exchange, shard -> shard.offsets().forceReset(group, target, isForced || isExact), result -> {
            Map<QueueName, Long> offsets = new LinkedHashMap<>();
            result.partitions().forEach(queue -> offsets.put(context.queue(topic, queue.partition()), queue.to()));
            exchange.succeed(JsonObjectBody.of("offsetTable", offsets));
        });
    }
}

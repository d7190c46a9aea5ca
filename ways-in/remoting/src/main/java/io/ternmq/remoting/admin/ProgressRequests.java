package io.ternmq.remoting.admin;

import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.catalog.TopicConfig;
import io.ternmq.broker.manage.Consumption;
import io.ternmq.broker.manage.Consumption.Standing;
import io.ternmq.broker.manage.Desk;
import io.ternmq.broker.manage.Resets;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObject;
import io.ternmq.remoting.body.QueueName;
import io.ternmq.remoting.connection.Exchange;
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
public final class ProgressRequests {
    private static final long TO_THE_END = -1;

    private final BrokerAccess access;

    public ProgressRequests(BrokerAccess access) {
        this.access = access;
    }

    /** Returns a group's offsets in the requested topics, or in all its topics if none is given. */
    public void ofGroup(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("consumerGroup");
        List<String> asked = topicsAsked(request.get("topic"), request.get("topicList"));
        access.show(
                exchange,
                desk -> stats(
                        desk,
                        group,
                        desk.consumption()
                                .of(group, asked.isEmpty() ? desk.consumption().consumed(group) : asked)));
    }

    private static List<String> topicsAsked(@Nullable String topic, @Nullable String topicList) {
        if (topicList != null && !topicList.isBlank()) {
            return List.of(topicList.split(";"));
        }
        return topic == null || topic.isBlank() ? List.of() : List.of(topic);
    }

    /** Returns the offsets of all groups, per topic. */
    public void ofAllGroups(Exchange exchange, RemotingFrame request) {
        boolean orderedOnly = request.getBoolean("isOrder", false);
        access.show(exchange, desk -> {
            List<JsonBody> rows = new ArrayList<>();
            long lag = 0;
            for (GroupConfig group : desk.groups().configs()) {
                List<JsonBody> topics = new ArrayList<>();
                for (String topic : desk.consumption().consumed(group.name())) {
                    List<Standing> queues = desk.consumption().of(group.name(), List.of(topic));
                    if (!queues.isEmpty()
                            && (!orderedOnly || desk.topics().config(topic).ordered())) {
                        topics.add(stats(desk, group.name(), queues));
                        lag += queues.stream().mapToLong(Standing::lag).sum();
                    }
                }
                rows.add(JsonObject.of(group.name(), topics));
            }
            return JsonObject.of("brokerAddr", access.identity().address())
                    .with("consumeStatsList", rows)
                    .with("totalDiff", lag)
                    .with("totalInflightDiff", 0);
        });
    }

    private JsonBody stats(Desk desk, String group, List<Standing> queues) {
        Map<QueueName, JsonBody> rows = new LinkedHashMap<>();
        for (Standing queue : queues) {
            rows.put(
                    access.queue(queue.topic(), queue.partition()),
                    JsonObject.of("brokerOffset", queue.end())
                            .with("consumerOffset", queue.next())
                            .with(
                                    "lastTimestamp",
                                    Math.max(0, desk.consumption().storedMs(queue, queue.next() - 1)))
                            .with("pullOffset", queue.next() + queue.inFlight()));
        }
        Set<String> topics = queues.stream().map(Standing::topic).collect(Collectors.toSet());
        return JsonObject.of("consumeTps", desk.groups().givenPerSecond(group, topics))
                .with("offsetTable", rows);
    }

    /** Returns the time range of each queue of a topic and the group's lag in time. */
    public void timeSpans(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        String group = request.getRequired("group");
        access.show(exchange, desk -> {
            List<JsonBody> spans = new ArrayList<>();
            Consumption consumption = desk.consumption();
            TopicConfig unused = desk.topics().config(topic);
            for (Standing queue : consumption.of(group, List.of(topic))) {
                long oldestMs = consumption.storedMs(queue, queue.begin());
                spans.add(JsonObject.of(
                                "consumeTimeStamp",
                                queue.committed() > 0 ? consumption.storedMs(queue, queue.committed() - 1) : oldestMs)
                        .with("delayTime", consumption.waitingMs(queue))
                        .with("maxTimeStamp", consumption.storedMs(queue, queue.end() - 1))
                        .with("messageQueue", access.queue(topic, queue.partition()))
                        .with("minTimeStamp", oldestMs));
            }
            return JsonObject.of("consumeTimeSpanSet", spans);
        });
    }

    /** Returns the committed offsets of all groups, keyed by topic@group and then by queue. */
    public void allOffsets(Exchange exchange, RemotingFrame request) {
        access.show(exchange, desk -> {
            Map<String, Map<Integer, Long>> offsets = new TreeMap<>();
            for (GroupConfig group : desk.groups().configs()) {
                Set<String> topics = desk.consumption().topics(group.name());
                for (Standing queue : desk.consumption().of(group.name(), topics)) {
                    if (queue.hasBegun()) {
                        offsets.computeIfAbsent(queue.topic() + "@" + group.name(), key -> new TreeMap<>())
                                .put(queue.partition(), queue.committed());
                    }
                }
            }
            return JsonObject.of("dataVersion", GroupRequests.NO_VERSION).with("offsetTable", offsets);
        });
    }

    /**
     * Returns the minimum committed offset of all groups for each queue of a topic, or Long.MAX_VALUE where that is
     * ahead of the comparison group.
     */
    public void smallestOffsets(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        String compareGroup = request.get("compareGroup");
        String filterGroups = request.get("filterGroups");
        Set<String> passedOver = filterGroups == null ? Set.of() : Set.of(filterGroups.split(","));
        access.show(exchange, desk -> {
            Map<Integer, Long> offsets = new TreeMap<>();
            for (String group : desk.consumption().groups(topic)) {
                for (Standing queue : desk.consumption().of(group, List.of(topic))) {
                    if (queue.hasBegun() && !passedOver.contains(group)) {
                        offsets.merge(queue.partition(), queue.committed(), Math::min);
                    }
                }
            }
            if (compareGroup != null) {
                for (Standing queue : desk.consumption().of(compareGroup, List.of(topic))) {
                    offsets.computeIfPresent(
                            queue.partition(),
                            (queueId, offset) -> offset > queue.committed() ? Long.MAX_VALUE : offset);
                }
            }
            return JsonObject.of("correctionOffsets", offsets);
        });
    }

    /** Copies one group's offsets to another group. */
    public void copy(Exchange exchange, RemotingFrame request) {
        String from = request.getRequired("srcGroup");
        String to = request.getRequired("destGroup");
        String topic = request.get("topic");
        access.change(exchange, desk -> desk.resets().copy(from, to, topic == null || topic.isBlank() ? null : topic));
    }

    /**
     * Resets a group's offsets to a timestamp, or one queue to an exact offset. Persists the offsets first, then
     * notifies online members, which would otherwise keep their current positions.
     */
    public void reset(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        String group = request.getRequired("group");
        int queueId = request.getInt("queueId", -1);
        long offset = request.getLong("offset", -1);
        long timeMs = request.getLong("timestamp");
        boolean isForced = request.getBoolean("isForce", false);
        boolean isExact = queueId >= 0 && offset >= 0;
        Resets.Target target = new Resets.Target(
                topic,
                queueId < 0 ? null : queueId,
                !isExact && timeMs == TO_THE_END ? Resets.Edge.LATEST : null,
                isExact || timeMs == TO_THE_END ? null : Instant.ofEpochMilli(timeMs),
                isExact ? offset : null);
        access.manage(exchange, desk -> desk.resets().resetReaders(group, target, isForced || isExact), done -> {
            Map<QueueName, Long> offsets = new LinkedHashMap<>();
            Map<Integer, Long> told = new LinkedHashMap<>();
            done.partitions().forEach(queue -> {
                offsets.put(access.queue(topic, queue.partition()), queue.to());
                told.put(queue.partition(), queue.to());
            });
            access.broker().consumerQuestions().goOnAt(group, topic, told);
            exchange.succeed(JsonObject.of("offsetTable", offsets));
        });
    }
}

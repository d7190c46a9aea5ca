package io.ternmq.remoting.admin;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.IndexPage;
import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.body.QueueName;
import io.ternmq.remoting.body.SubscriptionJson;
import io.ternmq.remoting.body.TopicJson;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.context.RemotingContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Handles admin requests for topics. */
public final class TopicRequests {
    private static final int INDEX_ROWS_MAX = 1_024;

    private final RemotingContext context;
    private final AdminExchanges admin;

    public TopicRequests(RemotingContext context, AdminExchanges admin) {
        this.context = context;
        this.admin = admin;
    }

    public void put(Exchange exchange, RemotingFrame request) {
        put(
                exchange,
                List.of(new TopicAdmin.Settings(
                        request.getRequired("topic"),
                        request.getInt("readQueueNums"),
                        request.getInt("writeQueueNums"),
                        request.getInt("perm"),
                        request.getBoolean("order", false),
                        AttributeChanges.parse(request.get("attributes")))),
                request.getBoolean("keepPerm", false));
    }

    public void putAll(Exchange exchange, RemotingFrame request) {
        put(exchange, TopicJson.parseList(request.body()), false);
    }

    /** Applies the settings of each topic in order. The first rejection becomes the response. */
    private void put(Exchange exchange, List<TopicAdmin.Settings> rows, boolean keepsPermission) {
        admin.updateServer(
                exchange,
                server -> rows.forEach(row -> {
                    AdminAreas owner = admin.ownerOfTopic(server, row.name());
                    TopicAdmin.Settings existing =
                            AdminExchanges.find(() -> owner.topics().settings(row.name()));
                    Map<String, String> attributes = AttributeChanges.apply(
                            existing == null ? Map.of() : existing.attributes(), row.attributes());
                    owner.topics()
                            .replace(new TopicAdmin.Settings(
                                    row.name(),
                                    row.readQueues(),
                                    row.writeQueues(),
                                    keepsPermission && existing != null ? existing.permission() : row.permission(),
                                    row.ordered(),
                                    attributes));
                }));
    }

    /** Deletes a topic if it exists. */
    public void delete(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        admin.updateServer(
                exchange, server -> admin.ownerOfTopic(server, topic).topics().remove(topic));
    }

    public void get(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        admin.query(exchange, shard -> TopicJson.of(shard.topics().settings(topic)));
    }

    public void list(Exchange exchange, RemotingFrame request) {
        admin.query(exchange, shard -> {
            Map<String, JsonBody> topics = new LinkedHashMap<>();
            shard.topics().allSettings().forEach(topic -> topics.put(topic.name(), TopicJson.of(topic)));
            return JsonObjectBody.of("dataVersion", GroupRequests.NO_VERSION)
                    .with("mappingDataVersion", GroupRequests.NO_VERSION)
                    .with("topicConfigTable", topics)
                    .with("topicQueueMappingDetailMap", Map.of())
                    .with("topicQueueMappingInfoMap", Map.of());
        });
    }

    /** Returns the offset range of each queue of a topic. */
    public void stats(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        admin.query(exchange, shard -> {
            Map<QueueName, JsonBody> queues = new LinkedHashMap<>();
            for (PartitionView queue : partitions(shard, topic)) {
                queues.put(
                        context.queue(topic, queue.partition()),
                        JsonObjectBody.of(
                                        "lastUpdateTimestamp",
                                        queue.newest() == null
                                                ? 0
                                                : queue.newest().toEpochMilli())
                                .with("maxOffset", queue.endOffset())
                                .with("minOffset", queue.firstOffset()));
            }
            double sentPerSecond = shard.topics().get(topic).sentPerSecond();
            return JsonObjectBody.of("offsetTable", queues).with("topicPutTps", sentPerSecond);
        });
    }

    /** Returns the partitions that are readable, writable or still hold messages. */
    private static List<PartitionView> partitions(AdminAreas shard, String topic) {
        return Page.all(page -> shard.topics().partitions(topic, page)).stream()
                .filter(queue -> queue.readable() || queue.writable() || queue.messages() > 0)
                .toList();
    }

    /**
     * Returns a queue's index entries without reading the messages. For each entry, also reports whether its message
     * may match the given group's subscription.
     */
    public void index(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        int queueId = request.getInt("queueId");
        long from = request.getLong("index");
        int count = Math.max(1, Math.min(request.getInt("count"), INDEX_ROWS_MAX));
        String group =
                Objects.requireNonNullElse(request.get("consumerGroup"), "").trim();
        TopicSubscription topicSubscription =
                group.isEmpty() ? null : context.members().subscription(group, topic);
        String remark = !group.isEmpty() && topicSubscription == null
                ? "no consumer of the group '" + group + "' is online"
                : null;
        admin.diagnose(exchange, shard -> Optional.ofNullable(shard.index(topic, queueId, from, count)), page -> {
            if (page.isEmpty()) {
                exchange.respond(
                        ResponseCode.SYSTEM_ERROR, "there is no queue " + queueId + " of the topic '" + topic + "'");
                return;
            }
            IndexPage found = page.get();
            exchange.succeed(JsonObjectBody.of("filterData", remark)
                    .with("maxQueueIndex", found.end())
                    .with("minQueueIndex", found.begin())
                    .with(
                            "queueData",
                            found.messages().stream()
                                    .map(message -> row(message, topicSubscription))
                                    .toList())
                    .with(
                            "subscriptionData",
                            topicSubscription == null ? null : SubscriptionJson.of(topicSubscription)));
        });
    }

    private static JsonBody row(IndexPage.Entry message, @Nullable TopicSubscription topicSubscription) {
        boolean exists = message.sizeBytes() > 0;
        return JsonObjectBody.of(
                        "eval", exists && topicSubscription != null && topicSubscription.mayMatch(message.tagHash()))
                .with("msg", exists ? null : "the message at this offset no longer exists")
                .with("physicOffset", message.position())
                .with("physicSize", message.sizeBytes())
                .with("tagsCode", message.tagHash());
    }
}

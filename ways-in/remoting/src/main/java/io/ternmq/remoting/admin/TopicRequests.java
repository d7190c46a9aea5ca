package io.ternmq.remoting.admin;

import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.catalog.TopicConfig;
import io.ternmq.broker.manage.Messages;
import io.ternmq.broker.manage.PartitionView;
import io.ternmq.broker.member.Subscription;
import io.ternmq.broker.traffic.Traffic;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObject;
import io.ternmq.remoting.body.QueueName;
import io.ternmq.remoting.body.SubscriptionJson;
import io.ternmq.remoting.body.TopicRow;
import io.ternmq.remoting.connection.Exchange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Handles admin requests for topics. */
public final class TopicRequests {
    /** Maximum number of index entries per response. */
    private static final int INDEX_ROWS_MAX = 1_024;

    private final BrokerAccess access;

    public TopicRequests(BrokerAccess access) {
        this.access = access;
    }

    /** Creates or updates a topic. */
    public void put(Exchange exchange, RemotingFrame request) {
        put(
                exchange,
                List.of(new TopicRow(
                        request.getRequired("topic"),
                        request.getInt("readQueueNums"),
                        request.getInt("writeQueueNums"),
                        request.getInt("perm"),
                        request.getBoolean("order", false),
                        Attributes.parse(request.get("attributes")))));
    }

    public void putAll(Exchange exchange, RemotingFrame request) {
        put(exchange, TopicRow.parseList(request.body()));
    }

    /** Applies the rows in order; the first rejection becomes the response. */
    private void put(Exchange exchange, List<TopicRow> rows) {
        access.change(
                exchange,
                desk -> rows.forEach(row -> {
                    Topic known = access.catalog().topic(row.name());
                    Map<String, String> attributes =
                            known == null ? Map.of() : known.config().attributes();
                    TopicConfig unused = desk.topics()
                            .put(new TopicConfig(
                                    row.name(),
                                    row.readQueues(),
                                    row.writeQueues(),
                                    row.permission(),
                                    row.ordered(),
                                    Attributes.change(attributes, row.attributes())));
                }));
    }

    /** Deletes a topic if it exists. */
    public void delete(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        access.change(exchange, desk -> {
            boolean unused = desk.topics().remove(topic);
        });
    }

    public void show(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        access.show(exchange, desk -> TopicRow.of(desk.topics().config(topic)));
    }

    public void showAll(Exchange exchange, RemotingFrame request) {
        access.show(exchange, desk -> {
            Map<String, JsonBody> topics = new LinkedHashMap<>();
            desk.topics().configs().forEach(topic -> topics.put(topic.name(), TopicRow.of(topic)));
            return JsonObject.of("dataVersion", GroupRequests.NO_VERSION)
                    .with("mappingDataVersion", GroupRequests.NO_VERSION)
                    .with("topicConfigTable", topics)
                    .with("topicQueueMappingDetailMap", Map.of())
                    .with("topicQueueMappingInfoMap", Map.of());
        });
    }

    /** Returns the offset range of each queue of a topic. */
    public void stats(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        access.show(exchange, desk -> {
            Map<QueueName, JsonBody> queues = new LinkedHashMap<>();
            for (PartitionView queue : desk.topics().partitions(topic)) {
                queues.put(
                        access.queue(topic, queue.partition()),
                        JsonObject.of(
                                        "lastUpdateTimestamp",
                                        queue.newest() == null
                                                ? 0
                                                : queue.newest().toEpochMilli())
                                .with("maxOffset", queue.endOffset())
                                .with("minOffset", queue.firstOffset()));
            }
            double sentPerSecond = access.traffic()
                    .figures(Traffic.Direction.SENT, topic, "")
                    .minute()
                    .messagesPerSecond();
            return JsonObject.of("offsetTable", queues).with("topicPutTps", sentPerSecond);
        });
    }

    /**
     * Returns a queue's index entries without reading the messages, and whether each may match a group's subscription.
     */
    public void index(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        int queueId = request.getInt("queueId");
        Topic known = access.catalog().topic(topic);
        if (known == null || !known.hasQueue(queueId)) {
            exchange.answer(
                    ResponseCode.SYSTEM_ERROR, "there is no queue " + queueId + " of the topic '" + topic + "'");
            return;
        }
        long from = request.getLong("index");
        int count = Math.max(1, Math.min(request.getInt("count"), INDEX_ROWS_MAX));
        String group =
                Objects.requireNonNullElse(request.get("consumerGroup"), "").trim();
        Subscription subscription = group.isEmpty() ? null : access.membership().subscription(group, topic);
        String note =
                !group.isEmpty() && subscription == null ? "no consumer of the group '" + group + "' is online" : null;
        access.show(exchange, desk -> {
            Messages.Indexed found = desk.messages().index(topic, queueId, from, count);
            return JsonObject.of("filterData", note)
                    .with("maxQueueIndex", found.end())
                    .with("minQueueIndex", found.begin())
                    .with(
                            "queueData",
                            found.messages().stream()
                                    .map(message -> row(message, subscription))
                                    .toList())
                    .with("subscriptionData", subscription == null ? null : SubscriptionJson.of(subscription));
        });
    }

    private static JsonBody row(Messages.IndexedMessage message, @Nullable Subscription subscription) {
        boolean isThere = message.sizeBytes() > 0;
        return JsonObject.of("eval", isThere && subscription != null && subscription.mayWant(message.tagHash()))
                .with("msg", isThere ? null : "the message at this offset no longer exists")
                .with("physicOffset", message.position())
                .with("physicSize", message.sizeBytes())
                .with("tagsCode", message.tagHash());
    }
}

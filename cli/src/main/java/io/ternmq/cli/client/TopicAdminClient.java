package io.ternmq.cli.client;

import io.ternmq.InvalidRequestException;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.route.TopicRoute;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.List;
import java.util.Optional;

/** Manages topics. Thread-safe. */
public final class TopicAdminClient {

    private final AdminConnection adminConnection;

    public TopicAdminClient(AdminConnection adminConnection) {
        this.adminConnection = adminConnection;
    }

    /** Returns the names of the user topics, sorted. */
    public List<String> names() {
        return adminConnection.await(adminConnection.admin().topics());
    }

    /** Returns the names of all topics, including retry, dead-letter and internal ones, sorted. */
    public List<String> allNames() {
        String what = "list the topics";
        return adminConnection.requestNameServer(
                () -> adminConnection.call(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER, what), response -> {
                    if (response.code() != ResponseCode.SUCCESS) {
                        throw WireErrors.rejected(what, response);
                    }
                    return JsonObject.read(response.body()).texts("topicList").stream()
                            .sorted()
                            .toList();
                });
    }

    /** Fetches a topic's current route, bypassing the cache; empty if it does not exist. */
    public Optional<TopicRoute> find(String topic) {
        adminConnection.routes().invalidate(topic);
        TopicRoute route = adminConnection.await(adminConnection.routes().route(topic));
        return route.brokers().isEmpty() ? Optional.empty() : Optional.of(route);
    }

    /**
     * Fetches a topic's current route.
     *
     * @throws InvalidRequestException if there is no such topic
     */
    public TopicRoute get(String topic) {
        return find(topic).orElseThrow(() -> missing(topic));
    }

    /** Returns the exception for an unknown topic, with a spelling suggestion. */
    public InvalidRequestException missing(String topic) {
        return QueueAccess.missing(topic, names());
    }

    /** Returns the number of the topic's pending delayed messages. */
    public long waiting(String topic) {
        return adminConnection.await(adminConnection.admin().countDelayed(topic));
    }

    /** Returns a topic's settings; empty if it does not exist. */
    public Optional<TopicSettings> settings(String topic) {
        String what = "get the settings of topic " + topic;
        List<Optional<TopicSettings>> responses = adminConnection.requestBrokers(broker -> adminConnection
                .call(RequestCode.GET_TOPIC_CONFIG, what)
                .field("topic", topic)
                .to(broker, response -> switch (response.code()) {
                    case ResponseCode.SUCCESS -> Optional.of(TopicSettings.read(response.body()));
                    case ResponseCode.TOPIC_NOT_EXIST -> Optional.empty();
                    default -> throw WireErrors.rejected(what, response);
                }));
        return responses.stream().flatMap(Optional::stream).findFirst();
    }

    /** Creates a topic on every broker, or changes its number of queues per broker. */
    public void put(String topic, int queueCount) {
        TopicSettings before = settings(topic).orElse(TopicSettings.NEW);
        put(topic, before, before.withQueues(queueCount));
    }

    /**
     * Creates or updates a topic on every broker.
     *
     * @param before its current settings; {@link TopicSettings#NEW} if it does not exist
     */
    public void put(String topic, TopicSettings before, TopicSettings after) {
        adminConnection.requestBrokers(broker -> adminConnection
                .call(RequestCode.UPDATE_AND_CREATE_TOPIC, "create topic " + topic)
                .field("topic", topic)
                .field("defaultTopic", RouteCache.TEMPLATE_TOPIC)
                .field("readQueueNums", after.readQueues())
                .field("writeQueueNums", after.writeQueues())
                .field("perm", after.permission())
                .field("topicFilterType", "SINGLE_TAG")
                .field("topicSysFlag", 0)
                .field("order", after.ordered())
                .field("attributes", after.attributesSince(before))
                .expect(broker));
    }

    /** Deletes a topic and its messages on every broker, and returns whether it existed. */
    public boolean delete(String topic) {
        return adminConnection.await(adminConnection.admin().deleteTopic(topic));
    }
}

package io.ternmq.server.client;

import io.ternmq.InvalidRequestException;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.route.Routes;
import io.ternmq.client.route.TopicRoute;
import io.ternmq.client.wire.Failures;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.List;
import java.util.Optional;

/** Manages topics. Thread-safe. */
public final class Topics {

    private final Servers servers;

    public Topics(Servers servers) {
        this.servers = servers;
    }

    /** Returns the names of the user topics, sorted. */
    public List<String> names() {
        return servers.await(servers.admin().topics());
    }

    /** Returns the names of all topics, including retry, dead-letter and internal ones, sorted. */
    public List<String> allNames() {
        String what = "list the topics";
        return servers.askNameServer(
                () -> servers.call(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER, what), answer -> {
                    if (answer.code() != ResponseCode.SUCCESS) {
                        throw Failures.refused(what, answer);
                    }
                    return JsonObject.read(answer.body()).texts("topicList").stream()
                            .sorted()
                            .toList();
                });
    }

    /** Fetches a topic's current route, bypassing the cache; empty if it does not exist. */
    public Optional<TopicRoute> find(String topic) {
        servers.routes().forget(topic);
        TopicRoute route = servers.await(servers.routes().route(topic));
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
        return servers.await(servers.admin().waiting(topic));
    }

    /** Returns a topic's settings; empty if it does not exist. */
    public Optional<TopicSettings> settings(String topic) {
        String what = "get the settings of topic " + topic;
        List<Optional<TopicSettings>> answers =
                servers.askBrokers(broker -> servers.call(RequestCode.GET_TOPIC_CONFIG, what)
                        .field("topic", topic)
                        .to(broker, answer -> switch (answer.code()) {
                            case ResponseCode.SUCCESS -> Optional.of(TopicSettings.read(answer.body()));
                            case ResponseCode.TOPIC_NOT_EXIST -> Optional.empty();
                            default -> throw Failures.refused(what, answer);
                        }));
        return answers.stream().flatMap(Optional::stream).findFirst();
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
        servers.askBrokers(broker -> servers.call(RequestCode.UPDATE_AND_CREATE_TOPIC, "create topic " + topic)
                .field("topic", topic)
                .field("defaultTopic", Routes.TEMPLATE_TOPIC)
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
        return servers.await(servers.admin().deleteTopic(topic));
    }
}

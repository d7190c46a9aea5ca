package io.ternmq.remoting.route;

import io.ternmq.node.ShardIdentity;
import io.ternmq.node.messaging.TopicRoutes;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.connection.Exchange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Handles route lookups and topic listings. */
public final class RouteRequests {

    private static final String PROXY_SUFFIX = "-2";

    private static final String REPLY_TOPIC_SUFFIX = "_REPLY_TOPIC";

    private final ShardIdentity identity;
    private final TopicRoutes routes;

    public RouteRequests(ShardIdentity identity, TopicRoutes routes) {
        this.identity = identity;
        this.routes = routes;
    }

    public void route(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        if (!exchange.connection().principal().isAuthenticated()) {
            exchange.succeed(JsonObjectBody.of("brokerDatas", List.of(broker()))
                    .with(
                            "queueDatas",
                            List.of(placeholderQueues()))); // The same route whether or not the topic exists.
            return;
        }
        routes.whenReplicated(topic, exchange.connection(), () -> route(exchange, topic));
    }

    private void route(Exchange exchange, String topic) {
        List<JsonBody> allQueues = new ArrayList<>();
        List<JsonBody> brokers = new ArrayList<>();
        TopicRoutes.ShardRoute local = routes.local(topic);
        if (local != null) {
            addShard(local, routes.offersWrites(), allQueues, brokers);
        } else if (isClusterOrBrokerName(topic) || isReplyTopic(topic)) {
            allQueues.add(placeholderQueues());
            brokers.add(broker());
        }
        if (!isForTopicCreation(topic)) {
            routes.others(topic).forEach(shard -> addShard(shard, true, allQueues, brokers));
        }
        if (allQueues.isEmpty()) {
            exchange.respond(ResponseCode.TOPIC_NOT_EXIST, "no route for the topic '" + topic + "'");
            return;
        }
        exchange.succeed(JsonObjectBody.of("brokerDatas", brokers)
                .with("filterServerTable", Map.of())
                .with("orderTopicConf", routes.partitionOrder(topic))
                .with("queueDatas", allQueues));
    }

    /**
     * Adds a shard's queues and broker entries to a route. After a failed send, RocketMQ's producers try another
     * broker name, but never another address of the same broker. Each shard therefore has a second, write-only broker
     * name, which points to a node that forwards to the leader.
     *
     * <p>The second name is always listed, with all write queues. Clients hash keys over the whole queue list, and
     * each queue must get an equal share no matter which nodes are up.
     */
    private void addShard(
            TopicRoutes.ShardRoute shard, boolean offersWrites, List<JsonBody> queues, List<JsonBody> brokers) {
        int permission = offersWrites ? shard.permission() : shard.permission() & ~TopicRoutes.WRITE;
        queues.add(queues(shard.brokerName(), shard.readableQueues(), shard.writeQueues(), permission));
        brokers.add(broker(shard.brokerName(), shard.address()));
        if (offersWrites && shard.isWritable() && !shard.proxyAddress().isEmpty()) {
            queues.add(queues(shard.brokerName() + PROXY_SUFFIX, 0, shard.writeQueues(), TopicRoutes.WRITE));
            brokers.add(broker(shard.brokerName() + PROXY_SUFFIX, shard.proxyAddress()));
        }
    }

    /**
     * Returns whether clients look up this route in order to create a topic. Topics are created on the metadata shard
     * and then replicated to the other shards.
     */
    private boolean isForTopicCreation(String topic) {
        return isClusterOrBrokerName(topic) || isReplyTopic(topic);
    }

    private JsonBody placeholderQueues() {
        return queues(identity.brokerName(), 1, 1, TopicRoutes.ALL_PERMISSIONS);
    }

    private static JsonBody queues(String brokerName, int readQueues, int writeQueues, int permission) {
        return JsonObjectBody.of("brokerName", brokerName)
                .with("perm", permission)
                .with("readQueueNums", readQueues)
                .with("topicSysFlag", 0)
                .with("writeQueueNums", writeQueues);
    }

    /** Replies go directly to the requester and are not stored, so their topic need not exist. */
    private boolean isReplyTopic(String name) {
        return name.equals(identity.clusterName() + REPLY_TOPIC_SUFFIX);
    }

    /**
     * Returns whether the name is the cluster name or the broker name. Clients look up the route of such a name to
     * find the brokers on which to create a topic. That route has no more queues than an auto-created topic.
     */
    private boolean isClusterOrBrokerName(String name) {
        return name.equals(identity.clusterName()) || name.equals(identity.brokerName());
    }

    private JsonBody broker() {
        return broker(identity.brokerName(), identity.address());
    }

    private JsonBody broker(String name, String address) {
        return JsonObjectBody.of("brokerAddrs", Map.of("0", address))
                .with("brokerName", name)
                .with("cluster", identity.clusterName())
                .with("enableActingMaster", false);
    }

    /** Lists the brokers of the cluster: one for each shard. */
    public void cluster(Exchange exchange, RemotingFrame request) {

        Map<String, JsonBody> brokers = new TreeMap<>();
        routes.brokers().forEach((name, address) -> brokers.put(name, broker(name, address)));
        exchange.succeed(JsonObjectBody.of("brokerAddrTable", brokers)
                .with("clusterAddrTable", Map.of(identity.clusterName(), List.copyOf(brokers.keySet()))));
    }

    public void topics(Exchange exchange, RemotingFrame request) {
        list(exchange, routes.topicNames());
    }

    public void topicsOfCluster(Exchange exchange, RemotingFrame request) {
        boolean isThisCluster = request.getRequired("cluster").equals(identity.clusterName());
        list(exchange, isThisCluster ? routes.topicNames() : List.of());
    }

    public void systemTopics(Exchange exchange, RemotingFrame request) {
        list(exchange, routes.systemTopicNames());
    }

    /** Returns an empty list, for topic kinds that TernMQ does not support. */
    public void noTopics(Exchange exchange, RemotingFrame request) {
        list(exchange, List.of());
    }

    private static void list(Exchange exchange, List<String> topics) {
        exchange.succeed(JsonObjectBody.of("topicList", topics));
    }

    /** Lists the cluster name and broker name, which clients treat as system topics. */
    public void clusterAndBrokerTopics(Exchange exchange, RemotingFrame request) {

        exchange.succeed(JsonObjectBody.of("brokerAddr", identity.address())
                .with("topicList", new TreeSet<>(List.of(identity.clusterName(), identity.brokerName()))));
    }
}

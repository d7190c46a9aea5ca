package io.ternmq.remoting.route;

import io.ternmq.node.messaging.TopicRoutes;
import io.ternmq.protocol.message.MessageExpiry;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.partition.PartitionNumbers;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.remoting.SendRequest;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ShardAddressing;
import io.ternmq.remoting.context.RemotingContext;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Handles route lookups and topic listings. */
public final class RouteRequests {

    /** Each shard has a second, write-only broker name, which ends with this suffix. */
    public static final String PROXY_SUFFIX = "-2";

    private static final String REPLY_TOPIC_SUFFIX = "_REPLY_TOPIC";

    private final RemotingContext context;
    private final TopicRoutes routes;

    public RouteRequests(RemotingContext context) {
        this.context = context;
        this.routes = context.routes();
    }

    public void route(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        boolean isRocketMq = !request.getBoolean("acceptStandardJsonOnly", false); // TernMQ's client always sets it
        if (!exchange.connection().principal().isAuthenticated()) {
            exchange.succeed(JsonObjectBody.of("brokerDatas", List.of(broker(exchange)))
                    // The send must go on, to fail for its missing login.
                    .with(MessageExpiry.ROUTE_FIELD, isRocketMq ? null : true)
                    .with(
                            "queueDatas",
                            // A placeholder route, which does not reveal whether the topic exists.
                            List.of(placeholderQueues(exchange))));
            return;
        }

        routes.whenReplicated(topic, exchange.connection(), () -> route(exchange, topic, isRocketMq));
    }

    private void route(Exchange exchange, String topic, boolean isRocketMq) {
        List<JsonBody> allQueues = new ArrayList<>();
        List<JsonBody> brokers = new ArrayList<>();
        List<TopicRoutes.ShardRoute> all = routes.all(topic);
        TopicRoutes.ShardRoute local =
                all.isEmpty() || !all.get(0).brokerName().equals(context.brokerName()) ? null : all.get(0);
        boolean isMerged = exchange.connection().mergedShardCount() > 0;
        boolean isTemplate = topic.equals(Names.TEMPLATE_TOPIC);
        List<TopicRoutes.ShardRoute> others = isForTopicCreation(topic) || (isTemplate && isMerged)
                ? List.of()
                : all.subList(local == null ? 0 : 1, all.size());
        // RocketMQ's producers expect a new topic to have as many queues per broker name as the template can read.
        boolean listsProxyReads = isTemplate && isRocketMq;
        if (local == null && isForTopicCreation(topic)) {
            allQueues.add(placeholderQueues(exchange));
            brokers.add(broker(exchange));
        } else if (isMerged) {
            addMerged(
                    exchange,
                    routes.partitionMap(topic),
                    Stream.concat(Stream.ofNullable(local), others.stream()).toList(),
                    allQueues,
                    brokers);
        } else {

            if (local != null) {
                addShard(exchange, local, routes.offersWrites(), listsProxyReads, isRocketMq, allQueues, brokers);
            }
            others.forEach(shard -> addShard(exchange, shard, true, listsProxyReads, isRocketMq, allQueues, brokers));
            if (isRocketMq && local == null && !routes.partitionMap(topic).hasShard(0)) {
                // Replies pass through this shard, and a requester registers only with the brokers of its routes.
                brokers.add(broker(exchange));
            }
        }
        if (allQueues.isEmpty()) {
            exchange.respond(ResponseCode.TOPIC_NOT_EXIST, "no route for the topic '" + topic + "'");
            return;
        }
        exchange.succeed(JsonObjectBody.of(SendRequest.ATOMIC_LISTS, isRocketMq ? null : true)
                .with(MessageExpiry.ROUTE_FIELD, isRocketMq ? null : true)
                .with(
                        MessageExpiry.TIME_FIELD,
                        isRocketMq ? null : exchange.messaging().node().timeMs())
                .with("brokerDatas", brokers)
                .with("filterServerTable", Map.of())
                .with("orderTopicConf", isMerged ? null : routes.partitionOrder(topic))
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
            Exchange exchange,
            TopicRoutes.ShardRoute shard,
            boolean offersWrites,
            boolean listsProxyReads,
            boolean isRocketMq,
            List<JsonBody> queues,
            List<JsonBody> brokers) {
        int permission = offersWrites ? shard.permission() : shard.permission() & ~TopicRoutes.WRITE;
        queues.add(queues(shard.brokerName(), shard.readableQueues(), shard.writeQueues(), permission)
                .with(PartitionNumbers.FIELD, isRocketMq ? null : numbers(shard)));
        brokers.add(broker(exchange, shard.brokerName(), shard.address(), shard.followers()));
        if (offersWrites && shard.isWritable() && !shard.proxyAddress().isEmpty()) {
            int readQueues = listsProxyReads ? shard.readableQueues() : 0;
            queues.add(queues(shard.brokerName() + PROXY_SUFFIX, readQueues, shard.writeQueues(), TopicRoutes.WRITE));
            brokers.add(broker(exchange, shard.brokerName() + PROXY_SUFFIX, shard.proxyAddress(), Map.of()));
        }
    }

    /** Adds one broker with the queues of all shards; see {@link ShardAddressing}. */
    private void addMerged(
            Exchange exchange,
            PartitionMap map,
            List<TopicRoutes.ShardRoute> shards,
            List<JsonBody> queues,
            List<JsonBody> brokers) {
        if (shards.isEmpty()) {
            return;
        }
        int readQueues = shards.stream()
                .mapToInt(TopicRoutes.ShardRoute::readableQueues)
                .max()
                .orElse(0);
        // The shards of a topic without a list can differ, and a queue is offered only if all of them have it.
        IntSummaryStatistics writes =
                shards.stream().mapToInt(TopicRoutes.ShardRoute::writeQueues).summaryStatistics();
        int writeQueues = map.activeCount(writes.getMax()) == writes.getSum() ? writes.getMax() : writes.getMin();
        queues.add(queues(
                ownName(exchange),
                map.partitionCount(readQueues),
                map.partitionCount(writeQueues),
                shards.get(0).permission()));
        brokers.add(broker(exchange));
    }

    /**
     * Returns whether clients look up this route in order to create a topic. Topics are created on the metadata shard
     * and then replicated to the other shards.
     */
    private boolean isForTopicCreation(String topic) {
        return isClusterOrBrokerName(topic) || isReplyTopic(topic);
    }

    private JsonBody placeholderQueues(Exchange exchange) {
        return queues(ownName(exchange), 1, 1, TopicRoutes.ALL_PERMISSIONS);
    }

    private static String numbers(TopicRoutes.ShardRoute shard) {
        return IntStream.range(0, Math.max(shard.readableQueues(), shard.writeQueues()))
                .mapToObj(queueId -> Integer.toString(shard.map().partition(shard.shard(), queueId)))
                .collect(Collectors.joining(","));
    }

    private static JsonObjectBody queues(String brokerName, int readQueues, int writeQueues, int permission) {
        return JsonObjectBody.of("brokerName", brokerName)
                .with("perm", permission)
                .with("readQueueNums", readQueues)
                .with("topicSysFlag", 0)
                .with("writeQueueNums", writeQueues);
    }

    /** Replies go directly to the requester and are not stored, so their topic need not exist. */
    private boolean isReplyTopic(String name) {
        return name.equals(context.clusterName() + REPLY_TOPIC_SUFFIX);
    }

    /**
     * Returns whether the name is the cluster name or the broker name. Clients look up the route of such a name to
     * find the brokers on which to create a topic. That route has no more queues than an auto-created topic.
     */
    private boolean isClusterOrBrokerName(String name) {
        return name.equals(context.clusterName()) || name.equals(context.brokerName());
    }

    private String ownName(Exchange exchange) {
        return exchange.connection().mergedShardCount() > 0
                ? ShardAddressing.mergedName(context.brokerName())
                : context.brokerName();
    }

    private JsonBody broker(Exchange exchange) {
        return broker(exchange, ownName(exchange), context.address(), Map.of());
    }

    /** A client that came through the external address gets only that address. */
    private JsonBody broker(Exchange exchange, String name, String address, Map<Integer, String> followers) {
        String external = exchange.connection().externalAddress();
        Map<Integer, String> addresses = new TreeMap<>(external == null ? followers : Map.of());
        addresses.put(0, external == null ? address : external);
        return JsonObjectBody.of("brokerAddrs", addresses)
                .with("brokerName", name)
                .with("cluster", context.clusterName())
                .with("enableActingMaster", false);
    }

    public void cluster(Exchange exchange, RemotingFrame request) {

        Map<String, JsonBody> brokers = new TreeMap<>();
        if (exchange.connection().mergedShardCount() > 0) {
            brokers.put(ownName(exchange), broker(exchange));
        } else {
            routes.brokers().forEach((name, address) -> brokers.put(name, broker(exchange, name, address, Map.of())));
        }
        exchange.succeed(JsonObjectBody.of("brokerAddrTable", brokers)
                .with("clusterAddrTable", Map.of(context.clusterName(), List.copyOf(brokers.keySet()))));
    }

    public void topics(Exchange exchange, RemotingFrame request) {
        list(exchange, routes.topicNames());
    }

    public void topicsOfCluster(Exchange exchange, RemotingFrame request) {
        boolean isThisCluster = request.getRequired("cluster").equals(context.clusterName());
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

        exchange.succeed(JsonObjectBody.of(
                        "brokerAddr",
                        Objects.requireNonNullElse(exchange.connection().externalAddress(), context.address()))
                .with("topicList", new TreeSet<>(List.of(context.clusterName(), context.brokerName()))));
    }
}
